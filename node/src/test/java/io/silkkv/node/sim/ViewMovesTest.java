package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.config.Setting;
import io.silkkv.router.Shard;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.TransferLeadershipRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leadership and the replica of a pin move while its view is open. */
class ViewMovesTest extends ViewFixture {
  @Override
  Layout layout() {
    return twoGroupsOn(4).with(Setting.VIEWS_LEASE_MILLIS, "4s");
  }

  @Test
  void aViewKeepsItsMomentWhenTheLeadershipMovesButLearnsOfWritesAtTheNewLeader() {
    set("1", "a", "b", "z");
    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "a"))).containsExactly("1");
    keepAlive(view);

    Shard shard = cluster.map().find(bytes("a"));
    SimulatedNode leader = cluster.leaderOf(shard.groupNumber()).orElseThrow();
    String next =
        holders(shard).stream().filter(node -> !node.equals(leader.name)).findFirst().orElseThrow();
    var request =
        TransferLeadershipRequest.newBuilder().setShardId(shard.shardId()).setTargetNodeId(next);
    cluster.call(leader, AdminGrpc.getTransferLeadershipMethod(), request.build(), r -> {});
    runUntil(() ->
        cluster.leaderOf(shard.groupNumber()).filter(node -> !node.equals(leader)).isPresent());
    set("2", "a", "b", "z");

    assertThat(values(read(view, "b"))).containsExactly("1");
    assertThat(read(view, "z").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(values(read(open(view), "a", "b", "z"))).containsExactly("2", "2", "2");
  }

  @Test
  void aViewNeitherStopsAReplicaFromMovingAwayAndBackNorShowsALaterWrite() {
    set("1", "a", "b", "z");
    PinnedView view = open(PinnedView.getDefaultInstance());
    assertThat(values(read(view, "a"))).containsExactly("1");
    keepAlive(view);

    Shard shard = cluster.map().find(bytes("a"));
    SimulatedNode leader = cluster.leaderOf(shard.groupNumber()).orElseThrow();
    SimulatedNode spare =
        cluster.nodes.stream()
            .filter(node -> !holders(shard).contains(node.name))
            .findFirst()
            .orElseThrow();
    move(shard.shardId(), leader, spare);
    set("2", "a", "b", "z");
    assertThat(values(read(view, "b"))).containsExactly("1");

    move(shard.shardId(), spare, leader);
    assertThat(read(view, "z").getError().getReason()).isEqualTo(Reason.VIEW_EXPIRED);
    assertThat(values(read(open(view), "a", "b", "z"))).containsExactly("2", "2", "2");
  }

  private void move(long shardId, SimulatedNode from, SimulatedNode to) {
    var change = ChangeReplicasRequest.newBuilder().setShardId(shardId);
    admin(
        AdminGrpc.getChangeReplicasMethod(),
        change.setAddNodeId(to.name).setRemoveNodeId(from.name).build());
    runUntil(() ->
        cluster.map().atRest(shardId)
            && !holders(cluster.map().byId(shardId)).contains(from.name)
            && from.running().orElseThrow().core().replicas().replica(shardId) == null);
  }

  private static List<String> holders(Shard shard) {
    return shard.replicas().stream().map(replica -> replica.nodeId()).toList();
  }
}
