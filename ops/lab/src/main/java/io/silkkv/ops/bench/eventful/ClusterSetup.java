package io.silkkv.ops.bench.eventful;

/**
 * The kinds of clusters that a round starts. Each kind of fault has its own: other events must not
 * pay for its devices or proxy, and a cluster remembers which node was slow.
 */
enum ClusterSetup {
  /** For all events that are no faults. */
  PLAIN,

  SLOW_DISK,
  SLOW_CPU,
  /** All connections pass a proxy. */
  CUT_LINKS
}
