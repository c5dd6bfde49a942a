package io.silkkv.ops.bench.eventful;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EventKindTest {
  @Test
  void anEventBringsWhatItBuildsOnAndTheOrderIsFixed() {
    assertThat(
            EventKind.chosen(List.of(EventKind.NEIGHBOUR, EventKind.RANGE_DELETE, EventKind.MERGE)))
        .containsExactly(
            EventKind.CALM,
            EventKind.SPLIT,
            EventKind.MERGE,
            EventKind.BACKLOG,
            EventKind.RANGE_DELETE,
            EventKind.NEIGHBOUR);
  }

  @Test
  void faultsAloneNeedNoCalmCluster() {
    assertThat(EventKind.chosen(List.of(EventKind.CUT_LINK))).containsExactly(EventKind.CUT_LINK);
    assertThat(EventKind.chosen(List.of(EventKind.CUT_LINK, EventKind.NEIGHBOUR)))
        .containsExactly(EventKind.CALM, EventKind.NEIGHBOUR, EventKind.CUT_LINK);
  }
}
