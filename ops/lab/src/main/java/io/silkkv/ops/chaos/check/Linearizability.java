package io.silkkv.ops.chaos.check;

import io.silkkv.ops.chaos.history.RegisterOperation;
import io.silkkv.ops.chaos.history.RegisterOperation.Guard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether the history of one register is linearizable: whether each operation can be given
 * one moment between its call and its answer so that all answers follow from the order of the
 * moments. Histories of several keys are judged key by key: a history is linearizable exactly when
 * those of its parts are.
 *
 * <p>The algorithm is just-in-time linearization of Gavin Lowe, "Testing for linearizability"
 * (2017), with the memory of seen configurations that Wing and Gong's search got from him. It goes
 * through the calls and answers in order and keeps all configurations: what the register may hold,
 * and which operations under way have taken effect. At an answer, configurations in which the
 * operation has not taken effect are carried on by letting operations take effect until it has;
 * those where that is impossible are dropped. None left: violated.
 *
 * <p>Three rules keep the configurations few, and none of them changes the verdict:
 *
 * <ul>
 *   <li>a read takes effect as soon as it can: that takes nothing from anybody;
 *   <li>an operation with unknown outcome whose value nobody saw did not happen, and one whose
 *       value was seen had happened by the end of the first read of it;
 *   <li>of two configurations that differ only in that one used up more of the operations with
 *       unknown outcome, the other one can do all that it can.
 * </ul>
 *
 * <p>For one thread, one history.
 */
public final class Linearizability {
  /** Operations under way at one time: one bit of a mask each. */
  static final int MAX_CONCURRENT = 64;

  /** What can have happened: the state, and the bits of operations under way that took effect. */
  private record Configuration(int state, long done) {}

  /** A call or an answer; {@code operation} is an index. */
  private record Event(long time, boolean isCall, int operation) {}

  private final long limit;
  private final List<RegisterOperation> operations;
  private final RegisterOperation[] slots = new RegisterOperation[MAX_CONCURRENT];
  private long used;
  private long open;
  private long looked;
  private Set<Configuration> configurations = new HashSet<>();

  private Linearizability(List<RegisterOperation> operations, long limit) {
    this.operations = relevant(operations);
    this.limit = limit;
  }

  /**
   * Judges a history that begins with an absent key.
   *
   * @param history in any order
   * @param limit most configurations to look at; beyond, the verdict is {@link Verdict.Undecided}
   */
  public static Verdict check(List<RegisterOperation> history, long limit) {
    return new Linearizability(history, limit).run();
  }

  /** Without the operations that need no explanation, and with an end for those that have one. */
  private static List<RegisterOperation> relevant(List<RegisterOperation> history) {
    Map<Integer, Long> seen = new HashMap<>();
    boolean negative = false;
    for (RegisterOperation operation : history) {
      negative |= operation.guard() == Guard.IS_NOT;
      if (operation.guard() == Guard.IS) {
        seen.merge(operation.expected(), operation.ended(), Math::min);
      }
    }
    List<RegisterOperation> kept = new ArrayList<>();
    for (RegisterOperation operation : history) {
      if (!operation.isOpen()) {
        kept.add(operation);
      } else if (operation.writes() && (negative || seen.containsKey(operation.next()))) {
        // A delete has no value of its own: what was seen may have been another one's.
        long end =
            operation.next() == RegisterOperation.ABSENT
                ? RegisterOperation.OPEN
                : seen.getOrDefault(operation.next(), RegisterOperation.OPEN);
        kept.add(operation.until(Math.max(end, operation.called())));
      }
    }
    return kept;
  }

  private Verdict run() {
    configurations.add(new Configuration(RegisterOperation.ABSENT, 0));
    int[] slotOf = new int[operations.size()];
    for (Event event : events()) {
      RegisterOperation operation = operations.get(event.operation());
      if (event.isCall()) {
        if (used == -1) {
          return new Verdict.Undecided(
              "more than " + MAX_CONCURRENT + " operations under way at one time");
        }
        int slot = Long.numberOfTrailingZeros(~used);
        slotOf[event.operation()] = slot;
        call(operation, slot);
      } else {
        int slot = slotOf[event.operation()];
        Set<Configuration> before = configurations;
        configurations = answer(slot);
        if (looked > limit) {
          return new Verdict.Undecided("more than " + limit + " configurations");
        }
        if (configurations.isEmpty()) {
          return violated(operation, slot, before);
        }
        used &= ~(1L << slot);
        slots[slot] = null;
      }
    }
    return new Verdict.Holds(looked);
  }

