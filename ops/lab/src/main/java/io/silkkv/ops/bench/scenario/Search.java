package io.silkkv.ops.bench.scenario;

import java.io.IOException;

/** The part of a scenario that chooses each of its steps by what the earlier ones found. */
@FunctionalInterface
public interface Search<S, R> {
  void run(Runner<S, R> runner) throws IOException, InterruptedException;
}
