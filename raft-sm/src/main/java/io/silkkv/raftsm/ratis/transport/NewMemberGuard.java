package io.silkkv.raftsm.ratis.transport;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Keeps a new member's election timer off until its own log lists it. Ratis starts the timer as
 * soon as the leader counts the member. If that leader then fails, the member campaigns, finds that
 * it is not in its own configuration, and closes its group, which ends the node.
 */
final class NewMemberGuard {
  private NewMemberGuard() {}

  /** The request as Ratis is to see it. */
  static AppendEntriesRequestProto checked(
      RaftServer.Division member, AppendEntriesRequestProto append) {
    boolean premature =
        member.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
            && member.getRaftConf().getPeer(member.getId()) == null
            && !adds(append, member);
    return premature ? append.toBuilder().setInitializing(true).build() : append;
  }

  /** Waiting for the next request would be too late: the next election may need this vote. */
  private static boolean adds(AppendEntriesRequestProto append, RaftServer.Division member) {
    return append.getEntriesList().stream()
            .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
            .anyMatch(peer -> peer.getId().equals(member.getId().toByteString()))
        && (!append.hasPreviousLog()
            || member.getRaftLog().contains(TermIndex.valueOf(append.getPreviousLog())));
  }
}
