package io.silkkv.raftsm.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.read.FollowerReads.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** In virtual time. */
class FollowerReadsTest {
  private static final Duration LIMIT = Duration.ofMillis(500);
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Close to the overflow on purpose: only differences of nano times mean anything. */
  private long now = Long.MAX_VALUE - Duration.ofMillis(300).toNanos();

  private long applied = 10;

  /** Questions that the leader has not answered, in order. */
  private final Deque<CompletableFuture<Long>> questions = new ArrayDeque<>();

  private final FollowerReads reads = new FollowerReads(() -> applied, LIMIT, () -> now);

  private CompletableFuture<Long> ask() {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    questions.add(answer);
    return answer;
  }

  private CompletableFuture<Outcome> confirm() {
    return reads.confirm(this::ask);
  }

  private CompletableFuture<Outcome> fresh(Duration maxAge) {
    return reads.freshWithin(maxAge, this::ask);
  }

  private void answer(long index) {
    questions.remove().complete(index);
  }

  private void lose() {
    questions.remove().completeExceptionally(new IllegalStateException("partitioned"));
  }

  private void apply(long index) {
    applied = index;
    reads.applied(index);
  }

  private void pass(long millis) {
    now += Duration.ofMillis(millis).toNanos();
  }

  @Test
  void aReplicaThatIsCutOffRefusesOnceItsStateIsOlderThanAllowed() {
    CompletableFuture<Outcome> first = fresh(SECOND);
    answer(10);
    assertThat(first).isCompletedWithValue(Outcome.CONFIRMED);
    for (int i = 0; i < 10; i++) {
      pass(100);
      assertThat(fresh(SECOND)).isCompletedWithValue(Outcome.CONFIRMED);
      if (!questions.isEmpty()) {
        lose();
      }
    }
    pass(1);
    CompletableFuture<Outcome> tooLate = fresh(SECOND);
    assertThat(tooLate).isNotDone();
    lose();
    assertThat(tooLate).isCompletedWithValue(Outcome.NOT_CONFIRMED);
    // Also when nothing comes back at all.
    CompletableFuture<Outcome> unanswered = fresh(SECOND);
    pass(LIMIT.toMillis());
    reads.tick();
    assertThat(unanswered).isCompletedWithValue(Outcome.NOT_CONFIRMED);
    assertThat(reads.ageNanos()).isEqualTo(Duration.ofMillis(1501).toNanos());
  }

  @Test
  void theAgeCountsFromTheQuestionHoweverLateTheAnswerComes() {
    CompletableFuture<Outcome> slow = fresh(Duration.ofMillis(300));
    pass(200);
    answer(10);
    assertThat(slow).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(reads.ageNanos()).isEqualTo(Duration.ofMillis(200).toNanos());
    assertThat(fresh(Duration.ofMillis(199))).isNotDone();
  }

  @Test
  void anAnswerThatComesAfterTheAgeIsOverRefusesTheRead() {
    CompletableFuture<Outcome> slow = fresh(Duration.ofMillis(300));
    CompletableFuture<Outcome> patient = fresh(Duration.ofMillis(400));
    pass(301);
    answer(10);
    assertThat(slow).isCompletedWithValue(Outcome.TOO_OLD);
    assertThat(patient).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(reads.statistics()).isEqualTo(new FollowerReadStatistics(1, 2, 1));
  }

  @Test
  void aPauseAfterTheCheckMakesTheStateOlder() {
    CompletableFuture<Outcome> read = fresh(SECOND);
    answer(10);
    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
    pass(10_000);
    assertThat(reads.ageNanos()).isEqualTo(Duration.ofSeconds(10).toNanos());
  }

