package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventRunnerTest {
  private final List<String> happened = new ArrayList<>();
  private final List<EventSample> samples = new ArrayList<>();

  /** Each entry makes one sample invalid. */
  private final List<EventKind> invalid = new ArrayList<>();

  /** For how many probes a cluster stays slow after an event. */
  private final Map<EventKind, Integer> damage = new HashMap<>();

  private final class FakeCluster implements EventRunner.Cluster {
    private int slowProbes;

    @Override
    public EventSample play(EventKind event, int earlier) {
      happened.add(event.optionName() + (slowProbes > 0 ? "(damaged)" : ""));
      slowProbes = damage.getOrDefault(event, 0);
      List<String> reasons = invalid.remove(event) ? List.of("late") : List.of();
      return new EventSample("a", event.optionName(), 1, earlier, 1, 1, 1, 0, reasons, List.of());
    }

    @Override
    public double probeMillis() {
      return slowProbes-- > 0 ? 50 : 5;
    }
  }

  private String play(int reruns, EventKind... events) throws Exception {
    EventRunner player =
        new EventRunner(FakeCluster::new, () -> happened.add("|"), reruns, samples::add);
    for (EventKind event : events) {
      player.play(event);
    }
    return String.join(" ", happened);
  }

  @Test
  void briefDamageIsAwaitedAndLastingDamageGetsANewCluster() throws Exception {
    damage.putAll(Map.of(EventKind.BACKLOG, 3, EventKind.EXPIRY, 100));
    assertThat(
            play(
                2,
                EventKind.BACKLOG,
                EventKind.EXPIRY,
                EventKind.RANGE_DELETE,
                EventKind.NEIGHBOUR))
        .isEqualTo("backlog expiry | backlog range-delete | neighbour");
    assertThat(samples).hasSize(4);
  }

  @Test
  void aCheapEventIsRerunOnItsCluster() throws Exception {
    invalid.addAll(List.of(EventKind.SPLIT, EventKind.MERGE, EventKind.MERGE));
    assertThat(play(2, EventKind.SPLIT, EventKind.MERGE))
        .isEqualTo("split merge split merge split merge");
    assertThat(samples).extracting(EventSample::earlier).containsExactly(0, 1, 1, 2);
  }

  @Test
  void anotherEventIsRerunOnANewClusterUpToTheLimit() throws Exception {
    invalid.addAll(Collections.nCopies(9, EventKind.DRAIN));
    assertThat(play(1, EventKind.JOIN, EventKind.DRAIN)).isEqualTo("join drain | join drain");
  }

  @Test
  void withoutRerunsOneClusterTakesEachEventOnce() throws Exception {
    invalid.add(EventKind.BACKLOG);
    damage.put(EventKind.RANGE_DELETE, 1);
    assertThat(play(0, EventKind.BACKLOG, EventKind.RANGE_DELETE, EventKind.NEIGHBOUR))
        .isEqualTo("backlog range-delete neighbour(damaged)");
  }
}
