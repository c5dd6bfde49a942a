package io.silkkv.router.pace;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void pausesDoubleUpToTheLongestAndStayThere() {
    Backoff backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(1));

    assertThat(IntStream.of(1, 2, 3, 4, 64, Integer.MAX_VALUE).mapToObj(backoff::after))
        .extracting(Duration::toMillis)
        .containsExactly(200L, 400L, 800L, 1_000L, 1_000L, 1_000L);
  }
}
