package io.silkkv.raftsm.ratis.log;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fsync of a second record, which is overwritten in place at a change of leader. Nothing that
 * is acknowledged rests on such a record alone, so no call waits for this. Thread-safe.
 */
final class LateSync {
  private static final Logger LOG = LoggerFactory.getLogger(LateSync.class);

  private final Path file;
  private final AtomicBoolean due = new AtomicBoolean();

  LateSync(Path file) {
    this.file = file;
  }

  /** The file has been written. */
  void request() {
    due.set(true);
  }

  /** Begins the fsync if one was requested since the last began. Never waits. */
  void tick(Executor background) {
    if (due.getAndSet(false)) {
      background.execute(this::sync);
    }
  }

  private void sync() {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(false);
    } catch (NoSuchFileException | ClosedByInterruptException ended) {
      LOG.debug("the replica of {} has ended", file, ended);
    } catch (IOException failure) {
      LOG.warn("cannot sync {}; a power cut may bring its old content back", file, failure);
    }
  }
}
