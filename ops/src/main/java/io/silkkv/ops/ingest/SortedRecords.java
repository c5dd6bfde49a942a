package io.silkkv.ops.ingest;

import io.silkkv.engine.api.Slice;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts records in bounded memory; of several with one key, the last counts. What does not fit goes
 * to sorted runs in temporary files. Not thread-safe.
 *
 * <pre>
 * buffer = *(keyLength:u32 key valueLength:u32 distance:u32) free *value
 * run    = *(keyLength:u32 key valueLength:u32 value)
 * </pre>
 *
 * A value begins its distance before the end of the buffer. Keys lie apart from values, so that
 * sorting stays within the processor's cache.
 */
public final class SortedRecords implements Closeable {
  /** Sorts 8 GiB in one pass, and 1 TiB in two. */
  public static final int MEMORY_BYTES = 64 << 20;

  /** So many runs of one tier become one of the next. Each takes a file, a buffer and a key. */
  private static final int FAN_IN = 128;

  /** What an element of {@link #offsets} takes. */
  private static final int OFFSET_BYTES = 24;

  /** Gives records in key order. Each is valid until the next. */
  public abstract static class Cursor {
    Slice key = Slice.EMPTY;
    Slice value = Slice.EMPTY;

    private Cursor() {}

    /** False at the end. */
    public abstract boolean next() throws IOException;

    public byte[] copyKey() {
      return key.toByteArray();
    }

    public byte[] copyValue() {
      return value.toByteArray();
    }

    /** Returns the bytes of key and value. */
    public int addTo(Ingester ingester) throws IOException, InterruptedException {
      ingester.add(key, value);
      return key.length() + value.length();
    }
  }

  private final Path directory;
  private final int memoryBytes;

  /** Oldest first, so tiers only fall. */
  private final List<Run> runs = new ArrayList<>();

  /** Where the keys of the buffer begin. */
  private final List<Integer> offsets = new ArrayList<>();

  /** One array, because the garbage collector would copy records that are objects. */
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** Made with the first run: few records need no disk. */
  private @Nullable ScratchDirectory scratch;

  public SortedRecords(Path directory, int memoryBytes) {
    this.directory = directory;
    this.memoryBytes = memoryBytes;
  }

  /** Copies a record. */
  public void put(byte[] key, byte[] value) throws IOException {
    int bytes = 3 * Integer.BYTES + key.length + value.length;
    if (!offsets.isEmpty() && used() + offsets.size() * OFFSET_BYTES + bytes > memoryBytes) {
      spill();
    }
    if (buffer.remaining() < bytes) {
      grow(Math.max((int) Math.min(4L * buffer.capacity(), memoryBytes), used() + bytes));
    }
    int start = buffer.limit() - value.length;
    buffer.put(start, value).limit(start);
    offsets.add(buffer.position());
    buffer.putInt(key.length).put(key).putInt(value.length).putInt(buffer.capacity() - start);
  }

  private int used() {
    return buffer.capacity() - buffer.remaining();
  }

  private void grow(int capacity) {
    int values = buffer.capacity() - buffer.limit();
    buffer =
        ByteBuffer.allocate(capacity)
            .put(buffer.array(), 0, buffer.position())
            .put(capacity - values, buffer.array(), buffer.limit(), values)
            .limit(capacity - values);
  }

  /** All records; nothing may be put afterwards. */
  public Cursor sorted() throws IOException {
    if (runs.isEmpty()) {
      return new Buffered();
    }
    spill();
    buffer = ByteBuffer.allocate(0);
    return new Merged(runs);
  }

  private void spill() throws IOException {
    addRun(0, new Buffered());
    offsets.clear();
    buffer.clear();
    for (int tier = 0;
        runs.size() >= FAN_IN && runs.get(runs.size() - FAN_IN).tier == tier;
        tier++) {
      int from = runs.size() - FAN_IN;
      addRun(tier + 1, new Merged(runs.subList(from, runs.size())));
      runs.subList(from, from + FAN_IN).clear();
    }
  }

  private void addRun(int tier, Cursor records) throws IOException {
    if (scratch == null) {
      scratch = ScratchDirectory.in(directory);
    }
    long number = runs.isEmpty() ? 0 : runs.getLast().number + 1;
    Run run = new Run(scratch.directory(), tier, number);
    runs.add(run);
    run.write(records);
  }

  @Override
  public void close() throws IOException {
    try {
      for (Run run : runs) {
        run.spool.close();
      }
    } finally {
      if (scratch != null) {
        scratch.close();
      }
    }
  }

  private final class Buffered extends Cursor {
    private int at;

    Buffered() {
      // Stable: the last of equal keys stays last.
      offsets.sort(this::compareKeys);
    }

    @Override
    public boolean next() {
      while (at < offsets.size()) {
        int record = offsets.get(at++);
        if (at == offsets.size() || compareKeys(record, offsets.get(at)) != 0) {
          int start = buffer.capacity() - buffer.getInt(end(record) + Integer.BYTES);
          key = Slice.wrap(buffer.array(), record + Integer.BYTES, buffer.getInt(record));
          value = Slice.wrap(buffer.array(), start, buffer.getInt(end(record)));
          return true;
        }
      }
      return false;
    }

    private int compareKeys(int left, int right) {
      byte[] bytes = buffer.array();
      return Arrays.compareUnsigned(
          bytes, left + Integer.BYTES, end(left), bytes, right + Integer.BYTES, end(right));
    }

    private int end(int record) {
      return record + Integer.BYTES + buffer.getInt(record);
    }
  }

  private static final class Merged extends Cursor {
    private final PriorityQueue<Run> heads =
        new PriorityQueue<>(
            Comparator.<Run, Slice>comparing(run -> run.key).thenComparingLong(run -> -run.number));

    /** As large as the largest value so far. */
    private byte[] values = {};

    Merged(List<Run> runs) throws IOException {
      for (Run run : runs) {
        advance(run);
      }
    }

    @Override
    public boolean next() throws IOException {
      if (heads.isEmpty()) {
        return false;
      }
      Run newest = heads.remove();
      key = newest.key;
      while (!heads.isEmpty() && heads.element().key.equals(key)) {
        takeValue(heads.remove());
      }
      takeValue(newest);
      return true;
    }

    private void takeValue(Run run) throws IOException {
      int length = run.readLength();
      if (values.length < length) {
        values = new byte[length];
      }
      run.spool.read(values, length);
      value = Slice.wrap(values, 0, length);
      advance(run);
    }

    private void advance(Run run) throws IOException {
      if (run.unread-- > 0) {
        byte[] next = new byte[run.readLength()];
        run.spool.read(next, next.length);
        run.key = Slice.wrap(next);
        heads.add(run);
      }
    }
  }

  /** Written once, then read once. */
  private static final class Run {
    private final int tier;
    private final long number;
    private final Spool spool;
    private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    private long unread;
    private Slice key = Slice.EMPTY;

    Run(Path directory, int tier, long number) {
      this.tier = tier;
      this.number = number;
      this.spool = new Spool(directory, number);
    }

    void write(Cursor records) throws IOException {
      while (records.next()) {
        write(records.key);
        write(records.value);
        unread++;
      }
      spool.finish();
    }

    private void write(Slice field) throws IOException {
      spool.write(length.clear().putInt(0, field.length()));
      spool.write(field.toByteBuffer());
    }

    int readLength() throws IOException {
      spool.read(length.array(), Integer.BYTES);
      return length.getInt(0);
    }
  }
}
