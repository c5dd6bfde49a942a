package io.silkkv.node.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.Sighting;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Three nodes with clocks of their own. A round takes a second. */
class NodeLivenessTest {
  private static final Set<String> ALL = Set.of("a", "b", "c");

  private final Map<String, NodeLiveness> nodes = new HashMap<>();
  private final List<String> events = new ArrayList<>();

  /** Stands in for the views: the rounds in a row in which one node has not heard another. */
  private final Map<String, Integer> unheard = new HashMap<>();

  private long millis;

  private NodeLiveness node(String id) {
    Journal journal =
        new Journal(
            (kind, shard, details) -> events.add(id + ": " + kind + " " + details.get("node")),
            InstantSource.fixed(Instant.EPOCH));
    return nodes.computeIfAbsent(
        id,
        first ->
            new NodeLiveness(
                journal,
                _ -> OptionalLong.empty(),
                other -> unheard.getOrDefault(id + other, 0) >= 3,
                () -> (millis + 77_000L * id.charAt(0)) * 1_000_000));
  }

  private void rounds(int count, String coordinator, long term, String... answering) {
    for (int round = 0; round < count; round++) {
      millis += 1_000;
      ALL.forEach(other -> unheard.merge(coordinator + other, 1, Integer::sum));
      List.of(answering).forEach(other -> unheard.remove(coordinator + other));
      var _ = node(coordinator).take(coordinator, term, ALL, Set.of(answering));
      for (String other : answering) {
        node(coordinator).learn(node(other).exchange(node(coordinator).sightings()));
      }
    }
  }

  private String seen(String at, String of) {
    Sighting last =
        node(at).sightings().stream().filter(s -> s.getNodeId().equals(of)).findAny().orElseThrow();
    return last.getWitness() + " " + last.getMillisAgo() / 1_000;
  }

  @Test
  void aSilenceOutlastsItsCoordinatorsAndHasOneEventAtEachEnd() {
    rounds(1, "a", 1, "a", "b", "c");
    rounds(100, "a", 1, "a", "b");
    rounds(30, "b", 2, "a", "b");
    nodes.remove("a");
    rounds(2, "a", 3, "a", "b");

    assertThat(List.of(seen("a", "c"), seen("b", "c"))).containsOnly("a 132");

    rounds(5, "a", 3, "a", "b", "c");
    assertThat(events).containsExactly("a: node_down c", "a: node_up c");
  }

  @Test
  void aCoordinatorIsSilentSinceItsLastRoundAlsoWithoutASuccessor() {
    rounds(50, "a", 1, "a", "b", "c");
    millis += 6_000;

    assertThat(seen("b", "a")).isEqualTo("a 6");
  }

  @Test
  void aCoordinatorThatWasPausedBlamesNobody() {
    rounds(1, "a", 1, "a", "b", "c");
    rounds(5, "b", 2, "b", "c");
    rounds(1, "a", 1, "a");
    rounds(2, "b", 2, "a", "b", "c");

    assertThat(events).containsExactly("b: node_down a", "b: node_up a");
  }

  @Test
  void aCoordinatorThatWasCutOffTakesBackWhatNoOtherHasLearned() {
    rounds(1, "a", 1, "a", "b", "c");
    rounds(3, "a", 1, "a");
    rounds(2, "b", 2, "a", "b", "c");

    assertThat(events)
        .containsExactly("a: node_down b", "a: node_down c", "a: node_up b", "a: node_up c");
  }

  @Test
  void aLateMessageMakesNoSilenceShorter() {
    rounds(1, "a", 1, "a", "b", "c");
    rounds(10, "a", 1, "a", "b");
    List<Sighting> delayed = node("a").sightings();
    millis += 20_000;
    node("b").learn(delayed);

    assertThat(seen("b", "c")).isEqualTo("a 30");
  }
}
