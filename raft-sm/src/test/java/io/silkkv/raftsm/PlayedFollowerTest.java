package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Refusal;
import io.silkkv.raftsm.ratis.net.Session;
import io.silkkv.raftsm.ratis.net.TestPeer;
import io.silkkv.raftsm.status.ReplicaState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two real replicas, whose logs do not begin at the beginning any more; the test plays the third
 * one, a follower that comes back.
 */
@Tag("system")
class PlayedFollowerTest {
  private static final long SHARD = 2;
  private static final String PLAYED = "n1";

  private ReplicaCluster cluster;
  private final TestPeer played = new TestPeer(PLAYED);

  /** Where the leader's log begins and ends when the follower comes. */
  private long logStart;

  private long logEnd;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    RaftSettings settings = TestSettings.keepingNoLog(6 << 20);
    cluster = new ReplicaCluster(directory, settings, EngineOptions.DEFAULTS, List.of(SHARD));
    List<String> real = cluster.others(PLAYED);
    for (String name : real) {
      cluster.start(name);
    }
    for (int i = 0; i < 200; i++) {
      cluster.put(SHARD, "k" + i, new byte[64 << 10]);
    }
    cluster.awaitAllApplied(SHARD);
    for (String name : real) {
      cluster.replica(name, SHARD).flush().get();
      await(() -> cluster.replica(name, SHARD).state().logStartIndex() > 50);
    }
    // Keeps the last segment from being purged once the next term closes it.
    cluster.put(SHARD, "unflushed", new byte[1]);
    // The new leader knows nothing of the follower.
    String old = cluster.awaitLeader(SHARD);
    String next = real.get(real.indexOf(old) == 0 ? 1 : 0);
    cluster.replica(old, SHARD).group().transferLeadership(next).get();
    await(() -> next.equals(cluster.awaitLeader(SHARD)));
    ReplicaState leader = cluster.replica(next, SHARD).state();
    logStart = leader.logStartIndex();
    logEnd = leader.committedIndex() + 1;
  }

  @AfterEach
  void stop() {
    played.close();
    cluster.close();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(20)).until(condition);
  }

  private Follower play(Follower follower) throws IOException {
    played.answering(follower).listen(cluster.raftPort(PLAYED));
    return follower;
  }

  @Test
  void aFollowerThatStopsBeforeItKnowsItsLeaderNeedsNoCheckpoint() throws IOException {
    Follower follower = play(new Follower(logEnd - 3, 1));

    await(() -> follower.offers() > 0 || follower.hasAll());

    assertThat(follower.offers()).as("checkpoints offered").isZero();
  }

  @Test
  void aCheckpointIsOfferedUntilItIsInstalledWhateverTheFollowerSaysOfItsLog() throws IOException {
    // What it has is of no use, and it has as much as the leader.
    Follower follower = play(new Follower(logStart - 10, 0));

    await(follower::hasAll);

    assertThat(follower.offers()).isGreaterThan(Follower.OFFERS_UNTIL_INSTALLED);
  }

  @Test
  void aFollowerWhoseFilesEndWhereTheLogBeginsGetsTheLog() throws IOException {
    Follower follower = play(new Follower(logStart, 0));

    await(follower::hasAll);

    assertThat(follower.offers()).isOne();
  }

  @Test
  void anAcknowledgementLostWithItsConnectionIsAskedForAgainWithoutAnotherWrite()
      throws IOException {
    Follower follower = new Follower(logEnd - 3, 0);
    follower.loseLastAcknowledgement();
    play(follower);

    await(follower::hasAcknowledgedAll);

    assertThat(follower.offers()).as("checkpoints offered").isZero();
  }

  @Test
  void aFollowerThatHasCommittedTheEntryOfALostAcknowledgementCanBeGivenTheLeadership()
      throws IOException {
    Follower follower = new Follower(logEnd - 3, 0);
    follower.loseLastAcknowledgement();
    follower.followCommits();
    play(follower);
    await(follower::hasAll);

    await(() -> {
      // The transfer fails in any case, since the played follower never campaigns.
      cluster
          .server(cluster.awaitLeader(SHARD))
          .group(SHARD)
          .transferLeadership(PLAYED)
          .handle((done, failure) -> true)
          .join();
      return follower.isInvited();
    });

    assertThat(follower.hasAcknowledgedAll()).isFalse();
  }

  /** What the library's server does, reduced to the ends of logs. */
  private final class Follower implements Session {
    static final int OFFERS_UNTIL_INSTALLED = 5;

    /** Appends that fail: it stops. */
    private int ending;

    private long logEnd;
    private int offers;
    private boolean installing;
    private boolean losing;
    private boolean commits;
    private boolean invited;
    private long acknowledged = -1;
    private long committed = -1;

    Follower(long logEnd, int ending) {
      this.logEnd = logEnd;
      this.ending = ending;
    }

    synchronized int offers() {
      return offers;
    }

    synchronized void loseLastAcknowledgement() {
      losing = true;
    }

    synchronized void followCommits() {
      commits = true;
    }

    synchronized boolean hasAcknowledgedAll() {
      return acknowledged >= PlayedFollowerTest.this.logEnd - 1;
    }

    synchronized boolean hasAll() {
      return logEnd >= PlayedFollowerTest.this.logEnd;
    }

    synchronized boolean isInvited() {
      return invited;
    }

    @Override
    public synchronized CompletableFuture<Payload> answer(Method method, ByteBuffer body)
        throws IOException {
      invited |= method == Method.CAMPAIGN;
      MessageLite reply =
          switch (method) {
            case APPEND -> appendOrStop(AppendEntriesRequestProto.parseFrom(body));
            case OFFER -> install(InstallSnapshotRequestProto.parseFrom(body));
            default -> throw new Refusal(Refusal.Kind.UNKNOWN_METHOD, "it only follows");
          };
      return CompletableFuture.completedFuture(new Payload.Proto(reply));
    }

    private AppendEntriesReplyProto appendOrStop(AppendEntriesRequestProto request) throws Refusal {
      if (ending > 0) {
        ending--;
        throw new Refusal("it stops");
      }
      AppendEntriesReplyProto reply = append(request);
      if (losing && hasAll() && request.getEntriesCount() > 0) {
        losing = false;
        throw new Refusal("it stops");
      }
      acknowledged = Math.max(acknowledged, reply.getMatchIndex());
      return reply;
    }

    private AppendEntriesReplyProto append(AppendEntriesRequestProto request) {
      int count = request.getEntriesCount();
      boolean fits = !request.hasPreviousLog() || request.getPreviousLog().getIndex() < logEnd;
      AppendEntriesReplyProto.Builder reply =
          AppendEntriesReplyProto.newBuilder()
              .setServerReply(reply(request.getServerRequest()))
              .setTerm(request.getLeaderTerm())
              .setIsHearbeat(count == 0)
              .setMatchIndex(-1)
              .setFollowerCommit(-1);
      if (installing) {
        return reply
            .setResult(AppendResult.INCONSISTENCY)
            .setNextIndex(PlayedFollowerTest.this.logEnd)
            .build();
      }
      if (count > 0 && request.getEntries(0).getIndex() <= committed) {
        return reply.setResult(AppendResult.INCONSISTENCY).setNextIndex(committed + 1).build();
      }
      if (!fits) {
        return reply.setResult(AppendResult.INCONSISTENCY).setNextIndex(logEnd).build();
      }
      if (count > 0) {
        long last = request.getEntries(count - 1).getIndex();
        logEnd = last + 1;
        reply.setMatchIndex(last);
      }
      if (commits) {
        committed = Math.max(committed, Math.min(request.getLeaderCommit(), logEnd - 1));
      }
      return reply
          .setFollowerCommit(committed)
          .setResult(AppendResult.SUCCESS)
          .setNextIndex(logEnd)
          .build();
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) {
      offers++;
      InstallSnapshotReplyProto.Builder reply =
          InstallSnapshotReplyProto.newBuilder()
              .setServerReply(reply(request.getServerRequest()))
              .setTerm(request.getLeaderTerm());
      if (logEnd >= request.getNotification().getFirstAvailableTermIndex().getIndex()) {
        return reply
            .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
            .setSnapshotIndex(logEnd - 1)
            .build();
      }
      installing = offers <= OFFERS_UNTIL_INSTALLED;
      if (installing) {
        return reply.setResult(InstallSnapshotResult.IN_PROGRESS).setSnapshotIndex(-1).build();
      }
      logEnd = logStart + 1;
      return reply
          .setResult(InstallSnapshotResult.SNAPSHOT_INSTALLED)
          .setSnapshotIndex(logStart)
          .build();
    }

    private RaftRpcReplyProto reply(RaftRpcRequestProto request) {
      return RaftRpcReplyProto.newBuilder()
          .setRequestorId(request.getRequestorId())
          .setReplyId(request.getReplyId())
          .setRaftGroupId(request.getRaftGroupId())
          .setCallId(request.getCallId())
          .setSuccess(true)
          .build();
    }
  }
}
