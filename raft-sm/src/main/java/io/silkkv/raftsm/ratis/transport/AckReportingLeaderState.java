package io.silkkv.raftsm.ratis.transport;

import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Passes everything on, but for what followers must not take as committed, and shows each
 * AppendEntries reply to a listener. The library's own record (the send time of the last answered
 * request) is not enough for reads: it also counts a reply that says "you are no longer the
 * leader".
 */
final class AckReportingLeaderState implements LeaderState {
  private final LeaderState delegate;
  private final Consumer<AppendEntriesReplyProto> replies;

  AckReportingLeaderState(LeaderState delegate, Consumer<AppendEntriesReplyProto> replies) {
    this.delegate = delegate;
    this.replies = replies;
  }

  @Override
  public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
    delegate.onAppendEntriesReply(appender, reply);
    replies.accept(reply);
  }

  @Override
  public void restart(LogAppender appender) {
    // RenewedAppender notices the end of its thread.
  }

  @Override
  public AppendEntriesRequestProto newAppendEntriesRequestProto(
      FollowerInfo follower, List<LogEntryProto> entries, TermIndex previous, long callId) {
    return proven(delegate.newAppendEntriesRequestProto(follower, entries, previous, callId));
  }

  /**
   * Announces no more as committed than the request proves to be the leader's. A follower compares
   * its log with the entry before those that it gets; without one, the library's follower counts as
   * if it had got one entry more than it did (effectiveCommitIndex takes index 0 for the entry
   * before the first). It then commits, and applies, an entry of its own that nobody else may have,
   * and refuses the right one for ever.
   */
  static AppendEntriesRequestProto proven(AppendEntriesRequestProto request) {
    if (request.hasPreviousLog()) {
      return request;
    }
    int count = request.getEntriesCount();
    long last = count == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(count - 1).getIndex();
    return request.getLeaderCommit() <= last
        ? request
        : request.toBuilder().setLeaderCommit(last).build();
  }

  @Override
  public void checkHealth(FollowerInfo follower) {
    delegate.checkHealth(follower);
  }

  @Override
  public boolean onFollowerTerm(FollowerInfo follower, long followerTerm) {
    return delegate.onFollowerTerm(follower, followerTerm);
  }

  @Override
  public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
    delegate.onFollowerCommitIndex(follower, commitIndex);
  }

  @Override
  public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
    delegate.onFollowerSuccessAppendEntries(follower);
  }

  @Override
  public boolean isFollowerBootstrapping(FollowerInfo follower) {
    return delegate.isFollowerBootstrapping(follower);
  }
}
