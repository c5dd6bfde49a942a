package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import io.silkkv.engine.options.IoPolicy;
import io.silkkv.engine.scheduler.BandwidthController.Moved;
import io.silkkv.engine.scheduler.BandwidthController.Needs;
import io.silkkv.engine.scheduler.BandwidthController.Sample;
import io.silkkv.engine.scheduler.BandwidthController.Verdicts;
import io.silkkv.engine.scheduler.CapacityEstimator.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BandwidthControllerTest {
  private static final long MB = 1_000_000;
  private static final long TICK = 10_000_000;
  private static final long T = 200 * MB;
  private static final SilkOptions OPTIONS =
      new SilkOptions(
          DeviceBudget.shared(T), 20 * MB, 10 * MB, 5 * MB, 10, 1, true, SilkOptions.Parts.ALL);

  private BandwidthController controller = new BandwidthController(OPTIONS, 2);
  private long time = Long.MAX_VALUE / 2;
  private long clientBytes;
  private long writtenBytes;
  private long ownRead;
  private long ownWritten;
  private Verdicts verdicts = Verdicts.UNKNOWN;
  private long replicationBytes;
  private double cores;
  private double flushNeed;
  private double l0Need;
  private boolean trimming;

  private static SilkOptions with(double replicationWeight, SilkOptions.Parts parts) {
    return new SilkOptions(
        DeviceBudget.shared(T), 20 * MB, 10 * MB, 5 * MB, 10, replicationWeight, true, parts);
  }

  /** Goes through some samples at a client rate in bytes per second. */
  private IoAllocation run(int samples, long clientRate) {
    IoAllocation now = sample();
    for (int i = 0; i < samples; i++) {
      time += TICK;
      clientBytes += clientRate / 100;
      now = sample();
    }
    return now;
  }

  private IoAllocation sample() {
    return controller.sample(
        new Sample(
            time,
            RequestShare.Totals.NONE,
            new Moved(clientBytes, writtenBytes),
            new Moved(ownRead, ownWritten),
            replicationBytes,
            cores,
            new Needs(flushNeed, l0Need, 0, trimming),
            verdicts));
  }

  @Test
  void aTrimHasItsReserveInAPeakWithoutSpareCpu() {
    cores = 0.1;
    IoAllocation before = run(20, 190 * MB);
    assertThat(before.l0Floor()).isEqualTo(5 * MB);

    trimming = true;
    IoAllocation during = run(1, 190 * MB);
    assertThat(during.l0Floor()).isEqualTo(25 * MB);
    assertThat(during.internal().total()).isEqualTo(during.flushFloor() + during.l0Floor());
  }

  @Test
  void internalWorkGetsWhatClientsLeave() {
    assertThat(run(20, 0).internal().total()).isEqualTo(195 * MB);
    IoAllocation busy = run(20, 100 * MB);
    assertThat(busy.clientRate()).isCloseTo(100 * MB, within(MB));
    assertThat(busy.internal().total()).isCloseTo(95 * MB, within(MB));
    assertThat(busy.deepPaused()).isFalse();
  }

  @Test
  void aPeakActsWithinOneSample() {
    run(20, 20 * MB);
    IoAllocation peak = run(1, 190 * MB);
    assertThat(peak.internal().total()).isEqualTo(20 * MB);
    assertThat(peak.deepPaused()).isTrue();
  }

  @Test
  void theEndOfAPeakActsWithinTheWindow() {
    run(50, 190 * MB);
    IoAllocation idlePeriod = run(CapacityEstimator.WINDOW, 0);
    assertThat(idlePeriod.internal().total()).isEqualTo(195 * MB);
    assertThat(idlePeriod.deepPaused()).isFalse();
  }

  @Test
  void aGapBetweenTwoBatchesIsNotTheEndOfAPeak() {
    for (int i = 0; i < 30; i++) {
      run(1, 360 * MB);
      assertThat(run(1, 0).deepPaused()).as("sample %d", i).isTrue();
    }
  }

  @Test
  void smallChangesAreNotSet() {
    long before = run(20, 100 * MB).internal().total();
    assertThat(run(20, 105 * MB).internal().total()).isEqualTo(before);
    assertThat(run(20, 120 * MB).internal().total()).isCloseTo(75 * MB, within(MB));
  }

  /** Starts anew with the options as an operator writes them. */
  private void set(String option) {
    IoPolicy.Silk policy = (IoPolicy.Silk) IoPolicy.parse("silk:" + option);
    controller = new BandwidthController(policy.settings().on(DeviceBudget.shared(T)), 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {8, 40})
  void floorIsWhatAPeakLeaves(long megabytes) {
    set("floor=" + megabytes + "MB/s");
    assertThat(run(20, 190 * MB).internal().total()).isEqualTo(megabytes * MB);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 50})
  void epsilonIsLeftFree(long megabytes) {
    set("epsilon=" + megabytes + "MB/s");
    assertThat(run(20, 0).internal().total()).isEqualTo(T - megabytes * MB);
  }

  @ParameterizedTest
  @CsvSource({"1MB/s, 20", "30MB/s, 0"})
  void thresholdDecidesWhichChangesAreSet(String threshold, long megabytesLess) {
    set("threshold=" + threshold);
    long before = run(20, 100 * MB).internal().total();
    assertThat(before - run(20, 120 * MB).internal().total())
        .isCloseTo(megabytesLess * MB, within(MB));
  }

  @Test
  void aLongerPeriodSeesAPeakLater() {
    set("period-millis=200");
    assertThat(run(5, 190 * MB).deepPaused()).isFalse();
    assertThat(run(15, 190 * MB).deepPaused()).isTrue();

    set("period-millis=20");
    assertThat(run(5, 190 * MB).deepPaused()).isTrue();
  }

  @Test
  void replicationCountsByItsWeight() {
    for (double weight : new double[] {0, 0.5, 1}) {
      controller = new BandwidthController(with(weight, SilkOptions.Parts.ALL), 2);
      IoAllocation now = sample();
      for (int i = 0; i < 20; i++) {
        replicationBytes += MB;
        now = run(1, 0);
      }
      assertThat(now.clientRate()).isCloseTo((long) (weight * 100 * MB), within(MB));
      assertThat(now.replicationRate()).isCloseTo((long) (weight * 100 * MB), within(MB));
    }
  }

  @Test
  void theFloorIsWhatFlushesAndLevelZeroNeed() {
    flushNeed = 15 * MB;
    l0Need = 45 * MB;
    IoAllocation busy = run(20, 180 * MB);
    assertThat(busy.flushFloor()).isEqualTo(15 * MB);
    assertThat(busy.l0Floor()).isEqualTo(45 * MB);
    assertThat(busy.internal().total()).isEqualTo(60 * MB);
    assertThat(busy.deepPaused()).isTrue();
    IoAllocation calm = run(20, 100 * MB);
    assertThat(calm.internal().total()).isCloseTo(95 * MB, within(MB));
    assertThat(calm.deepPaused()).isFalse();
  }

  @Test
  void floorsNeverTakeTheWholeVolume() {
    flushNeed = 1e18;
    l0Need = 1e18;
    IoAllocation now = run(20, 100 * MB);
    assertThat(now.flushFloor()).isEqualTo(90 * MB);
    assertThat(now.l0Floor()).isEqualTo(90 * MB);
    flushNeed = 30 * MB;
    now = run(1, 100 * MB);
    assertThat(now.flushFloor()).isEqualTo(30 * MB);
    assertThat(now.l0Floor()).isEqualTo(150 * MB);
  }

  @Test
  void floorsLeaveBandwidthForTheLogsButKeepHalfOfTheirPart() {
    flushNeed = 30 * MB;
    l0Need = 1e18;
    assertThat(floorsBesideLogs(40 * MB)).isCloseTo(140 * MB, within(MB));
    assertThat(floorsBesideLogs(190 * MB)).isCloseTo(90 * MB, within(MB));
  }

  private long floorsBesideLogs(long bytesPerSecond) {
    IoAllocation now = sample();
    for (int i = 0; i < 20; i++) {
      time += TICK;
      writtenBytes += bytesPerSecond / 100;
      now = sample();
    }
    return now.flushFloor() + now.l0Floor();
  }

  @Test
  void withLittleCpuLevelZeroKeepsOnlyWhatItNeeds() {
    assertThat(run(1, 0).l0Floor()).isEqualTo(10 * MB);
    cores = 0.1;
    assertThat(run(1, 0).l0Floor()).isEqualTo(5 * MB);
    l0Need = 40 * MB;
    assertThat(run(1, 0).l0Floor()).isEqualTo(40 * MB);
  }

  @Test
  void bandwidthAloneNeverPauses() {
    controller = new BandwidthController(with(1, SilkOptions.Parts.BANDWIDTH_ONLY), 2);
    flushNeed = 100 * MB;
    IoAllocation busy = run(20, 190 * MB);
    assertThat(busy.internal().total()).isEqualTo(20 * MB);
    assertThat(busy.deepPaused()).isFalse();
  }

  @Test
  void prioritiesAloneKeepTheRate() {
    controller = new BandwidthController(with(1, SilkOptions.Parts.PRIORITIES_ONLY), 2);
    IoAllocation busy = run(20, 190 * MB);
    assertThat(busy.internal().total()).isEqualTo(T);
    assertThat(busy.deepPaused()).isFalse();
  }

  /** A volume with a bandwidth for each direction, as the limits of a control group. */
  private void separate() {
    SilkOptions options =
        new SilkOptions(
            new DeviceBudget(T, T, 2 * T),
            20 * MB,
            10 * MB,
            20 * MB,
            10,
            1,
            true,
            SilkOptions.Parts.ALL);
    controller = new BandwidthController(options, 2);
  }

  @Test
  void eachDirectionHasItsOwnBound() {
    separate();
    IoAllocation.Rates calm = run(20, 0).internal();
    assertThat(calm).isEqualTo(new IoAllocation.Rates(380 * MB, 190 * MB, 190 * MB));
    // Clients that read take nothing from what may be written.
    IoAllocation.Rates busy = run(20, 150 * MB).internal();
    assertThat(busy.reads()).isCloseTo(40 * MB, within(MB));
    assertThat(busy.writes()).isEqualTo(190 * MB);
    assertThat(controller.current().deepPaused()).isFalse();
    assertThat(run(20, 190 * MB).deepPaused()).isTrue();
  }

  @Test
  void floorsLeaveTheLogsTheirPartOfTheWrites() {
    separate();
    flushNeed = 300 * MB;
    for (int i = 0; i < 20; i++) {
      writtenBytes += 60 * MB / 100;
      var _ = run(1, 0);
    }

    assertThat(controller.current().internal().writes()).isBetween(120 * MB, 130 * MB);
    assertThat(controller.current().flushFloor()).isBetween(110 * MB, 120 * MB);
  }

  @Test
  void aLogThatIsDelayedForAMomentLeavesTheFloorsLittleMore() {
    separate();
    flushNeed = 300 * MB;
    for (int i = 0; i < 300; i++) {
      writtenBytes += 80 * MB / 100;
      var _ = run(1, 0);
    }

    assertThat(run(CapacityEstimator.WINDOW, 0).flushFloor()).isLessThan(115 * MB);
  }

  @Test
  void flushesNeedNothingOfTheReads() {
    separate();
    flushNeed = 100 * MB;
    l0Need = 40 * MB;
    IoAllocation.Rates full = run(20, 195 * MB).internal();
    assertThat(full.reads()).isEqualTo(20 * MB);
    assertThat(full.writes()).isEqualTo(190 * MB);
  }

  @Test
  void whatWasMovedBeyondTheBoundIsPaidBack() {
    run(20, 0);
    // Full speed inside, and clients begin with 100 MB/s: 0.95 MB wait in the volume at the end.
    ownWritten += 195 * MB / 100;
    IoAllocation first = run(1, 100 * MB);
    assertThat(first.internal().total()).isCloseTo(76 * MB, within(MB));
    for (int i = 0; i < 20; i++) {
      ownWritten += controller.current().internal().total() / 100;
      run(1, 100 * MB);
    }
    assertThat(controller.current().internal().total()).isCloseTo(95 * MB, within(10 * MB));
  }

  /** Internal work moves what it may, but the volume carries no more than so much. */
  private IoAllocation runOn(long volume, int samples, long clientRate) {
    for (int i = 0; i < samples; i++) {
      long wanted = controller.current().internal().total();
      long own = Math.min(wanted, volume - clientRate);
      ownRead += own / 200;
      ownWritten += own / 200;
      if (i % CapacityEstimator.WINDOW == CapacityEstimator.WINDOW - 1) {
        Verdict verdict = wanted + clientRate > volume ? Verdict.CONGESTED : Verdict.CLEAR;
        verdicts = new Verdicts(verdict, verdict);
      }
      run(1, clientRate);
      verdicts = Verdicts.UNKNOWN;
    }
    return controller.current();
  }

  @Test
  void aBudgetThatIsTooHighIsCutToWhatTheVolumeCarries() {
    assertThat(runOn(T / 2, 21, 40 * MB).internal().total()).isBetween(35 * MB, 60 * MB);
    for (int i = 0; i < 100; i++) {
      IoAllocation now = runOn(T / 2, 100, 40 * MB);
      assertThat(now.trustedRate()).as("second %d", i).isBetween(T * 42 / 100, T * 60 / 100);
      assertThat(now.internal().total()).isBetween(35 * MB, 65 * MB);
    }
  }

  @Test
  void deeperWorkGoesOnWhileNobodyWantsAVolumeOfLowEstimatedCapacity() {
    controller =
        new BandwidthController(
            new SilkOptions(
                DeviceBudget.shared(T),
                60 * MB,
                10 * MB,
                5 * MB,
                10,
                1,
                true,
                SilkOptions.Parts.ALL),
            2);
    IoAllocation idle = runOn(T * 28 / 100, 52, 0);
    assertThat(idle.internal().total()).as("the floor").isEqualTo(60 * MB);
    assertThat(idle.deepPaused()).isFalse();
    assertThat(run(1, 20 * MB).deepPaused()).isTrue();
  }

  @Test
  void congestionIsRare() {
    runOn(T / 2, 100, 40 * MB);
    int before = controller.collisions();
    runOn(T / 2, 6_000, 40 * MB);
    assertThat(controller.collisions() - before).as("in a minute").isLessThan(12);
  }

  @Test
  void aBudgetThatIsTooLowRisesWhileItIsUsedUp() {
    runOn(3 * T, 12_000, 150 * MB);
    assertThat(controller.current().trustedRate()).isGreaterThan(T * 3 / 2);
    controller = new BandwidthController(with(1, SilkOptions.Parts.ALL), 2);
    runOn(3 * T, 12_000, 20 * MB);
    assertThat(controller.current().internal().total()).isGreaterThan(T * 3 / 2);
  }

  @Test
  void whatClientsAndFloorsNeedIsBelievedAtOnce() {
    flushNeed = 120 * MB;
    l0Need = 100 * MB;
    IoAllocation now = runOn(10 * T, 100, 300 * MB);
    assertThat(now.flushFloor()).isEqualTo(120 * MB);
    assertThat(now.l0Floor()).isEqualTo(100 * MB);
  }

  @Test
  void estimateRecoversWhenAllIsWell() {
    verdicts = new Verdicts(Verdict.CONGESTED, Verdict.CONGESTED);
    run(1, 10 * MB);
    assertThat(controller.current().trustedRate()).as("too little for a volume").isEqualTo(T);
    run(20, 60 * MB);
    assertThat(controller.current().trustedRate()).isBetween(T / 4, T / 2);
    verdicts = Verdicts.UNKNOWN;
    assertThat(run(30_000, 10 * MB).trustedRate()).isEqualTo(T);
  }

  @Test
  void aVolumeThatHasShownNoMoreKeepsItsBound() {
    controller =
        new BandwidthController(
            new SilkOptions(
                DeviceBudget.shared(T),
                20 * MB,
                10 * MB,
                5 * MB,
                10,
                1,
                false,
                SilkOptions.Parts.ALL),
            2);
    assertThat(runOn(3 * T, 12_000, 20 * MB).trustedRate()).isEqualTo(T);
    assertThat(runOn(T / 2, 1_000, 20 * MB).trustedRate()).isEqualTo(T);
  }

  @Test
  void twoSamplesAtTheSameTimeChangeNothing() {
    IoAllocation before = run(20, 50 * MB);
    clientBytes += Long.MAX_VALUE / 4;
    assertThat(sample()).isEqualTo(before);
  }
}
