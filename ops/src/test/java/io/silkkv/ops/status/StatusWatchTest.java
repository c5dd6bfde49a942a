package io.silkkv.ops.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.admin.AdminClient.StatusOrFailure;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.IoClassStatus;
import io.silkkv.v1.IoStatus;
import io.silkkv.v1.IoTraffic;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.RequestClassStatus;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusWatchTest {
  private static final NodeInfo N1 =
      new NodeInfo("n1", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
  private static final long SECOND = 1_000_000_000;

  private final StatusWatch watch = new StatusWatch();

  private static NodeStatus status(long uptime, long clientRead, long deepWritten, long waits) {
    IoStatus.Builder io =
        IoStatus.newBuilder()
            .setPolicy("silk")
            .setDeviceRate(200_000_000)
            .setTrustedRate(180_000_000)
            .setClientRate(50_000_000)
            .setInternalRate(120_000_000)
            .setFlushFloor(10_000_000)
            .setL0Floor(20_000_000)
            .setDeepPaused(true)
            .setPauses(3)
            .addTraffic(IoTraffic.newBuilder().setName("CLIENT_READ").setReadBytes(clientRead))
            .addTraffic(IoTraffic.newBuilder().setName("DEEP").setWrittenBytes(deepWritten))
            .addClasses(
                IoClassStatus.newBuilder()
                    .setName("DEEP")
                    .setWaits(waits)
                    .setWaitedMicros(waits * 2_500)
                    .setWaiting(1));
    return NodeStatus.newBuilder()
        .setUptimeMillis(uptime)
        .setIo(io)
        .addRequests(
            RequestClassStatus.newBuilder()
                .setName("DISK_READ")
                .setServed(waits * 10)
                .setWaits(waits)
                .setWaitedMicros(waits * 300)
                .setLongestWaitMicros(7_000)
                .setRunning(2))
        .build();
  }

  private String look(NodeStatus status, long nanos) {
    return watch.sample(Map.of(N1, new StatusOrFailure(status, "")), nanos);
  }

  @Test
  void ratesAreWhatHappenedSinceTheSampleBefore() {
    assertThat(look(status(1_000, 0, 0, 0), 0)).doesNotContain("CLASS");
    String second = look(status(3_000, 100_000_000, 20_000_000, 40), 2 * SECOND);
    assertThat(second)
        .contains("T 200MB/s (trusted with 180MB/s)  C 50MB/s  I 120MB/s")
        .contains("floors: flush 10MB/s, L0 20MB/s  deep PAUSED")
        .containsPattern("client read +50MB/s +0B/s +- +- +- +█")
        .containsPattern("deep +0B/s +10MB/s +1 +20 +2\\.5ms +▂")
        .containsPattern("disk read +200 +2 +0 +20 +0\\.3ms +7\\.0ms +0")
        .contains("  flush ")
        .doesNotContain("scrub");
  }

  @Test
  void aNodeThatStartedAgainCountsFromZero() {
    look(status(5_000, 100, 100, 1), 0);
    assertThat(look(status(10, 0, 0, 0), SECOND)).doesNotContain("CLASS");
    assertThat(look(status(1_010, 0, 0, 0), 2 * SECOND)).contains("CLASS");
  }

  @Test
  void aNodeThatDoesNotAnswerIsShownWithTheReason() {
    assertThat(watch.sample(Map.of(N1, new StatusOrFailure(null, "connection refused")), 0))
        .contains("n1  127.0.0.1:1  connection refused");
  }

  @Test
  void iopsAreShownWhereTheyAreKnown() {
    NodeStatus.Builder node = status(1_000, 0, 0, 0).toBuilder();
    assertThat(look(node.build(), 0)).doesNotContain("IOPS");
    node.getIoBuilder().setDeviceIops(3_000).setClientIops(1_000).setInternalIops(1_850);
    assertThat(look(node.build(), SECOND)).contains("IOPS: T 3000  C 1000  I 1850");
  }
}
