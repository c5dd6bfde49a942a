package io.silkkv.ops.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class StagesTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Test
  void onlyAStageThatLastsIsRepeated() {
    try (Stages stages = Stages.start(lines::add, Duration.ofDays(1))) {
      stages.begin("starting");
      stages.tick();
      stages.tick();
      stages.begin("filling");
      stages.tick();
      stages.end("faults begin");
      stages.tick();
    }

    assertThat(lines).containsExactly("starting", "still starting", "filling", "faults begin");
  }

  @Test
  void itSpeaksWhileTheRunIsBlocked() {
    try (Stages stages = Stages.start(lines::add, Duration.ofMillis(1))) {
      stages.begin("starting");

      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> lines.contains("still starting"));
    }
  }
}
