package io.silkkv.ops.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CpuTimeTest {
  private static final long OWN = ProcessHandle.current().pid();

  @Test
  void processesAreAddedUp() throws Exception {
    CpuTime one = CpuTime.read(List.of(OWN));
    CpuTime two = CpuTime.read(List.of(OWN, OWN));
    assertThat(two.cpuSeconds()).isGreaterThanOrEqualTo(2 * one.cpuSeconds());
    assertThat(one.cpuSeconds()).isPositive();
    assertThat(two.since(one).cpuSeconds()).isEqualTo(two.cpuSeconds() - one.cpuSeconds());
  }

  @Test
  void whatAProcessThatIsGoneHasUsedIsUnknown() throws Exception {
    CpuTime gone = CpuTime.read(List.of(OWN, (long) Integer.MAX_VALUE));
    assertThat(gone.cpuSeconds()).isNaN();
  }
}
