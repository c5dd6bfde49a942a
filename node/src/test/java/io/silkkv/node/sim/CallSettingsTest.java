package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The effects of {@code limits.*}, {@code views.*} and {@code watch.*}. */
class CallSettingsTest extends SettingsFixture {
  @ParameterizedTest
  @CsvSource({
    "limits.key-bytes=8, 8, 1, KEY_TOO_LARGE",
    "limits.value-bytes=8, 1, 8, VALUE_TOO_LARGE",
    "limits.batch-bytes=24, 4, 4, BATCH_TOO_LARGE"
  })
  void aWriteMayReachItsLimitAndNotPassIt(
      String limit, int keyBytes, int valueBytes, Reason refusal) {
    StreamCall.Builder larger = putOf("k".repeat(keyBytes + 1), "v".repeat(valueBytes + 1));
    startOne();
    succeed(larger);

    startOne(limit);
    succeed(putOf("k".repeat(keyBytes), "v".repeat(valueBytes)));
    assertThat(call(larger).getError().getReason()).isEqualTo(refusal);
  }

  @Test
  void snapshotsBeyondViewsMaxAreRefused() {
    assertThat(failuresOfThreeSnapshots()).isEmpty();
    assertThat(failuresOfThreeSnapshots("views.max=2")).containsExactly(Reason.OVERLOADED);
  }

  private List<Reason> failuresOfThreeSnapshots(String... settings) {
    startOne(settings);
    store(2, i -> "value");
    return failuresOf(3, i -> StreamCall.newBuilder().setScan(firstPage()));
  }

  @Test
  void aSnapshotEndsWithItsLease() {
    Runnable pause = () -> world.run(Duration.ofSeconds(5));
    assertThat(nextPageAfter(pause).hasScan()).isTrue();
    assertThat(nextPageAfter(pause, "views.lease-millis=3s").getError().getReason())
        .isEqualTo(Reason.VIEW_EXPIRED);
  }

  @Test
  void aSnapshotEndsOnceTheHeldBytesAreWritten() {
    Runnable writes =
        () -> {
          store(10, i -> noise(1_000));
          world.run(Duration.ofSeconds(5));
        };
    assertThat(nextPageAfter(writes).hasScan()).isTrue();
    assertThat(nextPageAfter(writes, "views.held-bytes=4KiB").getError().getReason())
        .isEqualTo(Reason.VIEW_EXPIRED);
  }

  private StreamReply nextPageAfter(Runnable meanwhile, String... settings) {
    startOne(settings);
    store(2, i -> "value");
    // On a stream that stays open, because a snapshot ends with its connection.
    List<StreamReply> first = sendTogether(1, i -> StreamCall.newBuilder().setScan(firstPage()));
    timeUntil(() -> !first.isEmpty());
    ScanPage page = first.get(0).getScan();
    meanwhile.run();
    return call(
        StreamCall.newBuilder()
            .setScan(
                ScanRequest.newBuilder().setStart(page.getResumeKey()).setView(page.getView())));
  }

  private static ScanRequest.Builder firstPage() {
    return ScanRequest.newBuilder().setPin(true).setPageBytes(1);
  }

  @Test
  void watchesBeyondMaxWatchesAreRefused() {
    assertThat(failuresOfThreeWatches()).isEmpty();
    assertThat(failuresOfThreeWatches("watch.max-watches=2")).containsExactly(Reason.OVERLOADED);
  }

  private List<Reason> failuresOfThreeWatches(String... settings) {
    startOne(settings);
    return Stream.generate(() -> watch(newWatch()))
        .limit(3)
        .flatMap(List::stream)
        .filter(WatchUpdate::hasError)
        .map(update -> update.getError().getReason())
        .toList();
  }

  @Test
  void aWatchCannotResumeFromChangesOlderThanTheHistory() {
    Runnable time =
        () -> {
          for (int second = 0; second < 10; second++) {
            succeed(putOf("other", "value"));
            world.run(Duration.ofSeconds(1));
          }
        };
    assertThat(resumedAfter(time)).flatExtracting(WatchUpdate::getChangesList).hasSize(1);
    assertIsLost(resumedAfter(time, "watch.history-millis=2s"));
  }

  @Test
  void aWatchCannotResumeFromChangesBeyondTheSizeOfTheHistory() {
    Runnable writes =
        () -> {
          for (int i = 0; i < 32; i++) {
            succeed(putOf("other", noise(60_000)));
          }
          world.run(Duration.ofSeconds(3));
        };
    assertThat(resumedAfter(writes)).flatExtracting(WatchUpdate::getChangesList).hasSize(1);
    assertIsLost(resumedAfter(writes, "watch.history-bytes=1MiB"));
    assertThat(up().server().history().diskBytes()).isBetween(1L, 1L << 20);
  }

  private static void assertIsLost(List<WatchUpdate> updates) {
    assertThat(updates).last().returns(Reason.HISTORY_LOST, last -> last.getError().getReason());
  }

  /** What a watch gets that resumes from before the only change of its key. */
  private List<WatchUpdate> resumedAfter(Runnable meanwhile, String... settings) {
    startOne(settings);
    WatchCursor opened = watch(newWatch()).get(0).getOpened();
    succeed(putOf("watched", "value"));
    meanwhile.run();
    return watch(opened);
  }

  private static WatchCursor newWatch() {
    return WatchCursor.newBuilder().setKey(bytes("watched")).build();
  }

  /** The updates of its first seconds. The watch stays open. */
  private List<WatchUpdate> watch(WatchCursor cursor) {
    List<WatchUpdate> updates = new ArrayList<>();
    stream(
        WatchGrpc.getStreamMethod(),
        WatchRequest.newBuilder()
            .setOpen(cursor)
            .setCreditBytes(1 << 16)
            .setAddsCredit(true)
            .build(),
        response -> updates.addAll(response.getUpdatesList()));
    world.run(Duration.ofSeconds(3));
    return List.copyOf(updates);
  }
}
