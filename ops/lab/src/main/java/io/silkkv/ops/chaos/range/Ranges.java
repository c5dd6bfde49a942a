package io.silkkv.ops.chaos.range;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The range workload: it draws calls, and judges what came of them. The callers carry them out.
 *
 * <p>All rounds use the same slots, so that the boundaries of shards stay among them. Once the
 * calls of a round have ended, one more reads all slots, and the round is judged. Then each caller
 * with a write in doubt deletes all slots. A client's writes take effect in their order, so none of
 * them reaches the next round.
 *
 * <p>Thread-safe.
 */
public final class Ranges {
  /** Of its check, in findings. */
  public static final String NAME = "ranges";

  private static final int CALLS = 80;

  /** Each write in doubt doubles the states of the search, so this many end a round. */
  private static final int DOUBTS = 3;

  private final Slots slots;
  private final Consumer<Finding> findings;

  @GuardedBy("this")
  private final RandomGenerator random;

  @GuardedBy("this")
  private final List<Call> round = new ArrayList<>();

  /** The callers that must delete all slots before the next round. */
  @GuardedBy("this")
  private final Set<Integer> cleaners = new HashSet<>();

  @GuardedBy("this")
  private Plans plans;

  @GuardedBy("this")
  private Stage stage = Stage.CALLING;

  @GuardedBy("this")
  private long events;

  @GuardedBy("this")
  private int open;

  @GuardedBy("this")
  private long committed;

  @GuardedBy("this")
  private long undecided;

  @GuardedBy("this")
  private boolean stopped;

  private enum Stage {
    CALLING,
    READING,
    CLEANING
  }

  /** The slots must be empty. */
  public Ranges(Slots slots, RandomGenerator random, Consumer<Finding> findings) {
    this.slots = slots;
    this.random = random;
    this.findings = findings;
    this.plans = new Plans(slots, random);
  }

  /**
   * The next call, if there is one for this caller now. It must end that before it asks again.
   *
   * @param caller the number of a client that no other caller uses
   */
  synchronized Optional<Open> begin(int caller) {
    if (stage == Stage.CLEANING && cleaners.isEmpty() && !stopped) {
      plans = new Plans(slots, random);
      stage = Stage.CALLING;
    }
    if (stage == Stage.CALLING && (stopped || isFull())) {
      stage = Stage.READING;
    }
    CallPlan plan =
        switch (stage) {
          case CALLING -> plans.next();
          case READING -> open == 0 ? plans.readAll() : null;
          case CLEANING -> cleaners.contains(caller) ? plans.deleteAll() : null;
        };
    if (plan == null) {
      return Optional.empty();
    }
    open++;
    return Optional.of(new Open(caller, plan, stage, events++));
  }

  @GuardedBy("this")
  private boolean isFull() {
    return round.size() + open >= CALLS
        || round.stream().filter(call -> call.outcome() == WriteOutcome.UNKNOWN).count() >= DOUBTS;
  }

  private synchronized void end(Open ended, WriteOutcome outcome, Map<Integer, Long> versions) {
    Call call = new Call(ended.plan, ended.called, events++, outcome, ended.runs, versions);
    open--;
    if (ended.stage == Stage.CALLING) {
      round.add(call);
      committed += outcome == WriteOutcome.COMMITTED ? 1 : 0;
      if (outcome == WriteOutcome.UNKNOWN) {
        cleaners.add(ended.caller);
      }
    } else if (outcome == WriteOutcome.COMMITTED && ended.stage == Stage.READING) {
      round.add(call);
      judge();
      cleaners.add(ended.caller);
      stage = Stage.CLEANING;
    } else if (outcome == WriteOutcome.COMMITTED) {
      cleaners.remove(ended.caller);
    }
  }

  @GuardedBy("this")
  private void judge() {
    SerialOrder order = new SerialOrder(round);
    undecided += order.isUndecided() ? 1 : 0;
    order.finding().or(new Conflicts(round)::finding).ifPresent(findings);
    round.clear();
  }

  private synchronized long now() {
    return events++;
  }

  /** From now on it hands out only the calls that end the round. */
  public synchronized void stop() {
    stopped = true;
  }

  /** Whether it is stopped, and all calls are judged. */
  public synchronized boolean isJudged() {
    return stopped && stage == Stage.CLEANING && cleaners.isEmpty();
  }

  /** How many of the drawn calls have succeeded. */
  public synchronized long committed() {
    return committed;
  }

  /** What was checked, for people. */
  public synchronized String summary() {
    return String.format(
        Locale.ROOT, "Ranges: %,d calls; undecided rounds: %,d.", committed, undecided);
  }

  /** A call that has not ended. */
  final class Open {
    final CallPlan plan;
    private final int caller;
    private final Stage stage;
    private final long called;
    private final List<Call.Run> runs = new CopyOnWriteArrayList<>();

    private Open(int caller, CallPlan plan, Stage stage, long called) {
      this.caller = caller;
      this.plan = plan;
      this.stage = stage;
      this.called = called;
    }

    /** Begins a run. Returns what takes its sights, in the order of its reads. */
    Consumer<Sight> run() {
      List<Sight> sights = new CopyOnWriteArrayList<>();
      runs.add(new Call.Run(now(), sights));
      return sights::add;
    }

    /**
     * @param versions by slot, as a batch has returned them
     */
    void end(WriteOutcome outcome, Map<Integer, Long> versions) {
      Ranges.this.end(this, outcome, versions);
    }
  }
}
