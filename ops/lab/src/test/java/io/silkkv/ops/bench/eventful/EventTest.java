package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventTest {
  @Test
  void anEventBringsWhatItBuildsOnAndTheOrderIsFixed() {
    assertThat(Event.chosen(List.of("kill", "range-delete", "merge")))
        .containsExactly(
            Event.CALM, Event.SPLIT, Event.MERGE, Event.BACKLOG, Event.RANGE_DELETE, Event.KILL);
    assertThat(Event.chosen(List.of())).containsExactly(Event.values());
  }

  @Test
  void anUnknownNameIsRefusedWithTheKnownOnes() {
    assertThatThrownBy(() -> Event.chosen(List.of("spilt")))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("'spilt'")
        .hasMessageContaining("split, merge");
  }
}
