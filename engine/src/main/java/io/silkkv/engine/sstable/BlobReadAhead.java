package io.silkkv.engine.sstable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fetches values from blob files for a reader that goes through keys in order, up or down. Each
 * blob file is in key order too, so one read can serve many values, even when neighbouring keys
 * point into different files. Each file gets a {@link BlobWindow}, and the windows share a fixed
 * amount of heap. Not thread-safe.
 */
public final class BlobReadAhead {
  /** Heap for the windows of a cursor. A node may have many cursors, but has few jobs. */
  private static final int CURSOR_BYTES = 1 << 20;

  private static final int JOB_BYTES = 4 << 20;

  /** A cursor that reads more hardly comes back for it, so the rest is not cached. */
  private static final int CACHED_BYTES = 256 << 10;

  /** Smaller windows save too few reads. Files that would need one are read value by value. */
  private static final int SMALLEST_SHARE = 16 << 10;

  private final Map<SSTableReader, BlobWindow> windows = new HashMap<>();
  private final IoClass why;
  private final int heapBytes;
  private long bytesToCache;

  /** Only client reads fill the block cache. */
  public BlobReadAhead(IoClass why) {
    this.why = why;
    this.heapBytes = why == IoClass.CLIENT_READ ? CURSOR_BYTES : JOB_BYTES;
    this.bytesToCache = why == IoClass.CLIENT_READ ? CACHED_BYTES : 0;
  }

  /**
   * A value, for the caller to keep.
   *
   * @param file the blob file that the reference names
   * @param key of the entry that holds the reference
   */
  public Slice value(SSTableReader file, Slice key, BlobReference reference) {
    BlobAccess access = bytesToCache > 0 ? BlobAccess.CACHING : BlobAccess.PAST_CACHE;
    bytesToCache -= reference.valueBytes();
    return Objects.requireNonNull(file.blob(key, reference, access, why, window(file, key)));
  }

  private @Nullable BlobWindow window(SSTableReader file, Slice key) {
    if (!windows.containsKey(file)) {
      windows.keySet().removeIf(other -> !spans(other.properties(), key));
      int share = Integer.highestOneBit(heapBytes / (windows.size() + 1));
      if (share >= SMALLEST_SHARE) {
        windows.put(file, file.blobWindow(why));
        windows.values().forEach(window -> window.limit(share));
      }
    }
    return windows.get(file);
  }

  private static boolean spans(SSTableProperties file, Slice key) {
    return file.smallest().compareTo(key) <= 0 && file.largest().compareTo(key) >= 0;
  }
}
