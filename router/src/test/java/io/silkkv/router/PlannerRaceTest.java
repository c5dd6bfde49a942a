package io.silkkv.router;

import static io.silkkv.router.TestMaps.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An operator asks for a change, but the planner was quicker. */
class PlannerRaceTest {
  /** Shards 2 and 3 in one group on n1 to n3; n4 and n5 are empty. */
  private final ShardMap calm = calm();

  private final ShardMap adding = PlannedChanges.moveGroup(calm, calm.group(2), "", "n4");
  private final ShardMap moving = PlannedChanges.moveGroup(calm, calm.group(2), "n1", "n4");
  private final ShardMap waitingToMove = PlannedChanges.moveShard(calm, 2, "n1", "n4");
  private final ShardMap splitting = PlannedChanges.split(calm, 2, key("5"));

  private static ShardMap calm() {
    ShardMap map = TestMaps.grouped(3, 2, 1);
    for (NodeInfo node : TestMaps.nodes(5)) {
      map = Membership.join(map, node);
    }
    return map;
  }

  private static ShardMap settled(ShardMap map) {
    return Membership.settled(map, 2, map.byId(2).wanted());
  }

  private static void assertOnlyHolds(ShardMap map, UnaryOperator<ShardMap> request) {
    ShardMap next = request.apply(map);
    assertThat(next.all()).isEqualTo(map.all());
    assertThat(next.groups()).isEqualTo(map.groups());
    assertThat(next.held(2)).isTrue();
    assertThat(next.held(3)).isFalse();
    assertThat(request.apply(next)).isSameAs(next);
  }

  @Test
  void aReplicaThatIsThereOrOnItsWayIsOnlyHeld() {
    for (ShardMap map : List.of(adding, settled(adding), moving, waitingToMove)) {
      assertOnlyHolds(map, before -> Membership.add(before, 2, "n4"));
    }
  }

  @Test
  void aReplicaThatIsGoneOrLeavingStaysAway() {
    for (ShardMap map : List.of(moving, settled(moving), waitingToMove)) {
      assertOnlyHolds(map, before -> Membership.remove(before, 2, "n1"));
      assertOnlyHolds(map, before -> Membership.replace(before, 2, "n1", "n4"));
    }
  }

  @Test
  void aMoveOntoAnotherReplicaWouldCostACopyAndIsRefused() {
    assertThatThrownBy(() -> Membership.replace(settled(adding), 2, "n1", "n4"))
        .isExactlyInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("remove-replica");
  }

  @Test
  void whatIsBeingWithdrawnOrDrainedIsNotSoAlready() {
    ShardMap withdrawing = Membership.withdraw(moving, 2);
    assertThatThrownBy(() -> Membership.add(withdrawing, 2, "n4")).hasMessageContaining("changing");
    assertThatThrownBy(() -> Membership.remove(withdrawing, 2, "n1"))
        .hasMessageContaining("changing");
    assertThatThrownBy(() -> Membership.add(Membership.drain(calm, "n1", true), 2, "n1"))
        .hasMessageContaining("is being drained");
  }

  @Test
  void aCutThatIsMadeOrUnderWayIsOnlyKept() {
    long child = splitting.byId(2).split().newShardId();
    for (ShardMap map : List.of(splitting, Splitting.done(splitting, 2))) {
      ShardMap next = Splitting.plan(map, 2, key("5"));
      assertThat(next.all()).isEqualTo(map.all());
      assertThat(map.keepsCut(child)).isFalse();
      assertThat(next.keepsCut(child)).isTrue();
      assertThat(Splitting.plan(next, 2, key("5"))).isSameAs(next);
    }
  }

  @Test
  void aCutThatAMergeIsRemovingIsNotMade() {
    ShardMap merging = Merging.plan(calm, 2, 3);
    assertThatThrownBy(() -> Splitting.plan(merging, 2, calm.byId(3).start()))
        .hasMessageContaining("are being merged");
  }

  @Test
  void aShardThatIsInItsGroupIsPinnedThere() {
    ShardMap next = Handovers.plan(calm, 3, 2);
    assertThat(next.handovers()).isEmpty();
    assertThat(next.pinned(3)).isTrue();
    assertThat(Handovers.plan(next, 3, 2)).isSameAs(next);
  }

  @Test
  void anotherStepOfThePlannerIsWaitedForButAnOperatorsOwnIsAMistake() {
    List<UnaryOperator<ShardMap>> requests =
        List.of(
            map -> Membership.add(map, 2, "n5"),
            map -> Membership.remove(map, 2, "n2"),
            map -> Membership.replace(map, 2, "n2", "n5"),
            map -> Splitting.plan(map, 2, key("7")),
            map -> Merging.plan(map, 2, 3),
            map -> Handovers.plan(map, 2, Handovers.NEW_GROUP));
    List<ShardMap> byHand =
        List.of(
            Membership.add(calm, 2, "n4"),
            Splitting.plan(calm, 2, key("5")),
            Membership.drain(moving, "n1", true));
    for (UnaryOperator<ShardMap> request : requests) {
      for (ShardMap map : List.of(adding, moving, waitingToMove, splitting)) {
        assertThatThrownBy(() -> request.apply(map)).isInstanceOf(BusyException.class);
      }
      for (ShardMap map : byHand) {
        assertThatThrownBy(() -> request.apply(map))
            .isExactlyInstanceOf(IllegalArgumentException.class);
      }
    }
  }
}
