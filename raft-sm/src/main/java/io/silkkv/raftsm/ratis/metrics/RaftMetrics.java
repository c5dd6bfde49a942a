package io.silkkv.raftsm.ratis.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.protocol.RaftGroupMemberId;

/** Reads the Raft library's statistics of this process. */
public final class RaftMetrics {
  private RaftMetrics() {}

  /** What a sample counts. */
  public enum Kind {
    /** Grows with events; may go down only where the library says "dec". */
    COUNTER,
    /** A value of this moment. */
    GAUGE,
    /** How often something was timed. */
    TIMER_COUNT,
    /** Sum of the times in nanoseconds. */
    TIMER_NANOS,
    /** Longest time so far in nanoseconds. */
    TIMER_MAX_NANOS
  }

  /**
   * One statistic.
   *
   * @param component part of the library, e.g. {@code log_worker}
   * @param member which group and peer, e.g. {@code n1@group-0001}; sometimes just the peer
   * @param name name within the component
   */
  public record Sample(String component, String member, String name, Kind kind, double value) {}

  /** All statistics of this moment. Gauges are asked now; those that are no number are left out. */
  public static List<Sample> read() {
    List<Sample> samples = new ArrayList<>();
    for (RatisMetricRegistry registry : MetricRegistries.global().getMetricRegistries()) {
      if (registry instanceof CountingRegistry counting) {
        counting.addTo(samples);
      }
    }
    return samples;
  }

  /**
   * Runs something whenever a timer of an open log starts, and its result when that timer stops.
   * Both run on the thread that does the work, and must not wait.
   */
  public static void accompany(
      RaftGroupMemberId member, String timer, Supplier<Runnable> companion) {
    registries(member, "log_worker").forEach(registry -> registry.accompany(timer, companion));
  }

  /** Runs a check on the thread of a member's election timer, before that begins an election. */
  public static void beforeElectionTimeout(RaftGroupMemberId member, Runnable check) {
    registries(member, "leader_election")
        .forEach(registry -> registry.checkBefore("timeoutCount", check));
  }

  /** Runs a task on the thread of each election of a member, just before that thread ends. */
  public static void afterElection(RaftGroupMemberId member, Runnable task) {
    registries(member, "leader_election")
        .forEach(registry -> registry.checkBefore("electionCount", task));
  }

  private static Stream<CountingRegistry> registries(RaftGroupMemberId member, String component) {
    return MetricRegistries.global().getMetricRegistries().stream()
        .filter(CountingRegistry.class::isInstance)
        .map(CountingRegistry.class::cast)
        .filter(it -> it.getMetricRegistryInfo().getMetricsComponentName().equals(component))
        .filter(it -> it.getMetricRegistryInfo().getPrefix().equals(member.toString()));
  }
}
