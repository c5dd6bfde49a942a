package io.silkkv.ops.chaos.run;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Trend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Whether processes give back what they took. Two rules: when all is quiet again, a process has no
 * more threads and handles than it had soon after its start, with an allowance for what its data
 * and the replicas that it got since then need; and in a soak, no statistic grows on and on after
 * the warm-up, nor does the space that a node's data takes, whichever of its processes wrote it.
 */
final class LeakCheck {
  private static final String NAME = "leaks";

  /** Pools grow around a stalled thread, and those of gRPC and Ratis shrink after a minute. */
  static final Duration POOLS_IDLE = Duration.ofSeconds(65);

  /** A JVM that compiles and fills its pools is no baseline, one that replays its log even less. */
  private static final double SETTLED_SECONDS = 10;

  /** Ratis gives a follower six threads, and a leader one more for each follower. */
  private static final double THREADS_OF_A_REPLICA = 10;

  private static final double WARM_UP_SECONDS = 600;
  private static final double SOAK_SECONDS = 1_200;

  /** A log file is full at 8 MiB, and the last full one may still be needed; tables are small. */
  private static final double DISK_BYTES_OF_A_REPLICA = 24 << 20;

  /**
   * @param name for people
   * @param value of a sample
   * @param factor that the last value may have over the first
   * @param more that the last value may have on top
   * @param perReplica that it may have for each replica more than at first
   * @param hourly growth per hour that is no leak
   */
  private record Rule(
      String name,
      ToDoubleFunction<ResourceSample> value,
      double factor,
      double more,
      double perReplica,
      double hourly) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule("threads", ResourceSample::threads, 1.2, 16, THREADS_OF_A_REPLICA, 4),
          new Rule("open files", ResourceSample::files, 1.5, 128, 0, 24),
          new Rule("direct memory", ResourceSample::directBytes, 1.5, 64 << 20, 0, 16 << 20),
          new Rule(
              "heap in use", ResourceSample::heapBytes, Double.POSITIVE_INFINITY, 0, 0, 64 << 20),
          new Rule(
              "resident memory",
              ResourceSample::rssBytes,
              Double.POSITIVE_INFINITY,
              0,
              0,
              48 << 20));

  private LeakCheck() {}

  private record Life(String node, int start) {}

  private static Map<Life, List<ResourceSample>> lives(List<ResourceSample> samples) {
    Map<Life, List<ResourceSample>> lives = new LinkedHashMap<>();
    for (ResourceSample sample : samples) {
      lives
          .computeIfAbsent(new Life(sample.node(), sample.start()), life -> new ArrayList<>())
          .add(sample);
    }
    return lives;
  }

  /**
   * The first rule, for the processes that run at the end.
   *
   * @param samples in order; the last ones were taken when all was quiet
   */
  static List<Finding> baseline(List<ResourceSample> samples) {
    List<Finding> findings = new ArrayList<>();
    double end = samples.stream().mapToDouble(ResourceSample::second).max().orElse(0);
    lives(samples)
        .forEach((life, own) -> {
          ResourceSample last = own.getLast();
          double born =
              own.stream()
                  .filter(s -> s.replicas() > 0)
                  .mapToDouble(ResourceSample::second)
                  .findFirst()
                  .orElse(Double.POSITIVE_INFINITY);
          List<ResourceSample> settled =
              own.stream().filter(s -> s.second() - born >= SETTLED_SECONDS).toList();
          // Anything shorter has no baseline; older processes are gone.
          if (settled.size() >= 2 && end - last.second() < 5) {
            compare(life, settled.get(0), last, findings);
          }
        });
    return findings;
  }

  private static void compare(
      Life life, ResourceSample first, ResourceSample last, List<Finding> findings) {
    // A node that did not answer has NaN replicas, which would allow everything.
    double added = last.replicas() > first.replicas() ? last.replicas() - first.replicas() : 0;
    for (Rule rule : RULES) {
      double before = rule.value().applyAsDouble(first);
      double after = rule.value().applyAsDouble(last);
      if (after > before * rule.factor() + rule.more() + added * rule.perReplica()) {
        findings.add(
            Finding.of(
                NAME,
                String.format(
                    Locale.ROOT,
                    "%s has %,.0f %s at the end, %,.0f soon after its start",
                    life.node(),
                    after,
                    rule.name(),
                    before)));
      }
    }
  }

  /**
   * The second rule, for the data of every node and for every process that lived long enough. That
   * there was none is a finding, too: a soak that saw no growth must have been able to see it.
   */
  static List<Finding> growth(List<ResourceSample> samples) {
    List<Finding> findings = new ArrayList<>();
    boolean judged = false;
    for (Map.Entry<Life, List<ResourceSample>> life : lives(samples).entrySet()) {
      List<ResourceSample> warm = warm(life.getValue());
      if (length(warm) >= SOAK_SECONDS) {
        judged = true;
        RULES.forEach(rule -> growth(life.getKey(), warm, rule, findings));
      }
    }
    if (!judged) {
      findings.add(
          Finding.of(
              NAME,
              "no process lived for half an hour, so nobody knows whether they grow; a soak needs"
                  + " --nemesis with faults that leave processes alive"));
    }
    samples.stream()
        .collect(Collectors.groupingBy(ResourceSample::node, TreeMap::new, Collectors.toList()))
        .forEach((node, own) -> disk(node, warm(own), findings));
    return findings;
  }

  private static List<ResourceSample> warm(List<ResourceSample> own) {
    double born = own.get(0).second();
    return own.stream().filter(s -> s.second() - born >= WARM_UP_SECONDS).toList();
  }

  private static double length(List<ResourceSample> samples) {
    return samples.isEmpty() ? 0 : samples.getLast().second() - samples.get(0).second();
  }

  private static OptionalDouble hourly(
      List<ResourceSample> samples, ToDoubleFunction<ResourceSample> value) {
    return Trend.perHour(
        samples.stream()
            .map(s -> new Trend.Point(s.second(), value.applyAsDouble(s)))
            .filter(point -> !Double.isNaN(point.value()))
            .toList());
  }

  private static void disk(String node, List<ResourceSample> warm, List<Finding> findings) {
    double grown = hourly(warm, ResourceSample::diskBytes).orElse(0) * length(warm) / 3_600;
    double replicas =
        warm.stream()
            .mapToDouble(ResourceSample::replicas)
            .filter(count -> !Double.isNaN(count))
            .max()
            .orElse(1);
    if (grown > replicas * DISK_BYTES_OF_A_REPLICA) {
      findings.add(
          Finding.of(
              NAME,
              String.format(
                  Locale.ROOT,
                  "data of %s grew by %,.0f bytes in %,.0f minutes, though what clients keep stays"
                      + " small",
                  node,
                  grown,
                  length(warm) / 60)));
    }
  }

  private static void growth(
      Life life, List<ResourceSample> warm, Rule rule, List<Finding> findings) {
    OptionalDouble hourly = hourly(warm, rule.value());
    if (hourly.isPresent() && hourly.getAsDouble() > rule.hourly()) {
      findings.add(
          Finding.of(
              NAME,
              String.format(
                  Locale.ROOT,
                  "%s of %s (process %d) grow by %,.0f an hour",
                  rule.name(),
                  life.node(),
                  life.start(),
                  hourly.getAsDouble())));
    }
  }
}
