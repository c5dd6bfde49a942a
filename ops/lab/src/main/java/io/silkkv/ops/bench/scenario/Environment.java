package io.silkkv.ops.bench.scenario;

import io.silkkv.ops.bench.frame.Testbed;
import java.io.IOException;

/** Where systems run, and the data that they begin with. */
@FunctionalInterface
public interface Environment<S> {
  /** Starts a system and gives it its data. All that it needs ends with the testbed. */
  S start(Testbed testbed, String system) throws IOException, InterruptedException;
}
