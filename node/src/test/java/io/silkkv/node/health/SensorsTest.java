package io.silkkv.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.storage.DiskFigures;
import org.junit.jupiter.api.Test;

class SensorsTest {
  private static final long MILLI = 1_000_000;

  private final SyncTimes syncs = new SyncTimes();
  private long bytes;
  private long used;
  private long idle;
  private final Sensors sensors =
      new Sensors(
          new Sensors.Disk(syncs, () -> DiskFigures.UNKNOWN, () -> bytes, () -> 100_000_000),
          new Sensors.Cpu(() -> used, () -> idle),
          4);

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
    assertThat(second().load()).isEqualTo(Sample.Load.LIGHT);
    bytes += 30_000_000;
    used += 1_100 * MILLI;
    idle += 300 * MILLI;
    assertThat(second().load()).isEqualTo(new Sample.Load(true, true, true));
    bytes += 20_000_000;
    used += 900 * MILLI;
    idle += 500 * MILLI;
    assertThat(second().load()).isEqualTo(Sample.Load.LIGHT);
  }
}
