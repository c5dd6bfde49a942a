package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of a table to another volume, in progress. It gets the table's name only when it is
 * durable, so every file of that name is complete. For one thread.
 */
final class TableCopy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableCopy.class);

  static final int PIECE_BYTES = 128 << 10;

  private final PooledTable table;
  private final TableVolume target;
  private final PooledTableReader source;
  private final Path draft;
  private final ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
  private @Nullable WritableFile out;
  private boolean done;

  /** Takes over a {@link PooledTable#use}. */
  TableCopy(PooledTable table, TableVolume target) {
    this.table = table;
    this.target = target;
    this.source = new PooledTableReader(table, () -> {});
    this.draft = target.pool().draft(table.id());
  }

  /** Copies one piece; false when there is no more to do, for whatever reason. */
  boolean advance() {
    long at = out == null ? 0 : out.size();
    if (!table.isNamed() || !target.isWritable()) {
      return false;
    }
    try {
      int count = (int) Math.min(PIECE_BYTES, table.bytes() - at);
      source.read(at, piece.clear().limit(count), IoClass.TRANSFER);
    } catch (IOException e) {
      table.setMovable(false);
      LOG.warn(
          "the SST file {} stays where it is until the next start: {}", table.id(), e.toString());
      return false;
    }
    try {
      write();
      return !done;
    } catch (IOException e) {
      LOG.warn("cannot copy an SST file to {}", draft, target.failed(e));
      return false;
    }
  }

  private void write() throws IOException {
    FileSystem files = target.files();
    if (out == null) {
      out = files.createUncached(draft, IoClass.TRANSFER);
    }
    target.wrote(piece.flip().remaining());
    out.write(piece);
    if (out.size() == table.bytes()) {
      out.sync();
      out.close();
      files.rename(draft, target.pool().table(table.id()));
      files.syncDirectory(target.pool().directory());
      table.add(target);
      done = true;
    }
  }

  /** Whether the target has the table now. */
  boolean isDone() {
    return done;
  }

  @Override
  public void close() {
    try (source) {
      if (out != null && !done) {
        try {
          out.close();
        } finally {
          target.files().delete(draft);
        }
      }
    } catch (IOException e) {
      LOG.debug("the next start removes {}", draft, e);
    }
  }
}
