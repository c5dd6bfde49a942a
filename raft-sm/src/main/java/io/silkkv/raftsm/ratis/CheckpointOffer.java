package io.silkkv.raftsm.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's notice that this replica needs a checkpoint.
 *
 * <p>Ratis takes the state machine's answer only when the notice is repeated, and refuses all
 * entries until then. A later leader with a longer log sends no notice, or one that Ratis rejects.
 * So the replica repeats it in that leader's name. That is safe, because a checkpoint holds only
 * what is committed. Thread-safe.
 */
final class CheckpointOffer {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointOffer.class);
  private static final Duration POLL = Duration.ofMillis(250);

  private final RaftServer.Division division;
  private final TermIndex firstAvailable;
  private final long term;

  /** Guarded by the division's lock: a notice after the last one would begin another install. */
  private boolean taken;

  /** Call it under the division's lock. */
  CheckpointOffer(RaftServer.Division division, TermIndex firstAvailable) {
    this.division = division;
    this.firstAvailable = firstAvailable;
    this.term = division.getInfo().getCurrentTerm();
  }

  /** Ratis has taken the answer. Call it under the division's lock. */
  void taken() {
    taken = true;
  }

  /**
   * The answer is ready: watches for a later leader until Ratis has taken it. Any earlier notice
   * would only postpone this replica's election.
   */
  void answered(Function<Duration, Executor> later) {
    later
        .apply(POLL)
        .execute(() -> {
          if (!settle()) {
            answered(later);
          }
        });
  }

  /** Whether nothing is left to do. */
  private boolean settle() {
    synchronized (division) {
      DivisionInfo info = division.getInfo();
      if (taken || !info.isAlive()) {
        return true;
      }
      RaftPeerId leader = info.getLeaderId();
      if (leader != null && !info.isLeader() && info.getCurrentTerm() > term) {
        try {
          division.getRaftServer().installSnapshot(notice(leader, info.getCurrentTerm()));
        } catch (IOException | RuntimeException failure) {
          LOG.warn("{}: cannot install its checkpoint yet", division.getMemberId(), failure);
        }
      }
      return taken;
    }
  }

  private InstallSnapshotRequestProto notice(RaftPeerId leader, long leaderTerm) {
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(leader.toByteString())
                .setReplyId(division.getId().toByteString())
                .setRaftGroupId(
                    ProtoUtils.toRaftGroupIdProtoBuilder(division.getMemberId().getGroupId())))
        .setLeaderTerm(leaderTerm)
        .setNotification(
            NotificationProto.newBuilder().setFirstAvailableTermIndex(firstAvailable.toProto()))
        .build();
  }
}
