package io.silkkv.node.observe.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.Interval;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Curves of five points, two seconds apart. */
class IntervalsTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final float NONE = Float.NaN;

  private static Interval.Builder ended(long millisAgo) {
    return Interval.newBuilder().setEndMillis(NOW - millisAgo).setMillis(2_000);
  }

  /** With ten writes a second that it has taken, and none that it has served. */
  private static List<Interval> forwarder(long... millisAgo) {
    return LongStream.of(millisAgo)
        .mapToObj(ago -> ended(ago).setReads(0).setWrites(10).setServedReads(0).build())
        .toList();
  }

  private static List<Float> writes(List<List<Interval>> nodes) {
    return Objects.requireNonNull(Intervals.curves(nodes, NOW, 2_000, 5).get("writes"))
        .getValuesList();
  }

  @Test
  void aTimeWithoutSamplesHasNoValue() {
    var nodes = List.of(forwarder(8_000, 2_000, 0), forwarder(8_000, 6_000, 0));

    assertThat(writes(nodes)).containsExactly(20f, 10f, NONE, 10f, 20f);
  }

  @Test
  void nothingIsSaidOfAnIntervalThatIsUnderWay() {
    var nodes = List.of(forwarder(4_100, 2_100, 100), forwarder(3_900, 1_900));

    assertThat(writes(nodes)).endsWith(20f, 20f, NONE);
  }

  @Test
  void aMillisecondBetweenTwoIntervalsIsNoGap() {
    assertThat(writes(List.of(forwarder(7_001, 4_999, 2_999, 999))))
        .containsExactly(10f, 10f, 10f, 10f, 10f);
  }

  @Test
  void besideANodeThatCountsWhatItServesAllDo() {
    List<Interval> older = List.of(ended(2_000).setReads(0).setWrites(10).setStopped(true).build());
    List<Interval> newer = forwarder(2_000, 0);

    assertThat(writes(List.of(older, newer))).endsWith(10f, 10f);
    assertThat(Intervals.calls(List.of(older.get(0), newer.get(0)))).isEqualTo(20);
  }
}
