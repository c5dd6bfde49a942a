package io.silkkv.engine.volume;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.VolumeException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reads a table from the copy with the shortest queue, and from another one if that fails. Copies
 * may come and go meanwhile. Thread-safe.
 */
final class PooledTableReader implements ReadableFile {
  private final PooledTable table;
  private final Runnable whenClosed;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Takes over a {@link PooledTable#use}. */
  PooledTableReader(PooledTable table, Runnable whenClosed) {
    this.table = table;
    this.whenClosed = whenClosed;
  }

  @Override
  public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
    int start = target.position();
    IOException failure = null;
    List<PoolFile> copies;
    do {
      if (closed.get()) {
        throw new ClosedChannelException();
      }
      copies = table.copies();
      int best = leastBusy(copies);
      for (int i = 0; i < copies.size(); i++) {
        PoolFile copy = copies.get((best + i) % copies.size());
        try {
          if (copy.read(offset, target.position(start), why)) {
            return;
          }
        } catch (EOFException e) {
          failure = e;
        } catch (IOException e) {
          failure = copy.volume().failed(e);
        }
      }
    } while (!copies.equals(table.copies()));
    throw failure != null ? failure : new VolumeException(whyLost(table));
  }

  static String whyLost(PooledTable table) {
    return "its volume "
        + table.copies().stream().map(copy -> copy.volume().path()).toList()
        + " is dead";
  }

  private static int leastBusy(List<PoolFile> copies) {
    int best = 0;
    for (int i = 1; i < copies.size(); i++) {
      TableVolume one = copies.get(i).volume();
      TableVolume other = copies.get(best).volume();
      int order = Integer.compare(one.queue(), other.queue());
      if (order < 0 || (order == 0 && one.meanQueue() < other.meanQueue())) {
        best = i;
      }
    }
    return best;
  }

  @Override
  public long size() {
    return table.bytes();
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      whenClosed.run();
      table.release();
    }
  }
}
