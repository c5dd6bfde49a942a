package io.silkkv.ops.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyRecorderTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  @Test
  void aSecondOfAnOpenLoopIsFinalWhenAllThatWasDueInItIsCounted() {
    LatencyRecorder recorder = LatencyRecorder.open(ScheduleTest.constant(3, 2), SECOND);
    recorder.answered(OpKind.GET, 0, 5 * MILLI);
    assertThat(recorder.closeSeconds(3 * SECOND)).isEmpty();
    recorder.answered(OpKind.PUT, SECOND, SECOND + 7 * MILLI);
    recorder.answered(OpKind.PUT, SECOND + 500 * MILLI, 2 * SECOND + 100 * MILLI);
    assertThat(recorder.closeSeconds(2 * SECOND))
        .singleElement()
        .returns(1, SecondStatistics::second)
        .returns(2L, SecondStatistics::count)
        .returns(1L, SecondStatistics::finished);
    recorder.failed(OpKind.GET, 500 * MILLI, 600 * MILLI);
    assertThat(recorder.closeSeconds(3 * SECOND)).isEmpty();
    recorder.answered(OpKind.GET, 2 * SECOND, 2 * SECOND + 300 * MILLI);
    assertThat(recorder.closeSeconds(3 * SECOND))
        .singleElement()
        .returns(0, SecondStatistics::second)
        .returns(2L, SecondStatistics::count)
        .returns(1L, SecondStatistics::errors)
        .satisfies(second -> assertThat(second.max()).isBetween(1_798 * MILLI, 1_812 * MILLI));
    recorder.unanswered(OpKind.GET, 2 * SECOND + 500 * MILLI, 4 * SECOND);
    List<SecondStatistics> all = recorder.finish(4 * SECOND);
    assertThat(all).extracting(SecondStatistics::second).containsExactly(0, 1, 2, 2);
    assertThat(all.get(2).op()).isEqualTo(OpKind.PUT);
    assertThat(all.get(2).finished()).isEqualTo(1);
    OpStatistics gets = recorder.statistics(3, 4).get(1);
    assertThat(gets.op()).isEqualTo(OpKind.GET);
    assertThat(gets.unanswered()).isEqualTo(1);
    assertThat(gets.count()).isEqualTo(4);
    assertThat(gets.offeredPerSecond()).isEqualTo(4 / 3.0);
    assertThat(gets.opsPerSecond()).isEqualTo(0.5);
  }

  @Test
  void aSystemThatFailsFastIsNotAFastSystem() {
    LatencyRecorder recorder = LatencyRecorder.open(ScheduleTest.constant(4, 100), SECOND);
    for (int i = 0; i < 400; i++) {
      long due = i * 10L * MILLI;
      boolean down = i >= 100 && i < 300;
      if (down) {
        recorder.failed(OpKind.PUT, due, due + MILLI);
      } else {
        recorder.answered(OpKind.PUT, due, due + MILLI);
      }
    }
    recorder.failed(OpKind.GET, 3 * SECOND, 3 * SECOND);
    List<SecondStatistics> seconds = recorder.finish(5 * SECOND);
    OpStatistics puts = recorder.statistics(4, 4).get(0);
    assertThat(puts.count()).isEqualTo(400);
    assertThat(puts.errors()).isEqualTo(200);
    assertThat(puts.p50()).isLessThan(30 * MILLI);
    assertThat(puts.p99()).isBetween(1_950 * MILLI, 2_000 * MILLI);
    assertThat(seconds.get(1).p50()).isBetween(1_450 * MILLI, 1_550 * MILLI);
    // Until the end nobody succeeded.
    OpStatistics gets = recorder.statistics(4, 4).get(1);
    assertThat(gets.max()).isBetween(1_998 * MILLI, 2_002 * MILLI);
  }

  @Test
  void nothingIsLostWhileSecondsAreClosed() throws Exception {
    int threads = 4;
    long perThread = 50_000;
    LatencyRecorder recorder = LatencyRecorder.closed(60);
    List<Thread> writers = new ArrayList<>();
    for (int t = 0; t < threads; t++) {
      Thread writer =
          new Thread(() -> {
            for (int i = 0; i < perThread; i++) {
              // 50 seconds pass, many times faster than the closer samples.
              long end = (long) i * 50 * SECOND / perThread;
              recorder.answered(OpKind.PUT, end - 1, end);
            }
          });
      writer.start();
      writers.add(writer);
    }
    long now = 0;
    while (writers.stream().anyMatch(Thread::isAlive)) {
      now = Math.min(50 * SECOND, now + SECOND / 10);
      recorder.closeSeconds(now);
    }
    List<SecondStatistics> all = recorder.finish(50 * SECOND);
    assertThat(all.stream().mapToLong(SecondStatistics::count).sum())
        .isEqualTo(threads * perThread);
    assertThat(all.stream().mapToLong(SecondStatistics::finished).sum())
        .isEqualTo(threads * perThread);
    assertThat(recorder.statistics(50, 50).get(0).count()).isEqualTo(threads * perThread);
  }
}
