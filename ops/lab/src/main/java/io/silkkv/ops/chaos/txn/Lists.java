package io.silkkv.ops.chaos.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The list-append workload: it draws transactions, and judges what came of them. The caller carries
 * them out. A list is a value of numbers with spaces between them.
 *
 * <p>Each round has its own lists. Once its calls have ended, one more reads all of them, and the
 * round is judged and dropped. Rounds share no key, so if each is strictly serializable, all are.
 * Reads that end a round are handed out first, which bounds the rounds by the callers.
 *
 * <p>Thread-safe.
 */
final class Lists {
  private static final int LISTS = 6;
  private static final int CALLS = 150;
  private static final int MAX_STEPS = 4;

  /** Is told of each call and each return, in their order. */
  interface Recorder {
    Recorder NONE = (index, called, outcome, steps) -> {};

    /**
     * @param called the index of the call; for a call, its own
     * @param outcome null for a call
     */
    void record(long index, long called, @Nullable WriteOutcome outcome, List<ListStep> steps);
  }

  private final Recorder recorder;
  private final Consumer<Finding> findings;

  @GuardedBy("this")
  private final Queue<Round> unread = new ArrayDeque<>();

  @GuardedBy("this")
  private Round current = new Round(0);

  @GuardedBy("this")
  private long events;

  @GuardedBy("this")
  private int elements;

  @GuardedBy("this")
  private int open;

  @GuardedBy("this")
  private long committed;

  @GuardedBy("this")
  private boolean stopped;

  /** Guarded by the monitor of its workload. */
  private static final class Round {
    final int firstList;
    final List<Transaction> ended = new ArrayList<>();
    int begun;
    boolean full;

    Round(int firstList) {
      this.firstList = firstList;
    }
  }

  Lists(Recorder recorder, Consumer<Finding> findings) {
    this.recorder = recorder;
    this.findings = findings;
  }

  /** The next call, which the caller must end. After {@link #stop}, there may be none. */
  synchronized Optional<Call> begin(RandomGenerator random) {
    Round round = unread.poll();
    if (round != null) {
      List<ListStep> plan = new ArrayList<>();
      for (int i = 0; i < LISTS; i++) {
        plan.add(new ListStep.Read(round.firstList + i, List.of()));
      }
      return Optional.of(begin(round, plan, true));
    } else if (stopped) {
      return Optional.empty();
    }
    Call call = begin(current, draw(random), false);
    if (current.begun == CALLS) {
      current.full = true;
      current = new Round(current.firstList + LISTS);
    }
    return Optional.of(call);
  }

  @GuardedBy("this")
  private List<ListStep> draw(RandomGenerator random) {
    int first = current.firstList;
    if (random.nextInt(3) == 0) {
      // Two of these make a write skew, which steps drawn by chance rarely do.
      int read = random.nextInt(2);
      return List.of(
          new ListStep.Read(first + read, List.of()),
          new ListStep.Append(first + 1 - read, ++elements));
    }
    List<ListStep> plan = new ArrayList<>();
    for (int i = random.nextInt(MAX_STEPS); i >= 0; i--) {
      int list = first + random.nextInt(LISTS);
      plan.add(
          random.nextBoolean()
              ? new ListStep.Append(list, ++elements)
              : new ListStep.Read(list, List.of()));
    }
    return plan;
  }

  @GuardedBy("this")
  private Call begin(Round round, List<ListStep> plan, boolean last) {
    round.begun++;
    open++;
    recorder.record(events, events, null, plan);
    return new Call(round, events++, plan, last);
  }

  private synchronized void end(Call call, WriteOutcome outcome) {
    Round round = call.round;
    recorder.record(events, call.called, outcome, call.steps);
    Transaction ended = new Transaction(call.called, events++, outcome, call.steps);
    open--;
    committed += outcome == WriteOutcome.COMMITTED ? 1 : 0;
    if (call.last && outcome != WriteOutcome.COMMITTED) {
      unread.add(round);
      return;
    }
    round.ended.add(ended);
    if (call.last) {
      Serializability.check(round.ended).ifPresent(findings);
    } else {
      readIfOver(round);
    }
  }

  @GuardedBy("this")
  private void readIfOver(Round round) {
    if (round.full && round.ended.size() == round.begun) {
      unread.add(round);
    }
  }

  /** From now on it hands out only the reads that end rounds. */
  synchronized void stop() {
    if (!stopped) {
      stopped = true;
      current.full = true;
      readIfOver(current);
    }
  }

  /** Whether it is stopped, and all rounds are judged. */
  synchronized boolean isJudged() {
    return stopped && open == 0 && unread.isEmpty();
  }

  synchronized long committed() {
    return committed;
  }

  /** One transaction. For one thread at a time. */
  final class Call {
    private final Round round;
    private final long called;
    private final boolean last;
    private List<ListStep> steps;

    private Call(Round round, long called, List<ListStep> plan, boolean last) {
      this.round = round;
      this.called = called;
      this.steps = plan;
      this.last = last;
    }

    /** Without repeats. */
    List<String> keys() {
      return steps.stream().map(Lists::key).distinct().toList();
    }

    boolean writes() {
      return steps.stream().anyMatch(ListStep.Append.class::isInstance);
    }

    /** Whether nobody needs its keys once it has committed. */
    boolean isLast() {
      return last;
    }

    /**
     * Takes its steps. May be repeated; the last time counts.
     *
     * @param get gives "" for an absent key
     */
    void run(UnaryOperator<String> get, BiConsumer<String, String> put) {
      List<ListStep> taken = new ArrayList<>();
      for (ListStep step : steps) {
        String value = get.apply(key(step));
        if (step instanceof ListStep.Append append) {
          put.accept(key(step), (value + " " + append.element()).strip());
          taken.add(step);
        } else {
          taken.add(new ListStep.Read(step.list(), parse(value)));
        }
      }
      steps = taken;
    }

    void end(WriteOutcome outcome) {
      Lists.this.end(this, outcome);
    }
  }

  private static String key(ListStep step) {
    return WorkloadKeys.key("list", step.list());
  }

  private static List<Integer> parse(String value) {
    return value.isEmpty() ? List.of() : Stream.of(value.split(" ")).map(Integer::valueOf).toList();
  }
}
