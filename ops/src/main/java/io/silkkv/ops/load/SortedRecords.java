package io.silkkv.ops.load;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts records in bounded memory; of several with one key, the last counts. What does not fit goes
 * to sorted runs in temporary files. Not thread-safe.
 */
final class SortedRecords implements Closeable {
  /** Each takes a file and, in a merge, the memory of one record. */
  private static final int RUNS_MAX = 32;

  private static final int ENTRY_OVERHEAD_BYTES = 96;

  /** Takes records in key order. */
  @FunctionalInterface
  interface Visitor {
    void visit(byte[] key, byte[] value) throws IOException;
  }

  private final long memoryBytes;
  private final TreeMap<byte[], byte[]> newest = new TreeMap<>(Arrays::compareUnsigned);

  /** Oldest first. */
  private final List<Run> runs = new ArrayList<>();

  private long heldBytes;

  SortedRecords(long memoryBytes) {
    this.memoryBytes = memoryBytes;
  }

  void put(byte[] key, byte[] value) throws IOException {
    newest.put(key, value);
    heldBytes += (long) key.length + value.length + ENTRY_OVERHEAD_BYTES;
    if (heldBytes > memoryBytes) {
      spill();
    }
  }

  /** Visits all records; ends the use of this object. */
  void drain(Visitor visitor) throws IOException {
    if (runs.isEmpty()) {
      drainNewest(visitor);
    } else {
      spill();
      merge(runs, visitor);
    }
  }

  private void drainNewest(Visitor visitor) throws IOException {
    for (Map.Entry<byte[], byte[]> record : newest.entrySet()) {
      visitor.visit(record.getKey(), record.getValue());
    }
    newest.clear();
    heldBytes = 0;
  }

  private void spill() throws IOException {
    if (runs.size() == RUNS_MAX) {
      Run merged = addRun();
      merge(runs.subList(0, RUNS_MAX), merged);
    }
    drainNewest(addRun());
  }

  private Run addRun() throws IOException {
    Run run = new Run();
    runs.add(run);
    return run;
  }

  /** Closes the runs and removes them from their list. */
  private static void merge(List<Run> runs, Visitor visitor) throws IOException {
    for (Run run : runs) {
      run.rewind();
    }
    for (KeyValue next = least(runs); next != null; next = least(runs)) {
      visitor.visit(next.key(), next.value());
      for (Run run : runs) {
        if (run.head != null && Arrays.equals(run.head.key(), next.key())) {
          run.advance();
        }
      }
    }
    discard(runs);
  }

  private static @Nullable KeyValue least(List<Run> runs) {
    KeyValue least = null;
    for (Run run : runs) {
      if (run.head != null
          && (least == null || Arrays.compareUnsigned(run.head.key(), least.key()) <= 0)) {
        least = run.head;
      }
    }
    return least;
  }

  private static void discard(List<Run> runs) throws IOException {
    for (Run run : runs) {
      run.file.close();
    }
    runs.clear();
  }

  @Override
  public void close() throws IOException {
    discard(runs);
  }

  /** Written once, then read once: {@code *(length key length value)}, lengths of 4 bytes. */
  private static final class Run implements Visitor {
    private final FileChannel file;
    private final DataOutputStream out;
    private final DataInputStream in;
    private long unread;
    private @Nullable KeyValue head;

    Run() throws IOException {
      file =
          FileChannel.open(
              Files.createTempFile("silkkv-sort", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
      in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file)));
    }

    @Override
    public void visit(byte[] key, byte[] value) throws IOException {
      out.writeInt(key.length);
      out.write(key);
      out.writeInt(value.length);
      out.write(value);
      unread++;
    }

    void rewind() throws IOException {
      out.flush();
      file.position(0);
      advance();
    }

    void advance() throws IOException {
      head =
          unread-- > 0
              ? new KeyValue(in.readNBytes(in.readInt()), in.readNBytes(in.readInt()))
              : null;
    }
  }
}
