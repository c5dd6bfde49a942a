package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.frame.Bench;
import java.io.IOException;

/** Something that happens to a cluster under load. */
@FunctionalInterface
public interface Event {
  /** Does what must come before, and returns the event itself, which returns when it is over. */
  Bench.Action prepare(BenchCluster cluster) throws IOException, InterruptedException;
}
