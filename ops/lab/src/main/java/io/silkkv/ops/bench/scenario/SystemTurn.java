package io.silkkv.ops.bench.scenario;

import java.io.IOException;
import java.util.List;

/** One turn of a system: phases of load, and the event that happens beside them. */
@FunctionalInterface
public interface SystemTurn<S, R> {
  /** Returns what is to be reported, which may be nothing. */
  List<R> play(S system, int round) throws IOException, InterruptedException;

  /** Runs before each turn, with all systems of the scenario. */
  default void prepare(List<S> systems) throws IOException, InterruptedException {}
}