  private List<Event> events() {
    List<Event> events = new ArrayList<>(2 * operations.size());
    for (int i = 0; i < operations.size(); i++) {
      RegisterOperation operation = operations.get(i);
      events.add(new Event(operation.called(), true, i));
      if (!operation.isOpen()) {
        events.add(new Event(operation.ended(), false, i));
      }
    }
    // Of what happens in the same nanosecond nobody knows the order: calls come first, so that the
    // operations count as concurrent.
    events.sort(Comparator.comparingLong(Event::time).thenComparing(e -> e.isCall() ? 0 : 1));
    return events;
  }

  private void call(RegisterOperation operation, int slot) {
    used |= 1L << slot;
    slots[slot] = operation;
    if (operation.isOpen()) {
      open |= 1L << slot;
    }
    if (!operation.writes()) {
      Set<Configuration> after = new HashSet<>();
      for (Configuration configuration : configurations) {
        after.add(
            operation.allows(configuration.state())
                ? new Configuration(configuration.state(), configuration.done() | 1L << slot)
                : configuration);
      }
      configurations = after;
    }
  }

  /**
   * The configurations in which the operation of a slot has taken effect; its bit is free again.
   */
  private Set<Configuration> answer(int slot) {
    long bit = 1L << slot;
    Set<Configuration> after = new HashSet<>();
    Set<Configuration> seen = new HashSet<>();
    Deque<Configuration> rest = new ArrayDeque<>();
    for (Configuration configuration : configurations) {
      looked++;
      if ((configuration.done() & bit) != 0) {
        after.add(new Configuration(configuration.state(), configuration.done() & ~bit));
      } else if (seen.add(configuration)) {
        rest.push(configuration);
      }
    }
    while (!rest.isEmpty() && looked <= limit) {
      Configuration from = rest.pop();
      for (long left = used & ~from.done(); left != 0; left &= left - 1) {
        int next = Long.numberOfTrailingZeros(left);
        RegisterOperation operation = slots[next];
        // Reads under way that are not done do not fit here.
        if (!operation.writes() || !operation.allows(from.state())) {
          continue;
        }
        Configuration to = reached(from, operation, next);
        looked++;
        if ((to.done() & bit) != 0) {
          after.add(new Configuration(to.state(), to.done() & ~bit));
        } else if (seen.add(to)) {
          rest.push(to);
        }
      }
    }
    return open == 0 ? after : withoutWasteful(after);
  }

  /** After a write took effect, and then every read that fits. */
  private Configuration reached(Configuration from, RegisterOperation write, int slot) {
    int state = write.after(from.state());
    long done = from.done() | 1L << slot;
    for (long left = used & ~done; left != 0; left &= left - 1) {
      int other = Long.numberOfTrailingZeros(left);
      RegisterOperation operation = slots[other];
      if (!operation.writes() && operation.allows(state)) {
        done |= 1L << other;
      }
    }
    return new Configuration(state, done);
  }

  /** Drops configurations that used up more operations with unknown outcome than another one. */
  private Set<Configuration> withoutWasteful(Set<Configuration> all) {
    Map<Configuration, List<Long>> least = new HashMap<>();
    for (Configuration configuration : all) {
      Configuration closed = new Configuration(configuration.state(), configuration.done() & ~open);
      long spent = configuration.done() & open;
      List<Long> kept = least.computeIfAbsent(closed, key -> new ArrayList<>());
      if (kept.stream().noneMatch(other -> (other & ~spent) == 0)) {
        kept.removeIf(other -> (spent & ~other) == 0);
        kept.add(spent);
      }
    }
    Set<Configuration> frugal = new HashSet<>();
    least.forEach((closed, spent) ->
        spent.forEach(s -> frugal.add(new Configuration(closed.state(), closed.done() | s))));
    return frugal;
  }

  private Verdict violated(RegisterOperation at, int slot, Set<Configuration> before) {
    List<RegisterOperation> around = new ArrayList<>();
    for (int i = 0; i < MAX_CONCURRENT; i++) {
      if (i != slot && (used >>> i & 1) != 0) {
        around.add(slots[i]);
      }
    }
    Set<Integer> states = new TreeSet<>();
    before.forEach(configuration -> states.add(configuration.state()));
    return new Verdict.Violated(at, around, List.copyOf(states));
  }
}
