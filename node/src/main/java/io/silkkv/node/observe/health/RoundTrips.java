package io.silkkv.node.observe.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/** Averages the round trips to this node's neighbours for its recording. Thread-safe. */
public final class RoundTrips {
  /** Stands for the round trip to a neighbour that has never answered. */
  private static final float SILENT_SECONDS = 2;

  /** By neighbour, of which the health monitor has a bounded number. */
  @GuardedBy("this")
  private final Map<String, LongSummaryStatistics> nanos = new TreeMap<>();

  /**
   * The probes of one neighbour.
   *
   * @param seconds their average
   * @param answered whether any was
   */
  public record Probes(String neighbour, float seconds, boolean answered) {}

  synchronized void add(String neighbour, long tookNanos) {
    of(neighbour).accept(tookNanos);
  }

  /** A neighbour has not been heard. */
  synchronized void miss(String neighbour) {
    var _ = of(neighbour);
  }

  @GuardedBy("this")
  private LongSummaryStatistics of(String neighbour) {
    return nanos.computeIfAbsent(neighbour, _ -> new LongSummaryStatistics());
  }

  /** Those since the last call: first the unanswered, and then the slowest. */
  public synchronized List<Probes> take() {
    List<Probes> probes = new ArrayList<>();
    nanos.forEach((neighbour, all) ->
        probes.add(
            all.getCount() == 0
                ? new Probes(neighbour, SILENT_SECONDS, false)
                : new Probes(neighbour, (float) (all.getAverage() / 1e9), true)));
    probes.sort(
        Comparator.comparing(Probes::answered)
            .thenComparing(Probes::seconds, Comparator.reverseOrder()));
    nanos.clear();

    return probes;
  }
}
