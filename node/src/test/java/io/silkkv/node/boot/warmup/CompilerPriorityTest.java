package io.silkkv.node.boot.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompilerPriorityTest {
  private static final long PERIOD = CompilerPriority.PERIOD.toNanos();

  private final FakeCompilers compilers = new FakeCompilers();
  private long now;
  private long idle;
  private final CompilerPriority priority = new CompilerPriority(compilers, () -> idle, () -> now);

  /**
   * @param left the CPUs that calls leave
   * @return in how many of the periods the compilers yielded
   */
  private int run(int periods, double left, boolean work) {
    int yielded = 0;
    compilers.work = work;
    for (int period = 0; period < periods; period++) {
      double used = work ? Math.min(1, compilers.yielding ? left : left + 0.3) : 0;
      yielded += compilers.yielding ? 1 : 0;
      now += PERIOD;
      compilers.cpu += (long) (used * PERIOD);
      idle += (long) (Math.max(0, left - used) * PERIOD);
      priority.step();
    }
    return yielded;
  }

  @Test
  void theyYieldThroughACalmLoadAndItsShortPeaks() {
    for (int round = 0; round < 20; round++) {
      assertThat(run(9, 0.5, true) + run(2, 0, true)).isEqualTo(11);
    }
  }

  @Test
  void underSaturationTheyGetTheirShareUntilThereIsRoomAgain() {
    assertThat(run(300, 0.02, true)).isLessThan(6);
    assertThat(compilers.yielding).isFalse();

    assertThat(run(10, 1.5, true)).isPositive();
    assertThat(compilers.yielding).isTrue();
  }

  @Test
  void thoseWithoutWorkDoNotStarve() {
    assertThat(run(100, 0, false)).isEqualTo(100);
  }

  @Test
  void idleCpusThatTheNodeCannotUseCostThemLittle() {
    int yielded = 0;
    for (int period = 0; period < 300; period++) {
      idle += 8 * PERIOD;
      yielded += run(1, 0, true);
    }
    assertThat(yielded).isBetween(1, 60);
  }

  private static final class FakeCompilers implements Compilers {
    boolean work;
    boolean yielding;
    long cpu;

    @Override
    public boolean haveWork() {
      return work;
    }

    @Override
    public long cpuNanos() {
      return cpu;
    }

    @Override
    public void setYielding(boolean next) {
      yielding = next;
    }
  }
}
