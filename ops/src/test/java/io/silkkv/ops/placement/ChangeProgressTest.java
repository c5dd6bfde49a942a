package io.silkkv.ops.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.router.Handovers;
import io.silkkv.router.Membership;
import io.silkkv.router.Merging;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.router.Splitting;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When commands that change shards may say "done". */
class ChangeProgressTest {
  private final ShardMap first =
      Membership.join(
          ShardMap.initial(
              new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of()),
          new NodeInfo("n2", "h:4", "h:5", "h:6"));
  private final ShardMap moving = Membership.replace(first, 2, "n1", "n2");
  private final ShardMap shared =
      ShardMap.initial(new UUID(1, 0), first.nodes(), SplitPoints.evenly(4), 2);

  private ShardMap with(String... voters) {
    return Membership.settled(moving, 2, Set.of(voters));
  }

  @Test
  void aMoveIsDoneWhenTheReplicaHasMovedAndNotWhenNothingIsPending() {
    assertThat(ChangeProgress.ofReplicas(with("n1"), 2, "n2", "n1")).contains("n2 (learner)");
    assertThat(ChangeProgress.ofReplicas(with("n1", "n2"), 2, "n2", "n1")).contains("n1 (leaving)");
    assertThat(ChangeProgress.ofReplicas(with("n2"), 2, "n2", "n1")).isEmpty();
    assertThatThrownBy(() -> ChangeProgress.ofReplicas(first, 2, "n2", "n1"))
        .hasMessageContaining("not done");
  }

  @Test
  void aCancelThatLostTheRaceSaysSo() {
    Shard before = moving.byId(2);
    assertThat(ChangeProgress.ofCancel(Membership.withdraw(moving, 2), before)).isNotEmpty();
    assertThat(ChangeProgress.ofCancel(first, before)).isEmpty();
    assertThatThrownBy(() -> ChangeProgress.ofCancel(with("n2"), before))
        .hasMessageContaining("too late");
  }

  @Test
  void aMergeIsDoneWhenTheNewShardHasTheKeys() {
    ShardMap merging = Merging.plan(shared, 2, 3);
    assertThat(ChangeProgress.ofMerge(merging, 2, 3)).contains("merges with shard 3 into shard 6");
    assertThat(ChangeProgress.ofMerge(Merging.done(merging, merging.merge(2)), 2, 3)).isEmpty();
  }

  @Test
  void aSplitStaysDoneWhenItsPartsAreMergedAgain() {
    ShardMap splitting = Splitting.plan(shared, 2, ByteString.copyFromUtf8("1"));
    assertThat(ChangeProgress.ofSplit(splitting, 2, 6)).contains("splits at 1 into shard 6");
    ShardMap merging = Merging.plan(Splitting.done(splitting, 2), 2, 6);
    assertThat(ChangeProgress.ofSplit(merging, 2, 6)).isEmpty();
    assertThat(ChangeProgress.ofSplit(Merging.done(merging, merging.merge(2)), 2, 6)).isEmpty();
  }

  @Test
  void aHandoverIsDoneWhenTheShardIsInItsGroup() {
    ShardMap handing = Handovers.plan(shared, 3, 4);
    assertThat(ChangeProgress.ofHandover(handing, 3, 4)).contains("moves to group 4");
    assertThat(ChangeProgress.ofHandover(Handovers.done(handing, handing.handover(3), 1, 1), 3, 4))
        .isEmpty();
    assertThatThrownBy(() -> ChangeProgress.ofHandover(shared, 3, 4))
        .hasMessageContaining("in group 2");
  }

  @Test
  void aDrainIsNotDoneWhileLeadersAreUnknownNorWhenItWasUndone() {
    ClusterMap unknown = new ClusterMap(Membership.drain(first, "n1", true), Map.of());
    assertThat(DrainCommand.left(unknown, "n1", true)).isNotEmpty();
    assertThatThrownBy(() -> DrainCommand.left(new ClusterMap(first, Map.of()), "n1", true))
        .hasMessageContaining("undone");
  }
}
