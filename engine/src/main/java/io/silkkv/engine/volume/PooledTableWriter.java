package io.silkkv.engine.volume;

import io.silkkv.engine.io.VolumeException;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a new table into a pool. A sync also makes its name there durable, and then its reference.
 * The name of the reference is the caller's business, as that of any file. Not thread-safe.
 */
final class PooledTableWriter implements WritableFile {
  private final PooledTable table;
  private final TableVolume volume;
  private final WritableFile file;
  private final WritableFile reference;
  private boolean named;
  private boolean closed;

  /** Takes over both files and a {@link PooledTable#use}. */
  PooledTableWriter(
      PooledTable table, TableVolume volume, WritableFile file, WritableFile reference) {
    this.table = table;
    this.volume = volume;
    this.file = file;
    this.reference = reference;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    checkAlive();
    int count = bytes.remaining();
    try {
      file.write(bytes);
    } catch (IOException e) {
      throw volume.failed(e);
    }
    volume.wrote(count);
    table.grewTo(file.size());
  }

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public void sync() throws IOException {
    checkAlive();
    try {
      file.sync();
      if (!named) {
        volume.files().syncDirectory(volume.pool().directory());
      }
    } catch (IOException e) {
      throw volume.failed(e);
    }
    if (!named) {
      reference.sync();
      named = true;
    }
  }

  private void checkAlive() throws VolumeException {
    if (volume.isDead()) {
      throw new VolumeException(PooledTableReader.whyLost(table));
    }
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try (reference) {
      closeFile();
    } finally {
      table.setMovable(true);
      table.release();
    }
  }

  private void closeFile() throws IOException {
    try {
      file.close();
    } catch (IOException e) {
      // What was synced is safe, and a job that gives up its output must be able to go on.
      if (!(volume.failed(e) instanceof VolumeException)) {
        throw e;
      }
    }
  }
}
