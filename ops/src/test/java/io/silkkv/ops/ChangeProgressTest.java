package io.silkkv.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.router.Membership;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When commands that change members may say "done". */
class ChangeProgressTest {
  private final ShardMap first =
      Membership.join(
          ShardMap.initial(
              new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of()),
          new NodeInfo("n2", "h:4", "h:5", "h:6"));
  private final ShardMap moving = Membership.replace(first, 2, "n1", "n2");

  private Shard with(String... voters) {
    return Membership.settled(moving, 2, Set.of(voters)).byId(2);
  }

  @Test
  void aMoveIsDoneWhenTheReplicaHasMovedAndNotWhenNothingIsPending() {
    assertThat(ShardCommand.left(with("n1"), "n2", "n1")).contains("n2 (learner)");
    assertThat(ShardCommand.left(with("n1", "n2"), "n2", "n1")).contains("n1 (leaving)");
    assertThat(ShardCommand.left(with("n2"), "n2", "n1")).isEmpty();
    assertThatThrownBy(() -> ShardCommand.left(first.byId(2), "n2", "n1"))
        .hasMessageContaining("not done");
  }

  @Test
  void aCancelThatLostTheRaceSaysSo() {
    Shard before = moving.byId(2);
    assertThat(ShardCommand.leftToCancel(before, Membership.withdraw(moving, 2).byId(2)))
        .isNotEmpty();
    assertThat(ShardCommand.leftToCancel(before, first.byId(2))).isEmpty();
    assertThatThrownBy(() -> ShardCommand.leftToCancel(before, with("n2")))
        .hasMessageContaining("too late");
  }

  @Test
  void aDrainIsNotDoneWhileLeadersAreUnknownNorWhenItWasUndone() {
    ClusterMap unknown = new ClusterMap(Membership.drain(first, "n1", true), Map.of());
    assertThat(DrainCommand.left(unknown, "n1", true)).isNotEmpty();
    assertThatThrownBy(() -> DrainCommand.left(new ClusterMap(first, Map.of()), "n1", true))
        .hasMessageContaining("undone");
  }
}
