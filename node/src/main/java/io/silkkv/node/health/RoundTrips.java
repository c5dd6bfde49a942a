package io.silkkv.node.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/** Averages the probes of this node's neighbours for its recording. Thread-safe. */
public final class RoundTrips {
  /** By neighbour, of which the health monitor has a bounded number. */
  @GuardedBy("this")
  private final Map<String, LongSummaryStatistics> nanos = new HashMap<>();

  /** A probe has been answered or has failed after this time. */
  synchronized void add(String neighbour, long tookNanos) {
    nanos.computeIfAbsent(neighbour, first -> new LongSummaryStatistics()).accept(tookNanos);
  }

  /** The averages since the last call, in seconds. */
  public synchronized Map<String, Float> take() {
    Map<String, Float> seconds = new TreeMap<>();
    nanos.forEach((neighbour, all) -> seconds.put(neighbour, (float) (all.getAverage() / 1e9)));
    nanos.clear();
    return seconds;
  }
}
