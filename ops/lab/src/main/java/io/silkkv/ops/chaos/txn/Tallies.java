package io.silkkv.ops.chaos.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The workload of changes that commute. Each change adds a bit of its own to two tallies that lie
 * far apart, adds 1 or -1 to a bounded stock, and raises a maximum to its number. So a get of one
 * tally tells exactly which changes came before it, and all gets must fit one serial order in which
 * the stock keeps its bounds. A round has its own keys, and as many changes as a tally has bits.
 * The callers carry changes and reads out. Thread-safe.
 */
final class Tallies {
  static final String NAME = "tallies";

  /** Of the stock, which begins at its lower bound of 0. */
  static final int MOST = 3;

  private static final int CHANGES = 60;

  private final Consumer<Finding> findings;

  @GuardedBy("this")
  private Round current = new Round(0);

  @GuardedBy("this")
  private long committed;

  /** The keys of a round. */
  record Keys(String left, String right, String stock, String newest) {
    List<String> all() {
      return List.of(left, right, stock, newest);
    }
  }

  /**
   * One change.
   *
   * @param delta of the stock
   * @param after the changes that were acknowledged when it began
   * @param never those that were refused by then
   */
  record Change(Round round, int number, int delta, long after, long never) {
    long bit() {
      return 1L << number;
    }

    Keys keys() {
      return round.keys;
    }
  }

  /** A read that must show the changes that were acknowledged when it began. */
  record Read(Round round, long after) {
    Keys keys() {
      return round.keys;
    }
  }

  /** Its sets of changes are bits. Guarded by the monitor of its workload. */
  static final class Round {
    private final int number;
    private final Keys keys;
    private final List<Change> changes = new ArrayList<>();

    /** The different tallies that were read. They contain each other, so they are few. */
    private final List<Long> seen = new ArrayList<>();

    private long acknowledged;
    private long refused;

    private Round(int number) {
      this.number = number;
      this.keys = new Keys(key(number, 0), key(number, 1), key(number, 2), key(number, 3));
    }

    private static String key(int round, int index) {
      return WorkloadKeys.key("tally", 4 * round + index);
    }

    private long sum(long set, LongUnaryOperator ofDelta) {
      return changes.stream()
          .filter(change -> (set & change.bit()) != 0)
          .mapToLong(change -> ofDelta.applyAsLong(change.delta))
          .sum();
    }
  }

  Tallies(Consumer<Finding> findings) {
    this.findings = findings;
  }

  /** The caller must end it. */
  synchronized Change begin(RandomGenerator random) {
    if (current.changes.size() == CHANGES) {
      current = new Round(current.number + 1);
    }
    int delta = random.nextInt(5) < 3 ? 1 : -1;
    Change change =
        new Change(current, current.changes.size(), delta, current.acknowledged, current.refused);
    current.changes.add(change);
    return change;
  }

  synchronized void end(Change change, WriteOutcome outcome) {
    Round round = change.round;
    if (outcome == WriteOutcome.COMMITTED) {
      round.acknowledged |= change.bit();
      committed++;
    } else if (outcome == WriteOutcome.REFUSED) {
      round.refused |= change.bit();
      if (round.seen.stream().anyMatch(tally -> (tally & change.bit()) != 0)) {
        found(round, "has change " + change.number + ", which was refused");
      }
    }
  }

  /** Ends a change that its bound has refused. Some of those in flight must have left no room. */
  synchronized void endAtBound(Change change) {
    Round round = change.round;
    long open = ~(change.after | change.never | change.bit());
    long worst =
        round.sum(change.after, delta -> delta)
            + round.sum(open, delta -> delta == change.delta ? delta : 0)
            + change.delta;
    if (worst >= 0 && worst <= MOST) {
      found(
          round, "refused change " + change.number + " at a bound that had room for all in flight");
    }
    end(change, WriteOutcome.REFUSED);
  }

  synchronized Read read() {
    return new Read(current, current.acknowledged);
  }

  /** Judges a get of either tally. */
  synchronized void saw(Read read, long tally) {
    Round round = read.round;
    long stock = round.sum(tally, delta -> delta);
    if ((read.after & ~tally) != 0) {
      found(round, "lacks a change that was acknowledged before the read");
    } else if ((tally & round.refused) != 0 || tally >>> round.changes.size() != 0) {
      found(round, "has a change that was refused, or has one twice");
    } else if (round.changes.stream()
            .anyMatch(each -> (tally & each.bit()) != 0 && (each.after & ~tally) != 0)
        || round.seen.stream().anyMatch(other -> (other & ~tally) != 0 && (tally & ~other) != 0)) {
      found(round, "has no serial order: a read saw a change without an earlier one");
    } else if (stock < 0 || stock > MOST) {
      found(round, "has passed a bound: its stock is " + stock);
    } else if (!round.seen.contains(tally)) {
      round.seen.add(tally);
    }
  }

  /** Judges all keys of one moment. An absent key counts as 0. */
  synchronized void saw(Read read, Map<String, String> values) {
    List<Long> numbers =
        read.keys().all().stream().map(key -> Long.valueOf(values.getOrDefault(key, "0"))).toList();
    long tally = numbers.getFirst();
    long newest = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(tally));
    if (numbers.equals(List.of(tally, tally, read.round.sum(tally, delta -> delta), newest))) {
      saw(read, tally);
    } else {
      found(read.round, "has half a change: " + numbers);
    }
  }

  synchronized long committed() {
    return committed;
  }

  private void found(Round round, String what) {
    findings.accept(Finding.of(NAME, "the tally " + round.keys.left + " " + what));
  }
}
