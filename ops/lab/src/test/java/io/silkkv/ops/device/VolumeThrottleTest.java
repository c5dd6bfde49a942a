package io.silkkv.ops.device;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeThrottleTest {
  private static final long MILLI = 1_000_000;
  private static final VolumeLimits LIMITS = new VolumeLimits(MILLI, 1_000, 10_000_000);

  /** After a minute without requests. */
  private static final long NOW = 60_000 * MILLI;

  private final VolumeLink link = new VolumeLink(ByteBuffer.allocateDirect(VolumeLink.BYTES));
  private final VolumeThrottle throttle = new VolumeThrottle(link, 0);

  @BeforeEach
  void limit() {
    link.limit(LIMITS);
  }

  private long lastOf(int requests, int bytes) {
    return IntStream.range(0, requests)
            .mapToLong(i -> throttle.admit(bytes, NOW) - NOW)
            .max()
            .orElseThrow()
        / MILLI;
  }

  @Test
  void aShortBurstTakesOneLatencyAndALongOneMeetsTheIops() {
    assertThat(lastOf(100, 512)).isEqualTo(1);
    assertThat(lastOf(1_000, 512)).isEqualTo(1_001);
  }

  @Test
  void largeRequestsMeetTheBandwidthUntilItIsLifted() {
    assertThat(lastOf(110, 100_000)).isEqualTo(1_001);
    link.limit(VolumeLimits.NONE);
    assertThat(throttle.admit(100_000, NOW)).isEqualTo(NOW);
  }

  @Test
  void theVolumeAndTheNetworkWaitForEachOthersBytes(@TempDir Path dir) throws IOException {
    VolumeLink ofNetwork = VolumeLink.map(dir.resolve("link"));
    VolumeThrottle volume = new VolumeThrottle(VolumeLink.map(dir.resolve("link")), 0);
    ofNetwork.limit(LIMITS);

    assertThat(ofNetwork.waitNanos(3_000_000, NOW)).isEqualTo(200 * MILLI);
    assertThat(volume.admit(100_000, NOW) - NOW).isEqualTo(211 * MILLI);
    assertThat(ofNetwork.waitNanos(100_000, NOW)).isEqualTo(220 * MILLI);
  }
}
