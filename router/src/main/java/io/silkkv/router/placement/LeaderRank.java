package io.silkkv.router.placement;

import java.time.Duration;

/** How well a node would lead, the best first. Whoever chooses a successor goes by this order. */
public enum LeaderRank {
  FIT,
  /** It is overloaded, or was slow lately. */
  STRAINED,
  COLD,
  COLD_AND_STRAINED,
  /** One of its replicas is far behind in applying its log. */
  LAGGING,
  /** It would not keep a leadership: it is silent, not ready, slow, or being drained. */
  UNFIT;

  /**
   * How long a node is cold after its start: its JIT compiler and caches leave it little capacity.
   */
  public static final Duration COLD_TIME = Duration.ofMinutes(1);
}
