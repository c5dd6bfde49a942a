package io.silkkv.ops.bench.system;

import io.silkkv.ops.bench.report.Backlog;
import io.silkkv.ops.bench.report.BacklogTrend;
import io.silkkv.ops.bench.report.Metric;
import io.silkkv.ops.page.Figure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What SilkKV's nodes said about their replicas of the data shards, a second apart.
 *
 * @param looks the first is from the beginning of a load; each by node, of those that answered
 */
public record ReplicaLooks(List<Map<String, Replica>> looks) {
  /** Of a system that does not tell. */
  public static final ReplicaLooks NONE = new ReplicaLooks(List.of());

  /**
   * One node's answer.
   *
   * @param checkpoints installed since its start
   * @param moved bytes since its start, by class of traffic
   * @param bandwidths that it schedules by, with the names of {@code Palette.BANDWIDTHS}
   */
  public record Replica(
      long term,
      long applied,
      long debt,
      long levelZero,
      long checkpoints,
      Trees trees,
      Map<String, Long> moved,
      Map<String, Long> bandwidths) {}

  /**
   * The bytes of a node's trees.
   *
   * @param liveBlobs in blob files, without their garbage
   */
  record Trees(BacklogTrend.Point levels, long liveBlobs) {
    /**
     * All their files for each byte that a full merge leaves of them, if the load only overwrites.
     */
    double amplification() {
      long merged = levels.last() + liveBlobs;
      return merged == 0 ? Double.NaN : 1 + (double) levels.unmerged() / merged;
    }
  }

  public ReplicaLooks {
    looks = List.copyOf(looks);
  }

  /** These and later ones, whose first look is as old as the last of these. */
  public ReplicaLooks then(ReplicaLooks later) {
    return new ReplicaLooks(Stream.concat(looks.stream(), later.looks.stream().skip(1)).toList());
  }

  /** Of the node that keeps up worst. */
  public BacklogTrend trend() {
    Map<String, List<BacklogTrend.Point>> nodes = new TreeMap<>();
    looks.forEach(
        look ->
            look.forEach(
                (node, replica) ->
                    nodes
                        .computeIfAbsent(node, unused -> new ArrayList<>())
                        .add(replica.trees().levels())));
    return nodes.values().stream()
        .map(BacklogTrend::of)
        .reduce(BacklogTrend::worse)
        .orElse(looks.isEmpty() ? BacklogTrend.UNKNOWN : BacklogTrend.of(List.of()));
  }

  /** The size of the trees, over all nodes and seconds. */
  public Map<Metric, Double> treeFigures() {
    Figure size =
        Figure.mean(
            looks.stream()
                .flatMap(look -> look.values().stream())
                .map(replica -> replica.trees().amplification())
                .toList());
    return Map.of(Metric.TREE_MEAN, size.value(), Metric.TREE_HIGHEST, size.max());
  }

  public Backlog backlog(int peakSeconds, int seconds) {
    return looks.isEmpty()
        ? Backlog.UNKNOWN
        : new Backlog(
            peakSeconds, byNode(Replica::debt, seconds), byNode(Replica::levelZero, seconds));
  }

  private Map<String, List<Double>> byNode(ToLongFunction<Replica> figure, int seconds) {
    Map<String, List<Double>> nodes = new TreeMap<>();
    for (int second = 0; second < seconds; second++) {
      // A load ends with its last call, a moment before its last second does.
      Map<String, Replica> look = looks.get(Math.min(second + 1, looks.size() - 1));
      for (Map.Entry<String, Replica> node : look.entrySet()) {
        nodes
            .computeIfAbsent(
                node.getKey(), unused -> new ArrayList<>(Collections.nCopies(seconds, Double.NaN)))
            .set(second, (double) figure.applyAsLong(node.getValue()));
      }
    }
    return nodes;
  }

  /** Bytes per second by class of traffic, and bandwidths: the mean of the nodes that answered. */
  public SortedMap<String, List<Double>> traffic() {
    SortedMap<String, List<Double>> series = new TreeMap<>();
    int seconds = looks.size() - 1;
    for (int second = 0; second < seconds; second++) {
      Map<String, Replica> before = looks.get(second);
      Map<String, Long> sums = new HashMap<>();
      int nodes = 0;
      for (Map.Entry<String, Replica> node : looks.get(second + 1).entrySet()) {
        Replica earlier = before.get(node.getKey());
        if (earlier != null) {
          nodes++;
          node.getValue().moved().forEach((name, bytes) -> sums.merge(name, bytes, Long::sum));
          earlier.moved().forEach((name, bytes) -> sums.merge(name, -bytes, Long::sum));
          node.getValue().bandwidths().forEach((name, rate) -> sums.merge(name, rate, Long::sum));
        }
      }
      for (Map.Entry<String, Long> sum : sums.entrySet()) {
        series
            .computeIfAbsent(
                sum.getKey(), unused -> new ArrayList<>(Collections.nCopies(seconds, 0.0)))
            .set(second, (double) sum.getValue() / nodes);
      }
    }
    series.values().removeIf(values -> values.stream().allMatch(value -> value == 0));
    return series;
  }

  /** What flushes and compactions moved; NaN for a system that does not tell. */
  public double backgroundBytes() {
    SortedMap<String, List<Double>> traffic = traffic();
    return looks.isEmpty()
        ? Double.NaN
        : Stream.of("flush", "l0", "deep")
            .flatMap(name -> traffic.getOrDefault(name, List.of()).stream())
            .mapToDouble(Double::doubleValue)
            .sum();
  }

  /** The most entries by which one replica was behind another; NaN when no two answered. */
  public double followerLag() {
    return looks.stream()
        .filter(look -> look.size() > 1)
        .map(look -> look.values().stream().mapToLong(Replica::applied).summaryStatistics())
        .mapToDouble(applied -> (double) (applied.getMax() - applied.getMin()))
        .max()
        .orElse(Double.NaN);
  }

  /** Terms that began; NaN when no node answered. */
  public double leaderChanges() {
    double[] terms =
        looks.stream()
            .filter(look -> !look.isEmpty())
            .mapToDouble(look -> largest(look, Replica::term))
            .toArray();
    return terms.length == 0 ? Double.NaN : terms[terms.length - 1] - terms[0];
  }

  /**
   * Seconds until a node had applied what any had a second before, and kept up; NaN when it never
   * had. A node reports a checkpoint's index as applied while it still fetches the files.
   */
  public double secondsToCatchUp(String node) {
    for (int second = 1; second < looks.size(); second++) {
      if (keepsUp(node, second) && keepsUp(node, Math.min(second + 2, looks.size() - 1))) {
        return second;
      }
    }
    return Double.NaN;
  }

  private boolean keepsUp(String node, int second) {
    Replica own = looks.get(second).get(node);
    Map<String, Replica> others = new HashMap<>(looks.get(second - 1));
    others.remove(node);
    return own != null && own.applied() >= largest(others, Replica::applied);
  }

  /** Checkpoints that a node had installed when it last answered. */
  public long checkpoints(String node) {
    return looks.stream()
        .map(look -> look.get(node))
        .filter(Objects::nonNull)
        .mapToLong(Replica::checkpoints)
        .max()
        .orElse(0);
  }

  private static double largest(Map<String, Replica> look, ToLongFunction<Replica> figure) {
    return look.values().stream().mapToLong(figure).asDoubleStream().max().orElse(Double.NaN);
  }
}
