package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.propose.WriteRate.Limit;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.queue.Caller.WritePriority;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A batcher under write rates, in virtual time. Its log takes 10 ms for an entry. */
class ThrottleTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long RATE = 200_000;
  private static final int SECONDS = 20;

  private record Event(long nanos, long number, Runnable task) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<Long, WriteRate> rates = new HashMap<>(Map.of(1L, compaction(RATE)));
  private WriteRate groupRate = WriteRate.UNLIMITED;
  private long now;
  private long numbers;

  private final ProposalBatcher batcher =
      new ProposalBatcher(
          7,
          ProposalOptions.DEFAULT,
          new ProposalBatcher.Limits() {
            @Override
            public ProposalException refusal(long shardId) {
              return null;
            }

            @Override
            public WriteRate ofShard(long shardId, Command command, int bytes) {
              return rates.getOrDefault(shardId, WriteRate.UNLIMITED);
            }

            @Override
            public WriteRate ofGroup() {
              return groupRate;
            }
          },
          entry -> after(10 * MILLI, () -> BatcherFixture.complete(entry, 1)),
          () -> Instant.EPOCH,
          new ProposalThreads(
              Runnable::run, (micros, task) -> after(micros * 1_000L, task), () -> now, () -> 0));

  @ParameterizedTest
  @ValueSource(ints = {500, 4_000, 32_000})
  void underFourTimesTheRateEachShardTakesItsRateAndWritesWaitBriefly(int bytes) {
    rates.putAll(Map.of(2L, compaction(RATE), 3L, compaction(RATE / 2)));
    List<Writer> floods = new ArrayList<>();
    rates.forEach((id, rate) -> floods.add(new Writer(id, bytes).offer(4 * rate.bytesPerSecond())));

    run(SECONDS);

    for (Writer flood : floods) {
      assertThat(flood.goodput())
          .isCloseTo(rates.get(flood.shardId).bytesPerSecond(), withinPercentage(5));
      assertThat(flood.longestGap).isLessThan(SECOND);
      assertThat(flood.latencies.getMax()).isLessThan(250 * MILLI);
      assertThat(flood.refusalWaits.getMax()).as("refused at once").isZero();
      assertThat(flood.lastRefusal.reason()).isEqualTo(Reason.OVERLOADED);
      assertThat(flood.lastRefusal.maybeApplied()).isFalse();
      assertThat(flood.lastRefusal).hasMessageContaining("write rate of shard " + flood.shardId);
    }
  }

  @Test
  void aFloodHoldsUpNeitherOtherShardsNorAModestSender() {
    rates.put(2L, compaction(RATE));
    new Writer(1, 1_000).offer(4 * RATE);
    Writer modest = new Writer(1, 1_000).offer(RATE / 10);
    Writer cold = new Writer(2, 1_000).offer(RATE / 2);
    Writer unlimited = new Writer(3, 1_000).offer(5 * RATE);

    run(SECONDS);

    for (Writer writer : List.of(modest, cold, unlimited)) {
      assertThat(writer.lastRefusal).isNull();
      assertThat(writer.latencies.getAverage()).isLessThan(30.0 * MILLI);
    }
    assertThat(batcher.rateInForce(1)).isEqualTo(compaction(RATE));
    assertThat(batcher.rateInForce(2).isLimited()).isFalse();
  }

  @Test
  void valuesOfFiveSecondsPassAndSmallWritesGoOnBesideThem() {
    Writer large = new Writer(1, 1_000_000).offer(10 * RATE);
    Writer small = new Writer(1, 1_000).offer(RATE / 4);

    run(10 * SECONDS);

    assertThat(large.goodput() + small.goodput()).isCloseTo(RATE, withinPercentage(5));
    assertThat(small.lastRefusal).isNull();
    assertThat(small.latencies.getMax()).isLessThan(250 * MILLI);
  }

  @Test
  void aValueOfFiveSecondsStopsNoWritesOfATenthOfASecond() {
    var _ = batcher.propose(1, BatcherFixture.command("k", 1_000_000));
    Writer medium = new Writer(1, 20_000).offer(4 * RATE);

    run(SECONDS);

    assertThat(medium.longestGap).isLessThan(SECOND / 2);
    assertThat(medium.goodput() + 1_000_000 / SECONDS).isCloseTo(RATE, withinPercentage(5));
  }

  @Test
  void aFloodOfSmallWritesDoesNotStarveLargeOnes() {
    Writer large = new Writer(1, 400_000).offer(20 * RATE);
    Writer small = new Writer(1, 1_000).offer(4 * RATE);

    run(5 * SECONDS);

    assertThat(large.goodput()).isGreaterThan(RATE / 3);
    assertThat(small.goodput()).isGreaterThan(RATE / 3);
    assertThat(large.goodput() + small.goodput()).isCloseTo(RATE, withinPercentage(5));
  }

  @Test
  void urgentWritesDoNotWaitAtAnyRate() {
    rates.put(1L, compaction(100));
    groupRate = WriteRate.of(0, Limit.APPLY);
    new Writer(1, 1_000).offer(RATE);
    Writer renewals = new Writer(1, 100).as(WritePriority.URGENT).offer(50_000);

    run(SECONDS);

    assertThat(renewals.lastRefusal).isNull();
    assertThat(renewals.latencies.getMax()).isLessThan(40 * MILLI);
  }

  @Test
  void aFloodOfUrgentWritesIsPacedToo() {
    Writer flood = new Writer(1, 4_000).as(WritePriority.URGENT).offer(10 * RATE);

    run(SECONDS);

    assertThat(flood.goodput()).isCloseTo(256L << 10, withinPercentage(5));
  }

  @Test
  void backgroundWritesGetWhatIsLeft() {
    Writer background = new Writer(1, 1_000).as(WritePriority.BACKGROUND).offer(4 * RATE);
    Writer foreground = new Writer(1, 1_000).offer(RATE * 3 / 4);

    run(SECONDS);

    assertThat(foreground.lastRefusal).isNull();
    assertThat(background.goodput()).isCloseTo(RATE / 4, withinPercentage(20));
    assertThat(background.latencies.getMax()).isLessThan(450 * MILLI);
  }

  @Test
  void aWriteThatWouldMissItsDeadlineIsRefusedAndTheRateIsStillSpent() {
    Writer flood = new Writer(1, 1_000).offer(4 * RATE);
    flood.timeout = 60 * MILLI;

    run(SECONDS);

    assertThat(flood.latencies.getMax()).isLessThan(flood.timeout + 5 * MILLI);
    assertThat(flood.goodput()).isCloseTo(RATE, withinPercentage(5));
  }

  @Test
  void shardsShareTheRateOfTheirGroup() {
    groupRate = WriteRate.of(RATE, Limit.APPLY);
    Writer one = new Writer(1, 1_000).offer(2 * RATE);
    Writer other = new Writer(2, 1_000).offer(2 * RATE);

    run(SECONDS);

    assertThat(one.goodput() + other.goodput()).isCloseTo(RATE, withinPercentage(5));
    assertThat(one.latencies.getMax()).isLessThan(450 * MILLI);
  }

  @Test
  void followersThatApplyNothingDoNotStopTheLog() {
    groupRate = WriteRate.of(0, Limit.APPLY);
    Writer writer = new Writer(2, 10_000).offer(RATE);

    run(SECONDS);

    assertThat(writer.latencies.getCount()).isBetween(5L, 10L);
  }

  @Test
  void aCloseEndsAllThatWait() {
    var outcomes = new ArrayList<CompletableFuture<CommandResult>>();
    for (int i = 0; i < 70; i++) {
      outcomes.add(batcher.propose(1, BatcherFixture.command("k", 1_000)));
    }

    batcher.close();

    BatcherFixture.assertRefused(outcomes.get(69), Reason.CLOSED, "is closed on this node");
  }

  private static WriteRate compaction(long bytesPerSecond) {
    return WriteRate.of(bytesPerSecond, Limit.COMPACTION);
  }

  private void after(long nanos, Runnable task) {
    events.add(new Event(now + nanos, numbers++, task));
  }

  private void run(int seconds) {
    while (events.element().nanos <= seconds * SECOND) {
      Event next = events.remove();
      now = next.nanos;
      next.task.run();
    }
  }

  /** One sender, with an open loop and no retries. */
  private final class Writer {
    final long shardId;
    final Command command;
    final int bytes;
    final LongSummaryStatistics latencies = new LongSummaryStatistics();
    final LongSummaryStatistics refusalWaits = new LongSummaryStatistics();
    WritePriority priority = WritePriority.ORDINARY;
    long timeout = 5 * SECOND;
    ProposalException lastRefusal;
    long lastWritten;
    long longestGap;

    Writer(long shardId, int valueBytes) {
      this.shardId = shardId;
      this.command = BatcherFixture.command("k", valueBytes);
      this.bytes = EntryCodec.encode(command).length;
    }

    Writer as(WritePriority other) {
      priority = other;
      return this;
    }

    @CanIgnoreReturnValue
    Writer offer(long bytesPerSecond) {
      after(
          (long) (random.nextExponential() * bytes * SECOND / bytesPerSecond),
          () -> {
            send();
            offer(bytesPerSecond);
          });
      return this;
    }

    long goodput() {
      return latencies.getCount() * bytes * SECOND / now;
    }

    private void send() {
      long began = now;
      var _ =
          batcher
              .propose(
                  shardId,
                  command,
                  this,
                  new Caller(
                      null,
                      this,
                      priority,
                      priority != WritePriority.URGENT,
                      began,
                      began + timeout,
                      0))
              .whenComplete((result, failure) -> {
                if (failure instanceof ProposalException refusal) {
                  lastRefusal = refusal;
                  refusalWaits.accept(now - began);
                } else {
                  latencies.accept(now - began);
                  longestGap = Math.max(longestGap, now - lastWritten);
                  lastWritten = now;
                }
              });
    }
  }
}
