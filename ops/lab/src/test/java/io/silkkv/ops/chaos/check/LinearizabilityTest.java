package io.silkkv.ops.chaos.check;

import static io.silkkv.ops.chaos.history.RegisterOperation.ABSENT;
import static io.silkkv.ops.chaos.history.RegisterOperation.OPEN;
import static io.silkkv.ops.chaos.history.RegisterOperation.compareAndSet;
import static io.silkkv.ops.chaos.history.RegisterOperation.read;
import static io.silkkv.ops.chaos.history.RegisterOperation.refused;
import static io.silkkv.ops.chaos.history.RegisterOperation.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import io.silkkv.ops.chaos.history.RegisterOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
  private static final long LIMIT = 2_000_000;
  private static final int RANDOM_HISTORIES = 20_000;

  private static Verdict check(RegisterOperation... history) {
    return Linearizability.check(List.of(history), LIMIT);
  }

  private static void holds(RegisterOperation... history) {
    assertThat(check(history)).isInstanceOf(Verdict.Holds.class);
  }

  private static void violated(RegisterOperation... history) {
    assertThat(check(history)).isInstanceOf(Verdict.Violated.class);
  }

  @Test
  void anEmptyHistoryHolds() {
    holds();
  }

  @Test
  void oneAfterTheOtherIsFine() {
    holds(write(0, 0, 10, 1), read(1, 20, 30, 1), write(0, 40, 50, ABSENT), read(1, 60, 70, 0));
  }

  @Test
  void aStaleReadIsFound() {
    violated(write(0, 0, 10, 1), write(0, 20, 30, 2), read(1, 40, 50, 1));
  }

  @Test
  void aLostWriteIsFound() {
    violated(write(0, 0, 10, 1), read(1, 20, 30, ABSENT));
  }

  @Test
  void aReadDuringAWriteMaySeeEither() {
    holds(write(0, 0, 100, 1), read(1, 10, 20, 0), read(1, 30, 40, 1));
    violated(write(0, 0, 100, 1), read(1, 10, 20, 1), read(1, 30, 40, 0));
  }

  @Test
  void twoReadersMustAgreeOnTheOrderOfConcurrentWrites() {
    holds(write(0, 0, 100, 1), write(1, 0, 100, 2), read(2, 110, 120, 1), read(3, 130, 140, 1));
    violated(write(0, 0, 100, 1), write(1, 0, 100, 2), read(2, 110, 120, 1), read(3, 130, 140, 2));
  }

  @Test
  void aConditionThatHeldNeedsItsState() {
    holds(write(0, 0, 10, 1), compareAndSet(1, 20, 30, 1, 2), read(0, 40, 50, 2));
    violated(write(0, 0, 10, 1), compareAndSet(1, 20, 30, 7, 2));
    violated(compareAndSet(0, 0, 10, ABSENT, 1), compareAndSet(1, 20, 30, ABSENT, 2));
    violated(compareAndSet(0, 0, 100, ABSENT, 1), compareAndSet(1, 0, 100, ABSENT, 2));
  }

  @Test
  void aConditionThatDidNotHoldNeedsAnotherState() {
    holds(write(0, 0, 10, 1), refused(1, 20, 30, ABSENT));
    violated(write(0, 0, 10, 1), refused(1, 20, 30, 1));
  }

  @Test
  void anUnknownWriteMayHappenLateOnceOrNever() {
    holds(write(0, 0, OPEN, 1), read(1, 1_000, 1_010, 0), read(1, 2_000, 2_010, 1));
    holds(write(0, 0, OPEN, 1), read(1, 1_000, 1_010, 0));
    violated(
        write(0, 0, OPEN, 1),
        read(1, 1_000, 1_010, 1),
        write(1, 1_020, 1_030, 2),
        read(1, 1_040, 1_050, 1));
    violated(read(1, 0, 10, 1), write(0, 20, OPEN, 1));
  }

  @Test
  void aValueOfARefusedWriteIsFound() {
    violated(write(0, 0, 10, 1), read(1, 20, 30, 99));
  }

  @Test
  void aViolationNamesTheReadAndThePossibleStates() {
    Verdict verdict = check(write(0, 0, 10, 1), write(0, 20, 30, 2), read(7, 40, 50, 1));
    assertThat(verdict).isEqualTo(new Verdict.Violated(read(7, 40, 50, 1), List.of(), List.of(2)));
    assertThat(((Verdict.Violated) verdict).lines().get(0)).contains("worker 7", "read 1", "[2]");
  }

  @Test
  void tooManyConfigurationsAreNoVerdict() {
    List<RegisterOperation> history = new ArrayList<>();
    for (int i = 1; i <= 30; i++) {
      history.add(write(i, i, 1_000 + i, i));
    }
    assertThat(Linearizability.check(history, 1_000)).isInstanceOf(Verdict.Undecided.class);
    for (int i = 0; i < 70; i++) {
      history.add(compareAndSet(i, 2_000, 3_000, 31, 32 + i));
    }
    assertThat(Linearizability.check(history.subList(30, 100), LIMIT))
        .isEqualTo(new Verdict.Undecided("more than 64 operations under way at one time"));
  }

  /** The oracle decides, over histories that a register made and histories of mere chance. */
  @Test
  void theVerdictIsThatOfTryingAllOrders() {
    long seed = Seeded.ofThisRun();
    System.out.println("LinearizabilityTest seed " + seed);
    Random random = new Random(seed);
    int good = 0;
    for (int i = 0; i < RANDOM_HISTORIES; i++) {
      List<RegisterOperation> history = randomHistory(random);
      boolean expected = BruteForce.linearizable(history);
      good += expected ? 1 : 0;
      assertThat(Linearizability.check(history, LIMIT))
          .as("seed %d, history %d: %s", seed, i, history)
          .isInstanceOf(expected ? Verdict.Holds.class : Verdict.Violated.class);
    }
    assertThat(good).isBetween(RANDOM_HISTORIES / 10, RANDOM_HISTORIES * 9 / 10);
  }

  private static List<RegisterOperation> randomHistory(Random random) {
    int length = 2 + random.nextInt(6);
    List<RegisterOperation> history = new ArrayList<>();
    for (int i = 0; i < length; i++) {
      long called = random.nextInt(20);
      long ended = random.nextInt(5) == 0 ? OPEN : called + 1 + random.nextInt(12);
      // Numbers of writes are unique, as the recorder makes them; 0 is a delete.
      int number = random.nextInt(5) == 0 ? ABSENT : i + 1;
      int guess = random.nextInt(length + 1);
      history.add(
          switch (random.nextInt(5)) {
            case 0, 1 -> read(i, called, ended, guess);
            case 2 -> write(i, called, ended, number);
            case 3 -> compareAndSet(i, called, ended, guess, number);
            default -> refused(i, called, ended, guess);
          });
    }
    return history;
  }

  @Test
  void aHundredThousandOperationsOfOneRegisterAreJudgedWithoutGivingUp() {
    Random random = new Random(11);
    List<RegisterOperation> history = simulate(random, 100_000, 12);
    assertThat(Linearizability.check(history, 50_000_000)).isInstanceOf(Verdict.Holds.class);
    // One answer of an older state, in the middle: found.
    int at = history.size() / 2;
    while (history.get(at).writes() || history.get(at).guard() != RegisterOperation.Guard.IS) {
      at++;
    }
    RegisterOperation right = history.get(at);
    history.set(at, read(right.worker(), right.called(), right.ended(), 1));
    assertThat(Linearizability.check(history, 50_000_000)).isInstanceOf(Verdict.Violated.class);
  }

  /** Workers on a true register: each operation takes effect somewhere in its time. */
  private static List<RegisterOperation> simulate(Random random, int length, int workers) {
    List<RegisterOperation> history = new ArrayList<>();
    long[] free = new long[workers];
    int state = ABSENT;
    long now = 0;
    for (int i = 1; i <= length; i++) {
      int worker = random.nextInt(workers);
      now = Math.max(now + 1 + random.nextInt(20), free[worker] + 1);
      long called = Math.max(free[worker] + 1, now - random.nextInt(60));
      long ended = now + random.nextInt(60);
      free[worker] = ended;
      int kind = random.nextInt(10);
      if (kind < 5) {
        history.add(read(worker, called, ended, state));
      } else if (kind < 8) {
        // One in fifty answers is lost, though the write happened.
        history.add(write(worker, called, random.nextInt(50) == 0 ? OPEN : ended, i + 1));
        state = i + 1;
      } else if (kind < 9) {
        history.add(compareAndSet(worker, called, ended, state, i + 1));
        state = i + 1;
      } else {
        history.add(write(worker, called, OPEN, length + i + 1));
      }
    }
    return history;
  }
}
