package io.silkkv.node.observe.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.IoStatistics;
import io.silkkv.engine.api.IopsStatistics;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.observe.sample.NodeSample;
import io.silkkv.node.observe.sample.Samples;
import io.silkkv.node.platform.disk.ReadTimes;
import io.silkkv.node.platform.latency.ProcessPauses;
import io.silkkv.node.platform.latency.SyncTimes;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthSamplerTest {
  private static final long MILLI = 1_000_000;

  private final SyncTimes syncs = new SyncTimes();
  private long bytes;
  private IopsStatistics iops = IopsStatistics.NONE;
  private long used;
  private long idle;
  private final HealthSampler sensors =
      new HealthSampler(
          new ProcessPauses(() -> 0, 0), length -> ReadTimes.Statistics.NONE, () -> 0, List::of, 4);
  private NodeSample last = sample(0);

  private NodeSample sample(long nanos) {
    var io = new IoStatistics("", 100_000_000, 0, 0, 0, 0, 0, 0, 0, false, 0, 0, List.of());
    var traffic = new NodeSample.Traffic(IoClass.LOG, 0, bytes);
    var cpu = new NodeSample.Cpu(used, idle, 4);
    return Samples.of(nanos, false, cpu, Samples.disk(syncs, io, iops, traffic));
  }

  private HealthSample second() {
    NodeSample before = last;
    last = sample(before.nanos() + 1_000 * MILLI);
    return sensors.between(before, last);
  }

  @Test
  void manyQuickSyncsDoNotHideALongOne() {
    for (int i = 0; i < 100; i++) {
      syncs.add(MILLI);
    }
    syncs.add(300 * MILLI);
    assertThat(second().logSync()).isEqualTo(225);
    assertThat(second().logSync()).isEqualTo(HealthSample.NONE);
  }

  @Test
  void loadIsAShareOfWhatTheNodeHas() {
    idle += 4_000 * MILLI;
    assertThat(second().load()).isEqualTo(new HealthSample.Load(false, false, false, false, 0, 4));
    bytes += 30_000_000;
    used += 1_100 * MILLI;
    idle += 300 * MILLI;
    assertThat(second().load()).isEqualTo(new HealthSample.Load(true, true, true, false, 1.1, 4));
    bytes += 20_000_000;
    used += 900 * MILLI;
    idle += 500 * MILLI;
    assertThat(second().load())
        .isEqualTo(new HealthSample.Load(false, false, false, false, 0.9, 4));
  }

  @Test
  void manySmallRequestsLoadADiskToo() {
    iops = new IopsStatistics(3_000, 1_000, 0, 0, 0, 0);
    assertThat(second().load().disk()).isFalse();
    iops = new IopsStatistics(3_000, 2_500, 0, 0, 0, 0);
    assertThat(second().load().disk()).isTrue();
  }
}
