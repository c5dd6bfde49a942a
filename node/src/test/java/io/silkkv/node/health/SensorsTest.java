package io.silkkv.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.IopsFigures;
import io.silkkv.node.runtime.ReadTimes;
import io.silkkv.node.storage.DiskFigures;
import org.junit.jupiter.api.Test;

class SensorsTest {
  private static final long MILLI = 1_000_000;

  private final SyncTimes syncs = new SyncTimes();
  private long bytes;
  private IopsFigures iops = IopsFigures.NONE;
  private long used;
  private long idle;
  private double limit;
  private boolean overloaded;
  private final Sensors sensors =
      new Sensors(
          new Sensors.Disk(
              syncs,
              () -> DiskFigures.UNKNOWN,
              length -> ReadTimes.Figures.NONE,
              () -> bytes,
              () -> 100_000_000,
              () -> iops),
          new Sensors.Cpu(() -> used, () -> idle, () -> limit),
          4,
          () -> overloaded,
          () -> 0);

  private Sample second() {
    return sensors.sample(1_000 * MILLI, true);
  }

  @Test
  void manyQuickSyncsDoNotHideALongOne() {
    for (int i = 0; i < 100; i++) {
      syncs.add(MILLI);
    }
    syncs.add(300 * MILLI);
    assertThat(second().logSync()).isEqualTo(225);
    assertThat(second().logSync()).isEqualTo(Sample.NONE);
  }

  @Test
  void loadIsAShareOfWhatTheNodeHas() {
    assertThat(second().load()).isEqualTo(new Sample.Load(false, false, false, false, 0, 4));
    bytes += 30_000_000;
    used += 1_100 * MILLI;
    idle += 300 * MILLI;
    assertThat(second().load()).isEqualTo(new Sample.Load(true, true, true, false, 1.1, 4));
    bytes += 20_000_000;
    used += 900 * MILLI;
    idle += 500 * MILLI;
    assertThat(second().load()).isEqualTo(new Sample.Load(false, false, false, false, 0.9, 4));
  }

  @Test
  void aQuotaThatIsSetLaterIsReadOnceTheNodeHasWork() {
    assertThat(sensors.sample(MILLI, false).load().allowedCpus()).isEqualTo(4);
    limit = 0.15;
    assertThat(sensors.sample(MILLI, false).load().allowedCpus()).isEqualTo(4);
    used += 150 * MILLI;
    overloaded = true;
    assertThat(second().load()).isEqualTo(new Sample.Load(false, false, false, true, 0.15, 0.15));
  }

  @Test
  void manySmallRequestsLoadADiskToo() {
    iops = new IopsFigures(3_000, 1_000, 0, 0, 0, 0);
    assertThat(second().load().disk()).isFalse();
    iops = new IopsFigures(3_000, 2_500, 0, 0, 0, 0);
    assertThat(second().load().disk()).isTrue();
  }
}
