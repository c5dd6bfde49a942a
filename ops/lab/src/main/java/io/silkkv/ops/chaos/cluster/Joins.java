package io.silkkv.ops.chaos.cluster;

import java.io.IOException;

/** Lets nodes ask to be members again. */
@FunctionalInterface
public interface Joins {
  /** Starts a node that does not run, with {@code cluster.join=true}; does not wait. */
  void join(String node) throws IOException;
}
