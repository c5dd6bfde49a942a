package io.silkkv.ops.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvClient;
import io.silkkv.ops.chaos.check.Finding;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalStateTest {
  @Test
  void aClusterThatDoesNotComeBackIsNoSuccess() {
    try (KvClient nobody =
        KvClient.builder()
            .endpoints(List.of("127.0.0.1:1"))
            .deadline(Duration.ofMillis(50))
            .build()) {
      Judged judged = new FinalState().lastScan(nobody, System::nanoTime);
      assertThat(judged.findings())
          .singleElement()
          .extracting(Finding::check)
          .isEqualTo("availability");
    }
  }
}
