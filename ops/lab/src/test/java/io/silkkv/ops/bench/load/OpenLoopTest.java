package io.silkkv.ops.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.ops.bench.load.data.KeyFormat;
import io.silkkv.ops.bench.load.data.LoadOp;
import io.silkkv.ops.bench.load.data.LoadValues;
import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.OperationSource;
import io.silkkv.ops.bench.load.data.Oracle;
import io.silkkv.ops.bench.load.statistics.LoadResult;
import io.silkkv.ops.bench.load.statistics.OpStatistics;
import io.silkkv.ops.bench.load.statistics.SecondStatistics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OpenLoopTest {
  private final VirtualTime time = new VirtualTime();
  private final Oracle oracle = new Oracle(KeyFormat.SCATTERED, new LoadValues(1, 1), 4);
  private final OpenLoop loop = new OpenLoop(time, time, LoadLimits.DEFAULT);

  @Test
  void aLoadThatIsOverEndsWithItsSecondAndMissesNothing() throws Exception {
    CountDownLatch heardTwice = new CountDownLatch(2);
    Pacer waitsInTheThirdSecond =
        nanos -> {
          if (nanos > 2_500_000_000L) {
            heardTwice.await();
          }
          time.awaitTime(nanos);
        };
    LoadProgress.Listener listener =
        new LoadProgress.Listener() {
          @Override
          public void progress(LoadProgress progress) {}

          @Override
          public boolean isOver(double elapsedSeconds) {
            if (elapsedSeconds > 2.35) {
              heardTwice.countDown();
            }
            return elapsedSeconds > 2.35;
          }
        };

    LoadResult result =
        new OpenLoop(time, waitsInTheThirdSecond, LoadLimits.DEFAULT)
            .run(
                ScheduleTest.constant(100, 10),
                n -> LoadOp.put(n, 20),
                Driver.blocking(new MapTarget(), 1),
                oracle,
                listener);

    assertThat(result.count()).isEqualTo(30);
    assertThat(result.failed()).isZero();
    assertThat(result.operations().get(0).offeredPerSecond()).isEqualTo(10);
  }

  @Test
  void aGeneratorThatFellBehindSkipsWhatIsOverdueAndGoesOnInTime() throws Exception {
    AtomicLong sent = new AtomicLong();
    Pacer standsStillOnce = nanos -> time.awaitTime(nanos + (sent.get() == 10 ? 1_000_000_000 : 0));
    LoadProgress.Listener listener =
        new LoadProgress.Listener() {
          @Override
          public void progress(LoadProgress progress) {}

          @Override
          public boolean skips(long nanosOverdue) {
            return nanosOverdue > 250_000_000;
          }

          @Override
          public void sent(OpKind kind, long due, long now) {
            sent.incrementAndGet();
          }
        };

    LoadResult result =
        new OpenLoop(time, standsStillOnce, LoadLimits.DEFAULT)
            .run(
                ScheduleTest.constant(3, 10),
                n -> LoadOp.put(n, 20),
                Driver.blocking(new MapTarget(), 1),
                oracle,
                listener);

    assertThat(result.failed()).isEqualTo(7);
    assertThat(sent).hasValue(23);
  }

  @Test
  void anOperationThatWaitsForASlotCountsFromItsTime() throws Exception {
    HeldTarget target = new HeldTarget();
    CompletableFuture<LoadResult> result = new CompletableFuture<>();
    Thread runner =
        new Thread(() -> {
          try {
            result.complete(
                loop.run(
                    ScheduleTest.constant(3, 1),
                    n -> LoadOp.put(n, 20),
                    Driver.async(target, 2),
                    oracle,
                    LoadProgress.Listener.none()));
          } catch (InterruptedException e) {
            result.completeExceptionally(e);
          }
        });
    runner.start();
    // The third is due at 2 s and finds both slots taken; 1.5 s later the first is answered.
    await().until(() -> target.held.size() == 2);
    await().until(() -> time.getAsLong() >= 2_051_000_000L);
    time.spend(1_500_000_000);
    target.held.remove().complete(null);
    await().until(() -> target.held.size() == 2);
    time.spend(500_000_000);
    target.held.remove().complete(null);
    target.held.remove().complete(null);
    OpStatistics puts = result.get().operations().get(0);
    runner.join();
    // Due at 0, 1 and 2 s, answered at 3.5, 4 and 4 s.
    assertThat(result.get().perSecond())
        .filteredOn(second -> second.count() > 0)
        .extracting(second -> Math.round(second.max() / 1e8))
        .containsExactly(35L, 30L, 20L);
    assertThat(puts.count()).isEqualTo(3);
    assertThat(result.get().perSecond())
        .filteredOn(second -> second.finished() > 0)
        .extracting(SecondStatistics::second)
        .containsExactly(3, 4);
  }

  @Test
  void whatIsStillInFlightAtTheEndCountsAsUnanswered() throws Exception {
    HeldTarget target = new HeldTarget();
    VirtualTime running = new VirtualTime();
    OpenLoop impatient =
        new OpenLoop(
            // Every look at the clock takes a while, so that the overrun ends by itself.
            () -> {
              running.spend(20_000_000);
              return running.getAsLong();
            },
            running,
            new LoadLimits(Duration.ofMinutes(1), 1, Duration.ofMillis(50)));
    LoadResult result =
        impatient.run(
            ScheduleTest.constant(1, 4),
            n -> LoadOp.put(n, 20),
            Driver.async(target, 3),
            oracle,
            LoadProgress.Listener.none());
    assertThat(result.operations()).singleElement().returns(4L, OpStatistics::unanswered);
    assertThat(result.invalidBecause()).containsExactly("no operation succeeded");
    // A late answer changes nothing and disturbs nobody.
    target.held.forEach(answer -> answer.complete(null));
  }

  @Test
  void manyThreadsLoseNoOperationAndAllKindsAreKeptApart() throws Exception {
    MapTarget target = new MapTarget();
    OperationSource mix = OperationSource.mix(3, 500, 0.5, 30);
    List<SecondStatistics> told = new ArrayList<>();
    LoadResult result =
        loop.run(
            ScheduleTest.constant(5, 10_000),
            mix,
            Driver.blocking(target, 6),
            oracle,
            progress -> told.addAll(progress.seconds()));
    assertThat(result.oracle().mismatches()).as("%s", result.oracle().firstMismatches()).isZero();
    assertThat(result.operations())
        .extracting(OpStatistics::op)
        .containsExactly(OpKind.PUT, OpKind.GET);
    assertThat(result.operations().stream().mapToLong(OpStatistics::count).sum()).isEqualTo(50_000);
    for (int second = 0; second < 5; second++) {
      int wanted = second;
      assertThat(
              result.perSecond().stream()
                  .filter(s -> s.second() == wanted)
                  .mapToLong(SecondStatistics::count)
                  .sum())
          .isEqualTo(10_000);
    }
    assertThat(told).hasSizeLessThanOrEqualTo(result.perSecond().size());
  }

  @Test
  void aLostWriteMakesTheRunInvalid() throws Exception {
    MapTarget forgetful =
        new MapTarget() {
          private final AtomicLong puts = new AtomicLong();

          @Override
          public void put(byte[] key, byte[] value) throws Exception {
            if (puts.incrementAndGet() % 100 != 0) {
              super.put(key, value);
            }
          }
        };
    LoadResult result =
        loop.run(
            ScheduleTest.constant(1, 4_000),
            number -> number % 2 == 0 ? LoadOp.put(number / 4, 50) : LoadOp.get(number / 4),
            Driver.blocking(forgetful, 1),
            oracle,
            LoadProgress.Listener.none());
    assertThat(result.oracle().mismatches()).isPositive();
    assertThat(result.valid()).isFalse();
    assertThat(result.invalidBecause()).first().asString().contains("must not");
  }

  @Test
  void anErrorOfTheGeneratorIsNotAnErrorOfTheSystem() {
    OperationSource broken =
        number -> {
          throw new IllegalArgumentException("no such workload");
        };
    assertThatThrownBy(() ->
            loop.run(
                ScheduleTest.constant(1, 10),
                broken,
                Driver.blocking(new MapTarget(), 2),
                oracle,
                LoadProgress.Listener.none()))
        .hasMessageContaining("load generator failed")
        .hasRootCauseMessage("no such workload");
  }
}
