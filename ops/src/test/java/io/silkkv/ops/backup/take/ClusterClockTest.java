package io.silkkv.ops.backup.take;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void oneWrongClockAmongThreeIsOutvoted(int days) {
    Duration error = Duration.ofDays(days);
    var here = new ClusterClock(NOW.plus(error), List.of(error.negated(), error.negated()));
    var atANode = new ClusterClock(NOW, List.of(error, Duration.ZERO));

    assertThat(List.of(here.earliest(), here.latest(), atANode.earliest(), atANode.latest()))
        .containsOnly(NOW);
    assertThat(here.warning().orElseThrow()).contains("the cluster's shows " + NOW);
    assertThat(atANode.warning()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void twoClocksBoundTheTime(int days) {
    Duration error = Duration.ofDays(days);
    var time = new ClusterClock(NOW.plus(error), List.of(error.negated()));

    assertThat(NOW).isBetween(time.earliest(), time.latest());
    assertThat(time.warning()).isPresent();
  }

  @Test
  void withoutAnswersThisMachineDecides() {
    var time = new ClusterClock(NOW, List.of());

    assertThat(List.of(time.earliest(), time.latest())).containsOnly(NOW);
  }
}
