package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventKindTest {
  @Test
  void anEventBringsWhatItBuildsOnAndTheOrderIsFixed() {
    assertThat(EventKind.chosen(List.of("kill", "range-delete", "merge")))
        .containsExactly(
            EventKind.CALM,
            EventKind.SPLIT,
            EventKind.MERGE,
            EventKind.BACKLOG,
            EventKind.RANGE_DELETE,
            EventKind.KILL);
    assertThat(EventKind.chosen(List.of()))
        .isEqualTo(EnumSet.range(EventKind.CALM, EventKind.KILL));
  }

  @Test
  void anUnknownNameIsRefusedWithTheKnownOnes() {
    assertThatThrownBy(() -> EventKind.chosen(List.of("spilt")))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("'spilt'")
        .hasMessageContaining("split, merge");
  }

  @Test
  void faultsAloneNeedNoCalmCluster() {
    assertThat(EventKind.chosen(List.of("faults"))).hasSize(7).allMatch(EventKind::isFault);
    assertThat(EventKind.chosen(List.of("cut-link", "kill")))
        .containsExactly(EventKind.CALM, EventKind.KILL, EventKind.CUT_LINK);
  }
}
