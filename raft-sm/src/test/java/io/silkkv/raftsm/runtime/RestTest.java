package io.silkkv.raftsm.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestTest {
  private static final Duration BRISK = Duration.ofMillis(100);

  private final World world = new World(1, _ -> {});
  private final Rest rest = new Rest();
  private int runs;

  @BeforeEach
  void comeToRest() {
    Host host = new Host(world, "a", 1);
    rest.repeat(
        host.timer("ticks"),
        new PeriodicTask("counting", () -> runs++),
        () -> rest.isResting() ? Duration.ofHours(1) : BRISK);
    for (int i = 0; i < 10; i++) {
      rest.review(true);
    }
    assertThat(runsInASecond()).isZero();
  }

  private int runsInASecond() {
    runs = 0;
    world.run(Duration.ofSeconds(1));
    return runs;
  }

  @Test
  void workSetsTheTimersBackAtOnce() {
    rest.end();
    assertThat(runsInASecond()).isBetween(8, 10);
  }

  @Test
  void troubleSetsThemBackToo() {
    rest.review(false);
    assertThat(runsInASecond()).isBetween(8, 10);
  }

  @Test
  void workBetweenCalmReviewsAllowsNoRest() {
    for (int i = 0; i < 20; i++) {
      rest.end();
      rest.review(true);
      assertThat(rest.isResting()).isFalse();
    }
  }
}
