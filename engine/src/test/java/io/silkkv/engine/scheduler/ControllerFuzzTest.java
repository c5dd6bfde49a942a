package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import io.silkkv.engine.scheduler.BandwidthController.Needs;
import io.silkkv.engine.scheduler.BandwidthController.Sample;
import io.silkkv.engine.scheduler.BandwidthController.Verdicts;
import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.engine.testkit.Seeded;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Whatever the counters say, rates stay within bounds, and a second later they are right again. */
class ControllerFuzzTest {
  private static final long MB = 1_000_000;
  private static final long TICK = 10_000_000;
  private static final long SECOND = 1_000_000_000;

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void ratesStayBoundedAndRecoverWithinASecond() {
    fuzz(false);
  }

  @Test
  void ratesStayBoundedToo() {
    fuzz(true);
  }

  private void fuzz(boolean learns) {
    RandomGenerator random = seeded.random();
    for (int run = 0; run < 200; run++) {
      SilkOptions options = options(random, learns);
      BandwidthController controller = new BandwidthController(options, 2);
      EngineDemand demand = new EngineDemand();
      long time = any(random);
      for (int i = 0; i < 300; i++) {
        time = random.nextInt(5) == 0 ? any(random) : time + TICK;
        EngineLoad load =
            new EngineLoad(
                any(random), any(random), any(random), anyDouble(random), any(random), false, 1);
        demand.sample(load, any(random), any(random), Math.abs(anyDouble(random)), time);
        check(options, demand, controller, anySample(random, time, demand));
      }
      if (!learns) {
        recovers(options, demand, controller, random);
      }
    }
  }

  private static SilkOptions options(RandomGenerator random, boolean learns) {
    long device = DeviceBudget.MIN_RATE + (random.nextLong() >>> (15 + random.nextInt(40)));
    SilkOptions base = SilkSettings.DEFAULTS.on(DeviceBudget.shared(device));
    return new SilkOptions(
        budget(device, random),
        1 + (long) (random.nextDouble() * (device - 1)),
        base.thresholdBytesPerSecond(),
        base.epsilonBytesPerSecond(),
        10,
        random.nextDouble() * 10,
        learns,
        List.of(SilkOptions.Parts.values()).get(random.nextInt(3)));
  }

  /** Reads and writes share it or have their own, in any shares that fit. */
  private static DeviceBudget budget(long total, RandomGenerator random) {
    long least = Math.max(DeviceBudget.MIN_RATE, total / 2 + 1);
    return least >= total || random.nextBoolean()
        ? DeviceBudget.shared(total)
        : new DeviceBudget(random.nextLong(least, total), random.nextLong(least, total), total);
  }

  private static Moved anyMoved(RandomGenerator random) {
    return new Moved(any(random), any(random));
  }

  private static Verdict anyVerdict(RandomGenerator random) {
    Verdict[] all = Verdict.values();
    return all[random.nextInt(all.length)];
  }

  private static Sample anySample(RandomGenerator random, long time, EngineDemand demand) {
    boolean wild = random.nextBoolean();
    return new Sample(
        time,
        RequestShare.Totals.NONE,
        anyMoved(random),
        anyMoved(random),
        any(random),
        anyDouble(random),
        wild
            ? new Needs(anyDouble(random), anyDouble(random), anyDouble(random), false)
            : new Needs(demand.flushNeed(), demand.l0Need(), demand.dueBytes(), false),
        new Verdicts(anyVerdict(random), anyVerdict(random)));
  }

  private static long any(RandomGenerator random) {
    return switch (random.nextInt(6)) {
      case 0 -> 0;
      case 1 -> Long.MAX_VALUE;
      case 2 -> Long.MIN_VALUE;
      case 3 -> -random.nextInt(1_000_000);
      default -> random.nextLong() >> random.nextInt(64);
    };
  }

  private static double anyDouble(RandomGenerator random) {
    return switch (random.nextInt(6)) {
      case 0 -> 0;
      case 1 -> Double.NaN;
      case 2 -> Double.POSITIVE_INFINITY;
      case 3 -> -1e300;
      case 4 -> 1e300;
      default -> random.nextDouble() * 1e9;
    };
  }

  private static void check(
      SilkOptions options, EngineDemand demand, BandwidthController controller, Sample sample) {
    assertThat(demand.flushNeed()).isBetween(0.0, 1e15);
    assertThat(demand.l0Need()).isBetween(0.0, 1e15);
    IoAllocation now = controller.sample(sample);
    // A volume that has shown to carry more gets a higher estimate, but not without bound.
    long trust = options.learns() ? 16 : 1;
    long device = options.deviceBytesPerSecond() * trust;
    assertThat(now.internal().total()).isBetween(1L, device);
    assertThat(now.internal().reads()).isBetween(1L, options.budget().readBytesPerSecond() * trust);
    assertThat(now.internal().writes())
        .isBetween(1L, options.budget().writeBytesPerSecond() * trust);
    assertThat(now.clientRate()).isBetween(0L, (long) (4.001 * device));
    assertThat(now.flushFloor()).isBetween(0L, device);
    assertThat(now.l0Floor()).isBetween(0L, device);
    assertThat(now.flushFloor() + now.l0Floor()).isLessThanOrEqualTo(device);
    assertThat(now.cores()).isBetween(0.0, 2.0);
  }

  /** One second of a light load after whatever was before. */
  private static void recovers(
      SilkOptions options,
      EngineDemand demand,
      BandwidthController controller,
      RandomGenerator random) {
    long time = random.nextLong() >> 2;
    long read = any(random) / 4;
    long written = any(random) / 4;

    long perTick = options.deviceBytesPerSecond() / 4 / 100;
    for (long end = time + SECOND; time < end; time += TICK) {
      read += perTick / 2;
      written += perTick / 2;

      demand.sample(new EngineLoad(0, 0, 64 * MB, 0, 0, false, 1), 0, 0, 4, time);
      Needs needs = new Needs(demand.flushNeed(), demand.l0Need(), demand.dueBytes(), false);
      controller.sample(
          new Sample(
              time,
              RequestShare.Totals.NONE,
              new Moved(read, written),
              Moved.NOTHING,
              0,
              1.3,
              needs,
              Verdicts.UNKNOWN));
    }
    IoAllocation calm = controller.current();
    assertThat((double) calm.clientRate())
        .isCloseTo(options.deviceBytesPerSecond() / 4.0, within(400.0));
    if (options.parts() != SilkOptions.Parts.PRIORITIES_ONLY) {
      double left = options.deviceBytesPerSecond() * 0.75 - options.epsilonBytesPerSecond();
      double wanted = Math.max(left, (double) options.floorBytesPerSecond());
      assertThat((double) calm.internal().total())
          .isCloseTo(wanted, within(options.thresholdBytesPerSecond() + 400.0));
    }
    if (options.parts() == SilkOptions.Parts.ALL) {
      assertThat(calm.cores()).isCloseTo(1.3, within(0.01));
    }
  }
}
