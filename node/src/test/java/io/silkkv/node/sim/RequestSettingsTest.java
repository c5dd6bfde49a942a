package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.net.request.RequestStatistics;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of {@code requests.*}. */
class RequestSettingsTest extends SettingsFixture {
  private static final int KEYS = 32;
  private static final String LONG_VALUE = "v".repeat(64 << 10);

  @Test
  void withoutSeparationAReadFromMemoryWaitsBehindDiskReads() {
    assertThat(onAHangingDisk().memoryAnswers()).isTrue();
    assertThat(onAHangingDisk("requests.separation=false").memoryAnswers()).isFalse();
  }

  @Test
  void eachDiskReadWorkerMakesOneReadAtATime() {
    assertThat(onAHangingDisk("requests.disk-read-workers=1").readsUnderWay()).isOne();
    assertThat(onAHangingDisk("requests.disk-read-workers=3").readsUnderWay()).isEqualTo(3);
  }

  private record Hang(int readsUnderWay, boolean memoryAnswers) {}

  /** Gets many uncached keys, of which each has a block of its own, and then a recent one. */
  private Hang onAHangingDisk(String... settings) {
    startOne(settings);
    store(KEYS + 1, i -> "v".repeat(5 << 10));
    flush();
    // Loads the index and the filter, which all reads share.
    succeed(getOf(key(KEYS)));
    succeed(putOf("recent", "value"));
    CompletableFuture<Hang> seen = new CompletableFuture<>();
    leader.failWhen(call -> {
      if (isTableRead(call)) {
        world.runUntil(seen::isDone);
      }
      return false;
    });
    IntStream.range(0, KEYS).forEach(i -> sendTogether(1, only -> getOf(key(i))));
    List<StreamReply> recent = sendTogether(1, only -> getOf("recent"));
    world.after(
        Duration.ofMillis(500),
        () ->
            seen.complete(
                new Hang(statistics(RequestClass.DISK_READ).running(), !recent.isEmpty())));
    return await(seen);
  }

  @Test
  void writesAndValuesAreLongFromLongBytesOn() {
    assertThat(longRequestsOfAPutAndAGet()).containsExactly(0L, 0L);
    assertThat(longRequestsOfAPutAndAGet("requests.long-bytes=1KiB")).containsExactly(1L, 1L);
  }

  private List<Long> longRequestsOfAPutAndAGet(String... settings) {
    startOne(settings);
    succeed(putOf("key", "v".repeat(1 << 10)));
    succeed(getOf("key"));
    return List.of(group().lanes().large().entries(), statistics(RequestClass.LONG_READ).served());
  }

  @Test
  void longWritesBorrowDiskReadersOnlyBeyondTheirOwnWorkers() {
    IntFunction<StreamCall.Builder> puts = i -> putOf(key(i), LONG_VALUE);
    assertThat(borrowed(RequestClass.LONG_WRITE, puts)).isEqualTo(3);
    assertThat(borrowed(RequestClass.LONG_WRITE, puts, "requests.long-write-workers=3")).isOne();
  }

  @Test
  void longReadsBorrowDiskReadersOnlyBeyondTheirOwnWorkers() {
    IntFunction<StreamCall.Builder> gets = i -> getOf(key(0));
    assertThat(borrowed(RequestClass.LONG_READ, gets)).isEqualTo(3);
    assertThat(borrowed(RequestClass.LONG_READ, gets, "requests.long-read-workers=3")).isOne();
  }

  /** How many of four calls at once a worker of another class takes. */
  private long borrowed(
      RequestClass kind, IntFunction<StreamCall.Builder> calls, String... settings) {
    startOne(settings);
    store(1, i -> LONG_VALUE);
    assertThat(failuresOf(4, calls)).isEmpty();
    return statistics(kind).stolen();
  }

  @ParameterizedTest
  @ValueSource(strings = {"requests.queue-requests=2", "requests.queue-bytes=128KiB"})
  void aFullQueueRefusesRequests(String limit) {
    startOne();
    assertThat(failuresOf(24, i -> putOf(key(i), LONG_VALUE))).isEmpty();

    startOne(limit);
    assertThat(failuresOf(24, i -> putOf(key(i), LONG_VALUE))).containsOnly(Reason.OVERLOADED);
  }

  @Test
  void aScanYieldsAfterScanBytes() {
    assertThat(yieldsOfAScan()).isZero();
    assertThat(yieldsOfAScan("requests.scan-bytes=1000")).isEqualTo(9);
  }

  private long yieldsOfAScan(String... settings) {
    startOne(settings);
    store(100, i -> "v".repeat(100 - key(i).length()));
    StreamReply reply = succeed(StreamCall.newBuilder().setScan(ScanRequest.getDefaultInstance()));
    assertThat(reply.getScan().getEntriesCount()).isEqualTo(100);
    return statistics(RequestClass.DISK_READ).requeued();
  }

  private RequestStatistics statistics(RequestClass kind) {
    return up().core().data().requests().stream()
        .filter(each -> each.kind() == kind)
        .findAny()
        .orElseThrow();
  }
}
