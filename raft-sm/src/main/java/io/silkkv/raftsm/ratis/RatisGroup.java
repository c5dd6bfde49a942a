package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.host.HostedGroup;
import io.silkkv.raftsm.propose.Proposal;
import io.silkkv.raftsm.ratis.transport.RaftTransport;
import io.silkkv.raftsm.status.ReplicaState;
import java.time.Duration;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** A division of the Ratis server. */
record RatisGroup(
    KvStateMachine machine,
    RaftServer.Division division,
    RaftTransport transport,
    ReadGate gate,
    RaftLogSink log)
    implements RaftGroup {
  @Override
  public void append(Proposal proposal) {
    log.append(proposal);
  }

  @Override
  public HostedGroup hosted() {
    return machine.group();
  }

  @Override
  public GroupMember member() {
    return machine.member();
  }

  @Override
  public ReplicaState.Role role() {
    DivisionInfo info = division.getInfo();
    if (!info.isAlive()) {
      return ReplicaState.Role.STOPPED;
    }
    if (info.isLeader()) {
      return ReplicaState.Role.LEADER;
    } else if (info.isCandidate()) {
      return ReplicaState.Role.CANDIDATE;
    }
    return info.isListener() ? ReplicaState.Role.LISTENER : ReplicaState.Role.FOLLOWER;
  }

  @Override
  public boolean leaderReady() {
    return division.getInfo().isLeaderReady();
  }

  @Override
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public @Nullable String leaderPeerId() {
    RaftPeerId leader = division.getInfo().getLeaderId();
    return leader == null ? transport.newLeader(division) : leader.toString();
  }

  @Override
  public String peerId() {
    return division.getId().toString();
  }

  @Override
  public long committedIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public Duration stalled() {
    return transport.stalled(division.getMemberId().getGroupId());
  }

  @Override
  public boolean hasJustFailedToReplicate() {
    return transport.hasJustFailedToReplicate(division.getMemberId().getGroupId());
  }

  @Override
  public long firstIndex() {
    return division.getRaftLog().getStartIndex();
  }

  @Override
  public long lastIndex() {
    RaftLog entries = division.getRaftLog();
    try {
      return entries.getNextIndex() - 1;
    } catch (IllegalStateException closed) {
      return entries.getFlushIndex();
    }
  }
}
