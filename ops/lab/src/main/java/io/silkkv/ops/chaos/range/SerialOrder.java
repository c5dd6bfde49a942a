package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Searches for an order in which an empty {@link SequentialMap} answers all calls as the store did,
 * and in which a call that had returned comes before one that had not begun.
 *
 * <p>It needs no dependencies, which a count or an absent key would not tell. A key with a TTL may
 * expire between any two calls. A call with an unknown outcome may come at any time after it began,
 * or never. A run that was repeated or has failed must have seen one moment too.
 */
final class SerialOrder {
  private static final int MAX_STATES = 200_000;

  /** Those with a known outcome first, by their returns: that order is the most likely. */
  private final List<Call> calls;

  private final int committed;
  private final Set<State> tried = new HashSet<>();
  private final boolean found;

  /** The first state with the most committed calls behind it. */
  private State furthest = new State(new BitSet(), SequentialMap.empty());

  private record State(BitSet done, SequentialMap table) {}

  SerialOrder(List<Call> history) {
    this.calls =
        history.stream()
            .flatMap(
                call -> Stream.concat(Stream.of(call).filter(Call::counts), call.discardedRuns()))
            .sorted(Comparator.comparing(Call::outcome).thenComparingLong(Call::returned))
            .toList();
    this.committed =
        (int) calls.stream().filter(c -> c.outcome() == WriteOutcome.COMMITTED).count();
    this.found = search(furthest);
  }

  /** Whether the search has given up, which is neither a pass nor a finding. */
  boolean isUndecided() {
    return !found && tried.size() >= MAX_STATES;
  }

  Optional<Finding> finding() {
    if (found || isUndecided()) {
      return Optional.empty();
    }
    List<String> details = new ArrayList<>(List.of("the longest order leaves " + furthest.table));
    next(furthest).forEach(call -> details.add("and cannot go on with: " + calls.get(call)));
    calls.stream()
        .sorted(Comparator.comparingLong(Call::called))
        .forEach(call -> details.add(call.toString()));
    String text =
        new SerialOrder(calls.stream().map(Call::withoutVersions).toList()).found
            ? "wrong version: a read and a batch disagree on that of a key"
            : "phantom or torn read: no serial order explains what was read";
    return Optional.of(new Finding(Ranges.NAME, text, details));
  }

  private boolean search(State state) {
    if (progress(state) == committed) {
      return true;
    } else if (tried.size() >= MAX_STATES || !tried.add(state)) {
      return false;
    } else if (progress(state) > progress(furthest)) {
      furthest = state;
    }
    List<Integer> next = next(state);
    for (int call : next) {
      Optional<State> read = calls.get(call).writes() ? Optional.empty() : take(state, call);
      if (read.isPresent()) {
        // It changes nothing, so no order gains by taking it later.
        return search(read.get());
      }
    }
    for (int call : next) {
      if (take(state, call).filter(this::search).isPresent()) {
        return true;
      }
    }
    for (SequentialMap expired : state.table.expiries()) {
      if (search(new State(state.done, expired))) {
        return true;
      }
    }
    return false;
  }

  private int progress(State state) {
    return state.done.get(0, committed).cardinality();
  }

  /** The calls that began before any other that is left had returned. */
  private List<Integer> next(State state) {
    long firstReturn = calls.get(state.done.nextClearBit(0)).returned();
    return IntStream.range(0, calls.size())
        .filter(call -> !state.done.get(call) && calls.get(call).called() < firstReturn)
        .boxed()
        .toList();
  }

  private Optional<State> take(State state, int call) {
    BitSet done = (BitSet) state.done.clone();
    done.set(call);
    return state.table.after(calls.get(call)).map(table -> new State(done, table));
  }
}
