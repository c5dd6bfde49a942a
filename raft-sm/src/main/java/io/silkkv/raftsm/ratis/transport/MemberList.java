package io.silkkv.raftsm.ratis.transport;

import java.io.IOException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.function.CheckedFunction;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a follower's member list from going back, with which it would count the wrong majority.
 * Ratis takes the members of any checkpoint notice, however old. It also forgets those of entries
 * that stay in its log, if a request overlaps that log.
 *
 * <p>One per group. Confined to the request that may change the replica; see {@link TermGate}.
 */
final class MemberList {
  private final Supplier<RaftServer.@Nullable Division> lookup;

  /** Of the last request that has changed the list. Within a term, it only moves forward. */
  private long term = -1;

  MemberList(Supplier<RaftServer.@Nullable Division> lookup) {
    this.lookup = lookup;
  }

  /** Lets Ratis handle a request that has entries. */
  <R> R append(AppendEntriesRequestProto request, CheckedSupplier<R, IOException> ratis)
      throws IOException {
    RaftServer.Division division = lookup.get();
    if (division == null || !division.getInfo().isAlive()) {
      return ratis.get();
    }
    RaftLog log = division.getRaftLog();
    long first = request.getEntries(0).getIndex();
    // Ratis refuses a request that begins with a committed entry.
    boolean overlaps = first > log.getLastCommittedIndex() && first < log.getNextIndex();
    RaftConfiguration before = division.getRaftConf();
    try {
      return ratis.get();
    } finally {
      if (overlaps) {
        reread(division, first);
      }
      noteChange(division, before, request.getLeaderTerm());
    }
  }

  private static void reread(RaftServer.Division division, long from) {
    RaftLog log = division.getRaftLog();
    try {
      long start = Math.max(from, log.getStartIndex());
      for (LogEntryHeader header : log.getEntries(start, log.getNextIndex())) {
        if (header.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY
            && header.getIndex() > division.getRaftConf().getLogEntryIndex()) {
          var _ =
              RatisMember.SET_MEMBERS.call(
                  RatisMember.SERVER_STATE.get(division),
                  LogProtoUtils.toRaftConfiguration(log.get(header.getIndex())));
        }
      }
    } catch (RaftLogIOException | ReflectiveOperationException failure) {
      // It must not go on with the wrong members. A start reads them from the log.
      division.close();
      throw new IllegalStateException(division.getMemberId() + " lacks its members", failure);
    }
  }

  /** Lets Ratis handle a checkpoint notice, without its members if they are outdated. */
  <R> R offer(
      InstallSnapshotRequestProto notice,
      CheckedFunction<InstallSnapshotRequestProto, R, IOException> ratis)
      throws IOException {
    RaftServer.Division division = lookup.get();
    if (division == null) {
      return ratis.apply(notice);
    }
    RaftConfiguration before = division.getRaftConf();
    long index = notice.getLastRaftConfigurationLogEntryProto().getIndex();
    boolean outdated =
        notice.getLeaderTerm() < division.getInfo().getCurrentTerm()
            || (notice.getLeaderTerm() == term && index < before.getLogEntryIndex());
    try {
      return ratis.apply(
          outdated ? notice.toBuilder().clearLastRaftConfigurationLogEntryProto().build() : notice);
    } finally {
      noteChange(division, before, notice.getLeaderTerm());
    }
  }

  private void noteChange(RaftServer.Division division, RaftConfiguration before, long leaderTerm) {
    if (!division.getRaftConf().equals(before)) {
      term = leaderTerm;
    }
  }
}
