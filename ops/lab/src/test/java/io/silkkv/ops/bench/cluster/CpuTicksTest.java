package io.silkkv.ops.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.report.Metric;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CpuTicksTest {
  @Test
  void waitsForIoAreIdleAndGuestsCountOnce() {
    assertThat(
            CpuTicks.parse("cpu  101 1 21 51 11 1 1 21 70 0")
                .since(CpuTicks.parse("cpu  1 1 1 1 1 1 1 1 0 0")))
        .isEqualTo(Map.of(Metric.CPU_IDLE_PERCENT, 30.0, Metric.CPU_STOLEN_PERCENT, 10.0));
  }
}
