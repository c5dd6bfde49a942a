package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Readings that the pulse brings. The peer cannot be asked in any other way. */
class WallClocksTest {
  private final World world = new World(1, _ -> {});
  private final Host host = new Host(world, "a", 1);
  private final WallClocks walls = new WallClocks("a", this::channel, host);
  private int asked;
  private long beatAt;

  private Channel channel(String peerId) {
    asked++;
    throw new IllegalArgumentException(peerId);
  }

  @BeforeEach
  void beat() {
    walls.follow(Set.of("b"));
    beatAt = host.nanoTime().getAsLong();
  }

  @Test
  void aReadingCoversItsRoundTripAndSparesAQuestionForASecond() {
    world.run(Duration.ofMillis(30));
    walls.clockRead("b", 5_000, beatAt);
    assertThat(walls.of("b")).isEqualTo(new WallClocks.Bounds(5_000, 5_030));

    walls.follow(Set.of("b"));
    assertThat(asked).isOne();
    world.run(Duration.ofSeconds(1));
    walls.follow(Set.of("b"));
    assertThat(asked).isEqualTo(2);
  }

  @Test
  void anEchoThatHasWaitedThroughASuspendIsVoid() {
    host.suspend(Duration.ofSeconds(60));
    world.run(Duration.ofMillis(60_100));

    walls.clockRead("b", 5_000, beatAt);

    assertThat(walls.of("b")).isNull();
  }
}
