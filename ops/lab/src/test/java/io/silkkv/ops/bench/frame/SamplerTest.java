package io.silkkv.ops.bench.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SamplerTest {
  @Test
  void totalsBecomeGainsAndSilentCountersAreLeftOut() {
    List<Map<String, Integer>> totals =
        List.of(
            Map.of("log", 10, "scrub", 5),
            Map.of("log", 30, "scrub", 5, "deep", 1),
            Map.of("log", 20, "deep", 6),
            Map.of());

    // A member that was killed takes its count along: that is no traffic.
    assertThat(Sampler.gains(totals))
        .isEqualTo(Map.of("log", List.of(20.0, 0.0, 0.0), "deep", List.of(0.0, 5.0, 0.0)));
  }

  @Test
  void aLookThatFailsFailsTheRound() {
    try (Sampler<String> sampler =
        new Sampler<>(1, () -> Files.readString(Path.of("/no/such/file")))) {
      assertThatThrownBy(() -> sampler.end(1))
          .isInstanceOf(OpsException.class)
          .hasMessageContaining("/no/such/file");
    }
  }
}
