package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.group.LogTail;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The log of a Ratis group, for reading applied entries again. Thread-safe.
 *
 * @param log finds the log; null while the group is not there
 */
record RaftLogTail(long group, Supplier<@Nullable RaftLog> log) implements LogTail {
  private static final long POLL_NANOS = 10_000_000;
  private static final int MAX_POLLS = 1_000;

  @Override
  public Entry entry(long index) throws IOException {
    RaftLog found = log.get();
    LogEntryProto entry = found == null ? null : read(found, index);
    if (entry == null) {
      throw new IOException("log entry " + index + " is not kept any more");
    }
    if (!entry.hasStateMachineLogEntry()) {
      return new Entry(entry.getTerm(), new LogEntry.Blank());
    }
    ByteString bytes = entry.getStateMachineLogEntry().getLogData();
    return new Entry(entry.getTerm(), EntryCodec.decode(group, LogBytes.of(bytes)));
  }

  /** Ratis looks for a segment that has just ended under a name that its file is yet to get. */
  private static @Nullable LogEntryProto read(RaftLog log, long index) throws IOException {
    try {
      return log.get(index);
    } catch (RaftLogIOException notRenamed) {
      long last = log.getNextIndex() - 1;
      int polls = 0;
      do {
        LockSupport.parkNanos(POLL_NANOS);
      } while (log.getFlushIndex() < last && ++polls < MAX_POLLS);
      return log.get(index);
    }
  }
}
