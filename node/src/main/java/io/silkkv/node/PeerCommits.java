package io.silkkv.node;

import io.grpc.StatusRuntimeException;
import io.silkkv.node.rpc.NodeChannels;
import io.silkkv.router.Link;
import io.silkkv.router.SoloGroups;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.NodeStatus;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other nodes, through their status, how far the groups that they lead are committed. */
final class PeerCommits implements CatchUp.LeaderCommits {
  private static final Logger LOG = LoggerFactory.getLogger(PeerCommits.class);
  private static final long TIMEOUT_SECONDS = 2;

  private final NodeChannels channels;

  PeerCommits(NodeChannels channels) {
    this.channels = channels;
  }

  @Override
  public OptionalLong committedIndex(long number, String leaderPeerId) {
    try {
      NodeStatus status =
          AdminGrpc.newBlockingStub(channels.channelOfPeer(leaderPeerId, Link.SHORT))
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .getNodeStatus(GetNodeStatusRequest.newBuilder().setGroupsOnly(true).build());
      return SoloGroups.fillIn(status).getGroupsList().stream()
          .filter(group -> group.getNumber() == number && group.getLeaderReady())
          .mapToLong(GroupStatus::getCommittedIndex)
          .findFirst();
    } catch (StatusRuntimeException | IllegalArgumentException e) {
      // Still starting, or gone: asked again with the next look.
      LOG.debug("{} does not tell its status", leaderPeerId, e);
      return OptionalLong.empty();
    }
  }
}
