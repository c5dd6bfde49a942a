package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.consensus.StallDetector;
import io.silkkv.raftsm.status.ReplicaEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Ratis division as a {@link StallDetector} sees it. An abdication is no Ratis transfer, which is
 * refused during a membership change and before the term's first commit.
 */
record DivisionLog(
    RaftServer.Division division,
    TransferFinish transfer,
    RaftTransport transport,
    Consumer<ReplicaEvent> events)
    implements StallDetector.Log {
  private static final Logger LOG = LoggerFactory.getLogger(DivisionLog.class);

  /** Ratis steps down under its lock, whose holder may wait for the stalled disk. */
  private static final long STEP_DOWN_MILLIS = 150;

  @Override
  public long syncedIndex() {
    return division.getRaftLog().getFlushIndex();
  }

  @Override
  public long sentIndex() {
    long sent = -1;
    for (Appender appender : transfer.appenders()) {
      sent = Math.max(sent, appender.getFollower().getNextIndex() - 1);
    }
    return sent;
  }

  @Override
  public long committedIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public long matchIndex(String peerId) {
    FollowerInfo follower = follower(peerId);
    return follower == null ? -1 : follower.getMatchIndex();
  }

  @Override
  public boolean answers(String peerId) {
    FollowerInfo follower = follower(peerId);
    return follower != null
        && follower.getLastRpcResponseTime().elapsedTimeMs()
            < division.properties().minRpcTimeoutMs();
  }

  @Override
  public boolean wouldServeSooner(String follower) {
    return transport.wouldServeSooner(group(), follower);
  }

  @Override
  public boolean hearsLeader() {
    LeaderMonitor.Heard heard = transport.leaderMonitor(group()).last();
    return heard != null
        && TimeUnit.NANOSECONDS.toMillis(transport.nanoTime().getAsLong() - heard.at())
            < division.properties().minRpcTimeoutMs();
  }

  @Override
  public CompletableFuture<Optional<Duration>> takeoverCheck(String follower, Duration limit) {
    long bytes =
        transfer.appenders().stream()
            .map(Appender::getFollowerId)
            .filter(peer -> answers(peer.toString()))
            .mapToLong(transport::unansweredBytes)
            .max()
            .orElse(0);
    return CompletableFuture.supplyAsync(
        () -> transport.takeoverChecks().ask(group(), RaftPeerId.valueOf(follower), bytes, limit),
        transport.blocking());
  }

  private @Nullable FollowerInfo follower(String peerId) {
    for (Appender appender : transfer.appenders()) {
      if (appender.getFollowerId().toString().equals(peerId)) {
        return appender.getFollower();
      }
    }
    return null;
  }

  @Override
  public void abdicate(long term, String successor, StallDetector.Cause cause, Duration stalled) {
    TermIndex matched = TermIndex.valueOf(term, matchIndex(successor));
    transport
        .blocking()
        .execute(() -> {
          try {
            stepDown();
            orderElection(RaftPeerId.valueOf(successor), matched);
          } catch (IOException | RuntimeException failure) {
            LOG.warn("{}: cannot tell {} to take over", division.getMemberId(), successor, failure);
          }
          // Last, because the process may log to the same disk.
          events.accept(
              ReplicaEvent.of(
                  ReplicaEvent.Kind.ABDICATED,
                  group().getUuid().getLeastSignificantBits(),
                  "stalled_millis",
                  Long.toString(stalled.toMillis()),
                  "to",
                  successor,
                  "cause",
                  cause.name().toLowerCase(Locale.ROOT)));
        });
  }

  /** The term stays, so Ratis writes nothing. It fails the writes in flight. */
  private void stepDown() throws IOException {
    var request =
        new TransferLeadershipRequest(
            ClientId.emptyClientId(), division.getId(), group(), 0, null, STEP_DOWN_MILLIS);
    var _ =
        division
            .getRaftServer()
            .transferLeadershipAsync(request)
            .handle((reply, failure) -> true)
            .completeOnTimeout(false, STEP_DOWN_MILLIS, TimeUnit.MILLISECONDS)
            .join();
  }

  /**
   * A successor that has missed the notice would lose. It campaigns by itself, as after a crash.
   */
  private void orderElection(RaftPeerId successor, TermIndex matched) throws IOException {
    if (LeaseNotice.send(transport.calls(), division, matched.getTerm(), successor)) {
      transport
          .calls()
          .startLeaderElection(
              StartLeaderElectionRequestProto.newBuilder()
                  .setServerRequest(LeaseNotice.header(division, successor))
                  .setLeaderLastEntry(matched.toProto())
                  .build());
    }
  }

  private RaftGroupId group() {
    return division.getMemberId().getGroupId();
  }
}
