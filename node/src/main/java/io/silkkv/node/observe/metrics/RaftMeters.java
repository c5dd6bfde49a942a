package io.silkkv.node.observe.metrics;

import io.silkkv.raftsm.ratis.metrics.RaftMetrics.Kind;
import io.silkkv.raftsm.ratis.metrics.RaftMetrics.Sample;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * What the Raft library counts, with the number of each group as the shard. It keeps dozens of
 * metrics for each group; these are the ones that tell why replication is slow.
 */
final class RaftMeters {
  private static final String GROUP = "@group-";

  /** What identifies a metric among the samples. */
  private record Key(String component, String statistic, Kind kind) {}

  private final MetricFamilies<Map<Key, Double>> all;
  private final String component;

  private RaftMeters(MetricFamilies<Map<Key, Double>> all, String component) {
    this.all = all;
    this.component = component;
  }

  static MetricFamilies<?> of(Supplier<List<Sample>> samples) {
    MetricFamilies<Map<Key, Double>> all =
        new MetricFamilies<>("shard", () -> byGroup(samples.get()));
    RaftMeters log = new RaftMeters(all, "log_worker");
    log.timer("log_sync", "syncTime");
    log.timer("log_flush", "flushTime");
    log.timer("log_queueing", "enqueuedTime");
    log.timer("log_queue_full", "queueingDelay");
    log.timer("log_segment_open", "startlogsegmentExecutionTime");
    log.timer("log_segment_close", "finalizelogsegmentExecutionTime");
    log.timer("log_append", "appendEntryLatency");
    log.gauge("log_sync_entries", "syncBatchSize");
    log.gauge("log_queue", "dataQueueSize");
    log.gauge("log_bytes", "closedSegmentsSizeInBytes");
    log.gauge("log_open_bytes", "openSegmentSizeInBytes");
    log.counter("log_cache_misses", "cacheMissCount");
    RaftMeters votes = new RaftMeters(all, "leader_election");
    votes.counter("elections", "electionCount");
    votes.counter("election_timeouts", "timeoutCount");
    votes.timer("election", "electionTime");
    RaftMeters server = new RaftMeters(all, "server");
    server.timer("follower_append", "follower_append_entry_latency");
    server.gauge("pending_entries", "numPendingRequestInQueue");
    server.counter("limit_hits", "numResourceLimitHits");
    return all;
  }

  private void timer(String name, String statistic) {
    all.timer(
        "raft_" + name, value(statistic, Kind.TIMER_COUNT), value(statistic, Kind.TIMER_NANOS));
  }

  private void gauge(String name, String statistic) {
    all.gauge("raft_" + name, value(statistic, Kind.GAUGE));
  }

  private void counter(String name, String statistic) {
    all.counter("raft_" + name, value(statistic, Kind.COUNTER));
  }

  private static Map<Long, Map<Key, Double>> byGroup(List<Sample> samples) {
    Map<Long, Map<Key, Double>> groups = new TreeMap<>();
    for (Sample sample : samples) {
      int at = sample.member().indexOf(GROUP);
      if (at >= 0) {
        long number = Long.parseLong(sample.member().substring(at + GROUP.length()), 16);
        groups
            .computeIfAbsent(number, first -> new HashMap<>())
            .merge(
                new Key(sample.component(), sample.name(), sample.kind()),
                sample.value(),
                Double::sum);
      }
    }
    return groups;
  }

  private ToDoubleFunction<Map<Key, Double>> value(String statistic, Kind kind) {
    Key key = new Key(component, statistic, kind);
    return values -> values.getOrDefault(key, 0.0);
  }
}