  @Test
  void anIndexThatIsNotAppliedProvesNothing() {
    CompletableFuture<Outcome> linearizable = confirm();
    CompletableFuture<Outcome> stale = fresh(SECOND);
    answer(12);
    apply(11);
    assertThat(linearizable).isNotDone();
    assertThat(reads.ageNanos()).isEqualTo(Long.MAX_VALUE);
    pass(30);
    apply(12);
    assertThat(linearizable).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(stale).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(reads.ageNanos()).isEqualTo(Duration.ofMillis(30).toNanos());
  }

  @Test
  void aLinearizableReadNeverUsesAQuestionThatWasAskedBeforeIt() {
    CompletableFuture<Outcome> early = confirm();
    CompletableFuture<Outcome> late = confirm();
    CompletableFuture<Outcome> later = confirm();
    assertThat(questions).hasSize(1);
    answer(10);
    assertThat(early).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(late).isNotDone();
    assertThat(questions).as("both share the next one").hasSize(1);
    answer(10);
    assertThat(late).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(later).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(questions).isEmpty();
    assertThat(reads.statistics()).isEqualTo(new FollowerReadStatistics(2, 3, 0));
  }

  @Test
  void aReadWithAnAgeUsesAQuestionThatIsYoungEnough() {
    CompletableFuture<Outcome> first = confirm();
    pass(100);
    CompletableFuture<Outcome> joins = fresh(Duration.ofMillis(150));
    CompletableFuture<Outcome> waits = fresh(Duration.ofMillis(99));
    answer(10);
    assertThat(first).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(joins).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(waits).isNotDone();
  }

  @Test
  void aFreshStateCostsNoQuestionAndIsRenewedAtHalfOfItsAge() {
    CompletableFuture<Outcome> first = fresh(SECOND);
    answer(10);
    assertThat(first).isCompletedWithValue(Outcome.CONFIRMED);
    pass(500);
    assertThat(fresh(SECOND)).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(questions).isEmpty();
    pass(1);
    assertThat(fresh(SECOND)).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(fresh(SECOND)).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(questions).hasSize(1);
    pass(20);
    answer(10);
    assertThat(reads.ageNanos()).isEqualTo(Duration.ofMillis(20).toNanos());
  }

  @Test
  void readsThatWaitForTheLogTooLongAreRefusedAndTheLateLogStillCounts() {
    CompletableFuture<Outcome> read = confirm();
    answer(50);
    pass(LIMIT.toMillis() - 1);
    reads.tick();
    assertThat(read).isNotDone();
    pass(1);
    reads.tick();
    assertThat(read).isCompletedWithValue(Outcome.BEHIND);
    apply(50);
    assertThat(reads.ageNanos()).isEqualTo(LIMIT.toNanos());
  }

  @Test
  void aCheckpointThatMovesTheLogIsNoticedByTheTick() {
    CompletableFuture<Outcome> read = confirm();
    answer(50);
    applied = 60;
    reads.tick();
    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
  }

  @Test
  void moreReadsThanMayWaitAreRefused() {
    CompletableFuture<Outcome> asking = confirm();
    for (int i = 1; i < FollowerReads.MAX_WAITING; i++) {
      assertThat(confirm().isDone()).isFalse();
    }
    assertThat(confirm()).isCompletedWithValue(Outcome.OVERLOADED);
    answer(10);
    assertThat(asking).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(confirm()).isNotDone();
  }

  /** A read of the simulation: what must be applied when it is allowed. */
  private record Read(long startedAt, long maxAge, CompletableFuture<Outcome> outcome) {}

  /**
   * A leader whose writes are acknowledged at once, a replica that lags, a network that loses and
   * holds up questions and answers, pauses of the replica: no read may miss a write that was
   * acknowledged before it began, or longer than its age before it ended.
   */
  @Test
  void noScheduleShowsAStateThatIsOlderThanAllowed() {
    for (long seed = 1; seed <= 200; seed++) {
      simulate(seed);
    }
  }

  private void simulate(long seed) {
    Simulation simulation = new Simulation(seed);
    for (int step = 0; step < 2_000; step++) {
      simulation.step();
      simulation.check("seed " + seed + ", step " + step);
    }
    assertThat(simulation.allowed).as("reads that were allowed with seed %s", seed).isPositive();
  }

