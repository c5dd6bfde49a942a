package io.silkkv.raftsm.ratis.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a replica had, recorded apart from its log and its engine. A log that lost its end, or came
 * back from an older copy, looks whole by itself.
 *
 * <pre>
 * witness/GROUP/log-end         version:u8=1 peer:u32 term:i64 index:i64 crc:u32
 * witness/GROUP/raft-meta.conf  second copy of the members, see {@link StoredMembers}
 * </pre>
 *
 * <p>Numbers are big-endian. {@code peer} is the CRC32C of the peer id, {@code crc} that of the
 * bytes before it.
 *
 * <p>The record is never ahead of what is durable, so it raises no false alarm. It is overwritten
 * after each fsync of the log, and has an fsync of its own only when it goes back, or at the {@link
 * #tick} after its term has changed. So it is exact after a kill, and may lag by the kernel's
 * writeback delay after a power cut. A missing or damaged record says nothing.
 *
 * <p>Thread-safe; the lock is a leaf.
 */
public final class LogEndMarker implements AutoCloseable {
  private static final byte VERSION = 1;
  private static final int CHECKED_BYTES = 21;
  private static final int BYTES = CHECKED_BYTES + Integer.BYTES;

  private final FileSystem files;
  private final Path directory;
  private final Path path;
  private final int peer;
  private final LateSync newTerm;

  /** No channel, which an interrupt would close. Null unless open. */
  @GuardedBy("this")
  private @Nullable RandomAccessFile file;

  /** Written under the lock, read without it. */
  private volatile LogEnd end = LogEnd.NONE;

  /**
   * @param directory on a real disk: {@link FileSystem} cannot overwrite in place
   */
  public LogEndMarker(FileSystem files, Path directory, String peerId) {
    this.files = files;
    this.directory = directory;
    this.path = directory.resolve("log-end");
    this.newTerm = new LateSync(path);
    byte[] name = peerId.getBytes(StandardCharsets.UTF_8);
    this.peer = crc(name, name.length);
  }

  public Path directory() {
    return directory;
  }

  /**
   * What the disk says; null when it says nothing.
   *
   * @throws LogDamagedException when another peer wrote it
   */
  public @Nullable LogEnd read() throws IOException {
    if (!Files.exists(path) || Files.size(path) != BYTES) {
      return null;
    }
    byte[] bytes = Files.readAllBytes(path);
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    if (fields.get() != VERSION || fields.getInt(CHECKED_BYTES) != crc(bytes, CHECKED_BYTES)) {
      return null;
    }
    if (fields.getInt() != peer) {
      throw LogDamagedException.foreign(path);
    }
    return new LogEnd(fields.getLong(), fields.getLong());
  }

  /** Begins to record, at what the replica holds durably now. */
  public synchronized void open(LogEnd held) throws IOException {
    files.createDirectories(directory);
    file = new RandomAccessFile(path.toFile(), "rw");
    file.setLength(BYTES);
    write(file, held, true);
    files.syncDirectory(directory);
  }

  LogEnd end() {
    return end;
  }

  /** An entry is durable. Does nothing once closed: Ratis closes its log last. */
  synchronized void advance(LogEnd durable) throws IOException {
    if (file != null && durable.index() > end.index()) {
      boolean sameTerm = durable.term() == end.term();
      write(file, durable, false);
      if (!sameTerm) {
        newTerm.request();
      }
    }
  }

  /** Call it every 100 ms; never waits. */
  public void tick(Executor background) {
    newTerm.tick(background);
  }

  /** The entries after an index are about to be removed. Durable when this returns. */
  synchronized void retreat(long index) throws IOException {
    if (file == null) {
      throw new ClosedChannelException();
    }
    if (index < end.index()) {
      write(file, new LogEnd(0, index), true);
    }
  }

  private void write(RandomAccessFile to, LogEnd next, boolean sync) throws IOException {
    byte[] bytes = new byte[BYTES];
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    fields.put(VERSION).putInt(peer).putLong(next.term()).putLong(next.index());
    fields.putInt(crc(bytes, CHECKED_BYTES));
    Runnable written = files.announce("write", path);
    try {
      to.seek(0);
      to.write(bytes);
      if (sync) {
        to.getFD().sync();
      }
    } finally {
      written.run();
    }
    end = next;
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  @Override
  public synchronized void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
