package io.silkkv.resp;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The large values that were read last. A key never has one version twice, so a copy is right
 * whenever the cluster still names its version, which {@link RoundReader} asks each time.
 *
 * <p>A value is kept only once two reads have found the same version. So one that is read once
 * takes no memory, and one that keeps changing costs no useless version checks. Confined to the
 * event loop.
 */
final class ValueCache {
  /** Fetching a shorter value costs about as much as asking for its version. */
  static final int LARGE_BYTES = 32 << 10;

  /** About the heap of an entry, without its key and value. */
  private static final int ENTRY_BYTES = 256;

  /** Readers share no values: the client of a new token may have reached another cluster. */
  private record Name(Object reader, String key) {}

  /**
   * @param value null while only one read has found the version
   */
  private record Entry(long version, @Nullable FoundKey value, long bytes) {}

  private final long maxBytes;

  /** Least recently used first. */
  private final Map<Name, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  ValueCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** What the key held at some earlier time; null if that is not kept. */
  @Nullable FoundKey get(Object reader, String key) {
    Entry entry = entries.isEmpty() ? null : entries.get(new Name(reader, key));
    return entry == null ? null : entry.value();
  }

  /** Notes a large value that was fetched. */
  void offer(Object reader, String key, FoundKey found) {
    var name = new Name(reader, key);
    Entry known = entries.get(name);
    boolean again = known != null && known.version() == found.version();
    if (found.version() == Draft.UNVERSIONED || (again && get(reader, key) != null)) {
      return;
    }
    long weight = ENTRY_BYTES + key.length() + (again ? found.value().heapBytes() : 0);
    entries.put(name, new Entry(found.version(), again ? found : null, weight));
    bytes += weight - (known == null ? 0 : known.bytes());
    Iterator<Entry> oldest = entries.values().iterator();
    while (bytes > maxBytes) {
      bytes -= oldest.next().bytes();
      oldest.remove();
    }
  }

  void forget(Object reader, String key) {
    Entry entry = entries.isEmpty() ? null : entries.remove(new Name(reader, key));
    bytes -= entry == null ? 0 : entry.bytes();
  }
}
