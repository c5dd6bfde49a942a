package io.silkkv.raftsm.group;

import io.silkkv.raftsm.command.LogEntry;
import java.io.IOException;

/** A group's own log, read again for a shard that missed entries. */
@FunctionalInterface
public interface LogTail {
  /** An entry of the log. */
  record Entry(long term, LogEntry content) {}

  /**
   * @throws IOException when the entry is gone or cannot be read
   */
  Entry entry(long index) throws IOException;
}
