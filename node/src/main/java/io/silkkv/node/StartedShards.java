package io.silkkv.node;

import io.silkkv.node.member.Peers;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** The shards in which a starting node may have acknowledged writes, whatever its disk shows. */
final class StartedShards {
  private StartedShards() {}

  /**
   * With a stored map, all of them. A founder without one may be late or wiped, so it asks the
   * other nodes which shards have committed a write. If it is only late, those had a majority
   * without it, and need not wait for its vote.
   */
  static LongPredicate of(String peerId, ShardMapHolder maps, Peers peers) {
    List<NodeInfo> nodes = maps.map().nodes();
    if (maps.confirmed() || nodes.stream().noneMatch(node -> node.peerId().equals(peerId))) {
      return shardId -> true;
    }
    var answers =
        nodes.stream().filter(node -> !node.peerId().equals(peerId)).map(peers::status).toList();
    Set<Long> written =
        answers.stream()
            .flatMap(answer -> answer.join().stream())
            .flatMap(status -> status.getReplicasList().stream())
            .filter(replica -> replica.getCommittedIndex() > 0)
            .map(ReplicaStatus::getShardId)
            .collect(Collectors.toSet());
    return written::contains;
  }
}
