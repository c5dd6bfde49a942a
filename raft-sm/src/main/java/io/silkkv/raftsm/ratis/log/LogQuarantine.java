package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Moves damaged log files aside, so that Ratis finds an intact log and a person can still look at
 * them: a directory with files {@code <n>-<name>}, where {@code n} counts the times that this
 * happened. Those of the last two times are kept.
 *
 * <p>A crash leaves a log that the next check repairs to the same end. Not thread-safe; used before
 * the log is open.
 */
public final class LogQuarantine {
  private static final int KEPT_TIMES = 2;
  private static final int COPY_BYTES = 256 << 10;
  private static final String PREFIX = "prefix";

  private final FileSystem files;
  private final Path log;
  private final Path quarantine;

  /**
   * @param log directory of the log files
   * @param quarantine directory of damaged ones alone, on the same file system
   */
  public LogQuarantine(FileSystem files, Path log, Path quarantine) {
    this.files = files;
    this.log = log;
    this.quarantine = quarantine;
  }

  /** Sets aside what a check names; durable when this returns. */
  public void take(LogCheck check) throws IOException {
    if (check.obsolete().isEmpty() && check.lost().isEmpty()) {
      return;
    }
    files.createDirectories(quarantine);
    Path parent = quarantine.getParent();
    if (parent != null) {
      files.syncDirectory(parent);
    }
    long time = deleteOld() + 1;
    for (Segment segment : check.obsolete()) {
      move(segment, time);
    }
    // The newest first: what a crash leaves has its damage at the same place.
    List<Segment> lost = new ArrayList<>(check.lost());
    Collections.reverse(lost);
    LogCheck.Prefix prefix = check.prefix();
    for (Segment segment : lost) {
      if (prefix != null && prefix.segment().equals(segment)) {
        shorten(prefix, time);
      } else {
        move(segment, time);
      }
    }
    files.syncDirectory(quarantine);
    files.syncDirectory(log);
  }

  /** The intact entries are in the log at every step: they may be acknowledged. */
  private void shorten(LogCheck.Prefix prefix, long time) throws IOException {
    Segment segment = prefix.segment();
    Path file = log.resolve(segment.name());
    files.link(file, quarantine.resolve(time + "-" + segment.name()));
    files.rename(copy(prefix), file);
    files.syncDirectory(log);
    Path closed = log.resolve(Segment.closedName(segment.first(), prefix.last()));
    if (!closed.equals(file)) {
      files.rename(file, closed);
    }
  }

  private void move(Segment segment, long time) throws IOException {
    files.rename(log.resolve(segment.name()), quarantine.resolve(time + "-" + segment.name()));
  }

  /** Deletes what is too old; the number of the last time. */
  private long deleteOld() throws IOException {
    long last = 0;
    for (String name : files.list(quarantine)) {
      last = Math.max(last, time(name));
    }
    for (String name : files.list(quarantine)) {
      if (time(name) <= last + 1 - KEPT_TIMES) {
        files.delete(quarantine.resolve(name));
      }
    }
    return last;
  }

  /** The part before the dash; -1 for the copy of a prefix that a crash left. */
  private static long time(String name) {
    int dash = name.indexOf('-');
    return dash < 0 ? -1 : Long.parseLong(name.substring(0, dash));
  }

  private Path copy(LogCheck.Prefix prefix) throws IOException {
    Path target = quarantine.resolve(PREFIX);
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
    try (ReadableFile from = files.open(log.resolve(prefix.segment().name()));
        WritableFile to = files.create(target, IoClass.LOG)) {
      for (long at = 0; at < prefix.end(); at += buffer.limit()) {
        buffer.clear().limit((int) Math.min(COPY_BYTES, prefix.end() - at));
        from.read(at, buffer, IoClass.RECOVERY);
        to.write(buffer.flip());
      }
      to.sync();
    }
    return target;
  }
}
