package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.group.LogTail;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The log of a Ratis group, for reading applied entries again. Thread-safe.
 *
 * @param log finds the log; null while the group is not there
 */
record RaftLogTail(long group, Supplier<@Nullable RaftLog> log) implements LogTail {
  @Override
  public Entry entry(long index) throws IOException {
    RaftLog found = log.get();
    LogEntryProto entry = found == null ? null : found.get(index);
    if (entry == null) {
      throw new IOException("log entry " + index + " is not kept any more");
    }
    if (!entry.hasStateMachineLogEntry()) {
      return new Entry(entry.getTerm(), new LogEntry.Blank());
    }
    ByteString bytes = entry.getStateMachineLogEntry().getLogData();
    return new Entry(entry.getTerm(), EntryCodec.decode(group, LogBytes.of(bytes)));
  }
}
