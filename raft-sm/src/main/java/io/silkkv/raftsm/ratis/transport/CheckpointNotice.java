package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.Peer;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Tells a follower that the leader's log cannot serve it. It then fetches a checkpoint by itself,
 * and is told again and again until it has one.
 */
final class CheckpointNotice {
  private CheckpointNotice() {}

  /**
   * Blocks.
   *
   * @return the index of the follower's checkpoint; empty while it has none that will do
   */
  static OptionalLong send(Appender appender, Peer peer, TermIndex firstInLog) throws IOException {
    FollowerInfo follower = appender.getFollower();
    var notice = new Payload.Proto(appender.newInstallSnapshotNotificationRequest(firstInLog));
    follower.updateLastRpcSendTime(false);
    var reply =
        InstallSnapshotReplyProto.parseFrom(
            peer.control().call(Method.OFFER, notice, PeerCalls.LIMIT));
    follower.updateLastRpcResponseTime();
    switch (reply.getResult()) {
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        follower.setAttemptedToInstallSnapshot();
        return OptionalLong.of(reply.getSnapshotIndex());
      }
      case SUCCESS, SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
      case NOT_LEADER -> appender.rejected(reply.getTerm());
      case IN_PROGRESS -> {}
      default -> throw new Refusal("it answers a checkpoint with " + reply.getResult());
    }
    return OptionalLong.empty();
  }
}
