package io.silkkv.ops.bench.frame;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.OpsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SamplerTest {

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
