package io.silkkv.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MapPollsTest {
  private final World world = new World(1, line -> {});
  private String leader = "n1";
  private final MapPolls polls =
      new MapPolls(() -> leader, new ControlLoop(new Host(world, "n1", 1)));
  private int answers;

  @BeforeEach
  void letTheFirstLeaderBeOldNews() {
    poll(Duration.ZERO);
    world.run(Duration.ofSeconds(3));
    answers = 0;
  }

  private void poll(Duration lag) {
    polls.answer(() -> answers++, lag.toNanos());
  }

  @Test
  void aPollWithoutNewsIsAnsweredLateButWithinTheClientsSecond() {
    poll(Duration.ZERO);

    world.run(Duration.ofMillis(500));
    assertThat(answers).isZero();
    world.run(Duration.ofMillis(300));
    assertThat(answers).isOne();
  }

  @Test
  void aNewLeaderEndsAllDelays() {
    poll(Duration.ZERO);
    leader = "n2";

    world.run(Duration.ofMillis(150));
    poll(Duration.ZERO);

    assertThat(answers).isEqualTo(2);
  }

  @Test
  void aPollThatWasSlowToBeReadIsNotDelayedFurther() {
    poll(Duration.ofMillis(300));

    assertThat(answers).isOne();
  }
}
