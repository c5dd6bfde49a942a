package io.silkkv.node.observe.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Averages the probes of this node's neighbours for its recording. Thread-safe. */
public final class RoundTrips {
  /** By neighbour, of which the health monitor has a bounded number. */
  @GuardedBy("this")
  private final Map<String, LongSummaryStatistics> nanos = new TreeMap<>();

  @GuardedBy("this")
  private final Set<String> answering = new HashSet<>();

  /**
   * The probes of one neighbour.
   *
   * @param seconds their average
   * @param answered whether any was
   */
  public record Probes(String neighbour, float seconds, boolean answered) {}

  /** A probe has been answered or has failed after this time. */
  synchronized void add(String neighbour, long tookNanos, boolean answered) {
    if (answered) {
      answering.add(neighbour);
    }
    nanos.computeIfAbsent(neighbour, first -> new LongSummaryStatistics()).accept(tookNanos);
  }

  /** Those since the last call: first the unanswered, and then the slowest. */
  public synchronized List<Probes> take() {
    List<Probes> probes = new ArrayList<>();
    nanos.forEach((neighbour, all) ->
        probes.add(
            new Probes(
                neighbour, (float) (all.getAverage() / 1e9), answering.contains(neighbour))));
    probes.sort(
        Comparator.comparing(Probes::answered)
            .thenComparing(Probes::seconds, Comparator.reverseOrder()));
    nanos.clear();
    answering.clear();
    return probes;
  }
}