  private static final class Simulation {
    private final Random random;
    private long clock;
    private long appliedHere;
    private final List<Long> acknowledgedAt = new ArrayList<>();
    private final List<CompletableFuture<Long>> travelling = new ArrayList<>();
    private final List<Answer> answered = new ArrayList<>();
    private final List<Read> open = new ArrayList<>();
    private final FollowerReads replica = new FollowerReads(() -> appliedHere, LIMIT, () -> clock);
    private int allowed;

    /** An answer on its way back. */
    private record Answer(CompletableFuture<Long> question, long index) {}

    Simulation(long seed) {
      random = new Random(seed);
      clock = random.nextLong();
    }

    void step() {
      clock += random.nextInt(50) == 0 ? 1_500_000_000L : random.nextInt(2_000_000);
      switch (random.nextInt(8)) {
        case 0, 1 -> acknowledgedAt.add(clock);
        case 2 -> apply();
        case 3 -> {
          if (!travelling.isEmpty()) {
            CompletableFuture<Long> question = travelling.remove(random.nextInt(travelling.size()));
            answered.add(new Answer(question, acknowledgedAt.size()));
          }
        }
        case 4 -> arrive();
        case 5 -> replica.tick();
        default -> read();
      }
    }

    private void apply() {
      int missing = (int) (acknowledgedAt.size() - appliedHere);
      if (missing > 0) {
        appliedHere += 1 + random.nextInt(missing);
        replica.applied(appliedHere);
      }
    }

    private void arrive() {
      if (answered.isEmpty()) {
        return;
      }
      Answer answer = answered.remove(random.nextInt(answered.size()));
      if (random.nextInt(5) == 0) {
        answer.question.completeExceptionally(new IllegalStateException("lost"));
      } else {
        answer.question.complete(answer.index);
      }
    }

    private void read() {
      if (random.nextBoolean()) {
        open.add(new Read(clock, -1, replica.confirm(this::ask)));
      } else {
        long maxAge = 1L + random.nextInt(20_000_000);
        open.add(new Read(clock, maxAge, replica.freshWithin(Duration.ofNanos(maxAge), this::ask)));
      }
    }

    private CompletableFuture<Long> ask() {
      CompletableFuture<Long> question = new CompletableFuture<>();
      travelling.add(question);
      return question;
    }

    void check(String where) {
      for (Read read : List.copyOf(open)) {
        if (!read.outcome.isDone()) {
          continue;
        }
        open.remove(read);
        if (read.outcome.join() == Outcome.CONFIRMED) {
          allowed++;
          long until = read.maxAge < 0 ? read.startedAt : clock - read.maxAge;
          long mustShow = acknowledgedAt.stream().filter(at -> at - until < 0).count();
          assertThat(appliedHere).as("%s, %s", where, read).isGreaterThanOrEqualTo(mustShow);
        }
      }
    }
  }

  @Test
  void aReplicaThatStopsApplyingDoesNotKeepUpUntilItHasCaughtUp() {
    pass(1000);
    assertThat(reads.keepsUp(SECOND, this::ask)).isTrue();
    answer(10);
    pass(999);
    assertThat(reads.keepsUp(SECOND, this::ask)).isTrue();
    assertThat(questions).isEmpty();

    pass(1);
    assertThat(reads.keepsUp(SECOND, this::ask)).isTrue();
    answer(11);
    pass(1000);
    assertThat(reads.keepsUp(SECOND, this::ask)).isTrue();

    // A read's newer round replaces the first one, and must not hide its age.
    assertThat(confirm()).isNotDone();
    answer(12);
    pass(1);
    reads.tick();
    assertThat(reads.keepsUp(SECOND, this::ask)).isFalse();

    apply(12);
    assertThat(reads.keepsUp(SECOND, this::ask)).isTrue();
  }
}
