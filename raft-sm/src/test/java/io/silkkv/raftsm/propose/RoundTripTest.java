package io.silkkv.raftsm.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.options.ProposalOptions;
import java.time.Instant;
import java.util.Comparator;
import java.util.LongSummaryStatistics;
import java.util.PriorityQueue;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A batcher before a log with a round trip, in virtual microseconds. */
class RoundTripTest {
  /** What an entry costs the nodes. They work on one at a time. */
  private static final int WORK = 200;

  private record Event(long at, Runnable action) {}

  private static final class Group implements ProposalSink {
    final Queue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::at));
    final LongSummaryStatistics latencies = new LongSummaryStatistics();
    final int roundTrip;
    final ProposalBatcher batcher;
    long now;
    long busyUntil;
    int inFlight;
    int mostInFlight;

    Group(int roundTrip) {
      this.roundTrip = roundTrip;
      var threads =
          new ProposalThreads(task -> after(1, task), this::after, () -> now * 1000, () -> 0);
      batcher =
          new ProposalBatcher(
              7, ProposalOptions.DEFAULT, shardId -> null, this, () -> Instant.EPOCH, threads);
    }

    void after(long micros, Runnable action) {
      events.add(new Event(now + micros, action));
    }

    @Override
    public long roundTripNanos() {
      return roundTrip * 1000L;
    }

    @Override
    public void append(Proposal proposal) {
      mostInFlight = Math.max(mostInFlight, ++inFlight);
      busyUntil = Math.max(busyUntil, now) + WORK;
      after(
          busyUntil - now + roundTrip,
          () -> {
            inFlight--;
            BatcherFixture.complete(proposal, 1);
          });
    }

    void put(int bytes, Runnable then) {
      long start = now;
      var _ =
          batcher
              .propose(7, BatcherFixture.command("k", bytes))
              .thenRun(() -> {
                latencies.accept(now - start);
                then.run();
              });
    }

    void putAgainAndAgain(int bytes, int pause) {
      put(bytes, () -> after(pause, () -> putAgainAndAgain(bytes, pause)));
    }

    void putEvery(int micros) {
      put(10, () -> {});
      after(micros, () -> putEvery(micros));
    }

    /** Returns the mean latency, as a multiple of a lone command's. */
    double run(int roundTrips) {
      while (now < (long) roundTrips * (roundTrip + WORK)) {
        Event next = events.remove();
        now = next.at();
        next.action().run();
      }
      return latencies.getAverage() / (roundTrip + WORK);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 10_000})
  void steadyCommandsDoNotWaitForTheEntryBeforeThem(int roundTrip) {
    Group group = new Group(roundTrip);
    group.putEvery(roundTrip / 50);

    assertThat(group.run(200)).as("one entry at a time gives 1.5").isLessThan(1.25);
    assertThat(group.mostInFlight).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 10_000})
  void callersThatReturnAtOnceTakeAboutOneRoundTrip(int roundTrip) {
    Group group = new Group(roundTrip);
    for (int caller = 0; caller < 256; caller++) {
      group.putAgainAndAgain(10, 20 + caller / 4);
    }

    assertThat(group.run(100)).isLessThan(1.2);
  }

  @Test
  void aFastNetworkKeepsOneLargeBatchInFlight() {
    Group group = new Group(WORK / 2);
    group.putEvery(10);
    group.run(100);

    assertThat(group.mostInFlight).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void largeCommandsOverlapUpToAMebibyte(int fitting) {
    Group group = new Group(10_000);
    for (int caller = 0; caller < 8; caller++) {
      group.putAgainAndAgain((1 << 20) / fitting, 20);
    }
    group.run(5);

    assertThat(group.mostInFlight).isEqualTo(fitting);
  }
}
