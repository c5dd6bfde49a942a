package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.ratis.log.LogEnd;
import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.rollback.MarkedReplica;
import io.silkkv.raftsm.shard.ReplicaStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;

/** A Ratis division whose log is open, as a {@link MarkedReplica}. */
record MarkedDivision(KvStateMachine machine, RaftServer.Division division)
    implements MarkedReplica {
  @Override
  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  @Override
  public Set<String> voters() {
    return division.getRaftConf().getAllPeers().stream()
        .map(peer -> peer.getId().toString())
        .collect(Collectors.toSet());
  }

  @Override
  public Map<String, Long> commitIndexes() {
    Map<String, Long> indexes = new HashMap<>();
    for (CommitInfoProto info : division.getCommitInfos()) {
      indexes.put(info.getServer().getId().toStringUtf8(), info.getCommitIndex());
    }
    return indexes;
  }

  @Override
  public Position applied() {
    return machine.group().state().shardSet().position();
  }

  @Override
  public boolean hasShardAhead() {
    GroupState state = machine.group().state();
    return state.shardSet().entries().stream()
        .anyMatch(listed -> {
          ReplicaStore store = state.stores().find(listed.shardId());
          return !listed.released()
              && store != null
              && store.applied().index() > listed.last().index();
        });
  }

  @Override
  public Position logEnd() {
    LogEnd end = ((LogSyncHook) machine.data()).durableEnd();
    return new Position(end.term(), end.index());
  }

  @Override
  public long committedIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public boolean isBanned() {
    return machine.group().voting().ban() != null;
  }

  @Override
  public void ban(String why) {
    machine.group().voting().suspend(why);
  }
}
