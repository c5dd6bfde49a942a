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
  void tellOneConnectionTheRoutes() {
    polls.answer("informed", 0, () -> {});
  }

  private void poll(String connection, Duration lag) {
    polls.answer(connection, lag.toNanos(), () -> answers++);
  }

  @Test
  void aPollWithoutNewsIsAnsweredLateButWithinTheClientsSecond() {
    poll("informed", Duration.ZERO);

    world.run(Duration.ofMillis(600));
    assertThat(answers).isZero();
    world.run(Duration.ofMillis(300));
    assertThat(answers).isOne();
  }

  @Test
  void eachConnectionGetsNewsAtOnce() {
    poll("new", Duration.ZERO);
    leader = "n2";
    poll("new", Duration.ZERO);
    poll("informed", Duration.ZERO);

    assertThat(answers).isEqualTo(3);
  }

  @Test
  void aNewLeaderEndsTheWaitAndIsNewsOnlyOnce() {
    poll("informed", Duration.ZERO);
    leader = "n2";

    world.run(Duration.ofMillis(150));
    assertThat(answers).isOne();
    poll("informed", Duration.ZERO);
    assertThat(answers).isOne();
  }

  @Test
  void theTimeInTheSocketCounts() {
    poll("informed", MapPolls.DELAY);

    assertThat(answers).isOne();
  }

  @Test
  void pollsBeyondTheLimitDoNotWait() {
    for (int i = 0; i <= MapPolls.MOST_HELD; i++) {
      poll("informed", Duration.ZERO);
    }

    assertThat(answers).isOne();
  }
}
