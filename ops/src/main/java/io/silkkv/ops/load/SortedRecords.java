package io.silkkv.ops.load;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts records in bounded memory; of several with one key, the last counts. What does not fit goes
 * to sorted runs in temporary files. These have no name, so a kill leaves none behind. Not
 * thread-safe.
 *
 * <pre>
 * buffer, run = *(length:u32 key length:u32 value)
 * </pre>
 */
final class SortedRecords implements Closeable {
  /** Sorts 8 GiB in one pass, and 1 TiB in two. */
  static final int MEMORY_BYTES = 64 << 20;

  /** So many runs of one tier become one of the next. Each takes a file, a buffer and a key. */
  private static final int FAN_IN = 128;

  private static final int FILE_BUFFER_BYTES = 64 << 10;

  /** Writeback of a whole run at once would delay the fsyncs of a node on the same disk. */
  private static final int SYNC_BYTES = 4 << 20;

  /** What an element of {@link #offsets} takes. */
  private static final int OFFSET_BYTES = 24;

  /** Gives records in key order. */
  @FunctionalInterface
  interface Source {
    /** Null at the end. */
    @Nullable KeyValue next() throws IOException;
  }

  private final Path directory;
  private final int memoryBytes;

  /** Oldest first, so tiers only fall. */
  private final List<Run> runs = new ArrayList<>();

  /** Where the records of the buffer begin. */
  private final List<Integer> offsets = new ArrayList<>();

  /** One array, because the garbage collector would copy records that are objects. */
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  SortedRecords(Path directory, int memoryBytes) {
    this.directory = directory;
    this.memoryBytes = memoryBytes;
  }

  void put(byte[] key, byte[] value) throws IOException {
    int bytes = 2 * Integer.BYTES + key.length + value.length;
    if (buffer.position() + offsets.size() * OFFSET_BYTES + bytes > memoryBytes) {
      spill();
    }
    if (buffer.remaining() < bytes) {
      int grown = (int) Math.min(4L * buffer.capacity(), memoryBytes);
      buffer = ByteBuffer.allocate(Math.max(grown, buffer.position() + bytes)).put(buffer.flip());
    }
    offsets.add(buffer.position());
    buffer.putInt(key.length).put(key).putInt(value.length).put(value);
  }

  /** All records; nothing may be put afterwards. */
  Source sorted() throws IOException {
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

  private void addRun(int tier, Source records) throws IOException {
    Run run = new Run(directory, tier, runs.isEmpty() ? 0 : runs.get(runs.size() - 1).number + 1);
    runs.add(run);
    run.write(records);
  }

  @Override
  public void close() throws IOException {
    for (Run run : runs) {
      run.file.close();
    }
  }

  private final class Buffered implements Source {
    private int at;

    Buffered() {
      // Stable: the last of equal keys stays last.
      offsets.sort(this::compareKeys);
    }

    @Override
    public @Nullable KeyValue next() {
      while (at < offsets.size()) {
        int record = offsets.get(at++);
        if (at == offsets.size() || compareKeys(record, offsets.get(at)) != 0) {
          return new KeyValue(field(record), field(end(record)));
        }
      }
      return null;
    }

    private int compareKeys(int left, int right) {
      byte[] bytes = buffer.array();
      return Arrays.compareUnsigned(
          bytes, left + Integer.BYTES, end(left), bytes, right + Integer.BYTES, end(right));
    }

    private byte[] field(int offset) {
      return Arrays.copyOfRange(buffer.array(), offset + Integer.BYTES, end(offset));
    }

    private int end(int field) {
      return field + Integer.BYTES + buffer.getInt(field);
    }
  }

  /** Closes each run at its end, which frees its disk space. */
  private static final class Merged implements Source {
    private final PriorityQueue<Run> heads =
        new PriorityQueue<>(
            Comparator.<Run, byte[]>comparing(run -> run.key, Arrays::compareUnsigned)
                .thenComparingLong(run -> -run.number));

    Merged(List<Run> runs) throws IOException {
      for (Run run : runs) {
        advance(run);
      }
    }

    @Override
    public @Nullable KeyValue next() throws IOException {
      if (heads.isEmpty()) {
        return null;
      }
      KeyValue newest = take();
      while (!heads.isEmpty() && Arrays.equals(heads.element().key, newest.key())) {
        KeyValue unused = take();
      }
      return newest;
    }

    private KeyValue take() throws IOException {
      Run run = heads.remove();
      KeyValue record = new KeyValue(run.key, run.readField());
      advance(run);
      return record;
    }

    private void advance(Run run) throws IOException {
      if (run.unread-- > 0) {
        run.key = run.readField();
        heads.add(run);
      } else {
        run.file.close();
      }
    }
  }

  /** Written once, then read once. */
  private static final class Run {
    private final int tier;
    private final long number;
    private final FileChannel file;
    private final DataInputStream in;
    private long unread;
    private byte[] key = {};

    Run(Path directory, int tier, long number) throws IOException {
      this.tier = tier;
      this.number = number;
      file =
          FileChannel.open(
              Files.createTempFile(directory, "silkkv-sort", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      in =
          new DataInputStream(
              new BufferedInputStream(Channels.newInputStream(file), FILE_BUFFER_BYTES));
    }

    void write(Source records) throws IOException {
      DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Channels.newOutputStream(file), FILE_BUFFER_BYTES));
      long unsynced = 0;
      for (KeyValue record = records.next(); record != null; record = records.next()) {
        out.writeInt(record.key().length);
        out.write(record.key());
        out.writeInt(record.value().length);
        out.write(record.value());
        unread++;
        unsynced += record.key().length + record.value().length;
        if (unsynced >= SYNC_BYTES) {
          file.force(false);
          unsynced = 0;
        }
      }
      out.flush();
      file.position(0);
    }

    byte[] readField() throws IOException {
      byte[] field = new byte[in.readInt()];
      // The stream keeps the last array that was larger than its buffer.
      for (int at = 0; at < field.length; at += FILE_BUFFER_BYTES / 2) {
        in.readFully(field, at, Math.min(field.length - at, FILE_BUFFER_BYTES / 2));
      }
      return field;
    }
  }
}
