package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventTest {
  @Test
  void anEventBringsWhatItBuildsOnAndTheOrderIsFixed() {
    assertThat(Event.chosen(List.of("kill", "range-delete", "merge")))
        .containsExactly(
            Event.CALM, Event.SPLIT, Event.MERGE, Event.BACKLOG, Event.RANGE_DELETE, Event.KILL);
    assertThat(Event.chosen(List.of())).isEqualTo(EnumSet.range(Event.CALM, Event.KILL));
  }

  @Test
  void anUnknownNameIsRefusedWithTheKnownOnes() {
    assertThatThrownBy(() -> Event.chosen(List.of("spilt")))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("'spilt'")
        .hasMessageContaining("split, merge");
  }

  @Test
  void faultsAloneNeedNoCalmCluster() {
    assertThat(Event.chosen(List.of("faults"))).hasSize(7).allMatch(Event::isFault);
    assertThat(Event.chosen(List.of("cut-link", "kill")))
        .containsExactly(Event.CALM, Event.KILL, Event.CUT_LINK);
  }
}
