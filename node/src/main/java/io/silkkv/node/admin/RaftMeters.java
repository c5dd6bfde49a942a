package io.silkkv.node.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.silkkv.raftsm.metrics.RaftMetrics;
import io.silkkv.raftsm.metrics.RaftMetrics.Kind;
import io.silkkv.raftsm.metrics.RaftMetrics.Sample;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What the Raft library counts, by shard. It keeps dozens of figures for each group; these are the
 * ones that tell why replication is slow. Confined to the scraping thread.
 */
final class RaftMeters {
  private static final String GROUP = "@group-";

  /** How a figure of the library is shown. */
  private enum Shape {
    TIMER,
    COUNTER,
    GAUGE
  }

  /**
   * A figure that is shown.
   *
   * @param component the library's part
   * @param figure its name there
   * @param meter our name
   */
  private record Shown(
      String component, String figure, String meter, Shape shape, String description) {}

  private static final List<Shown> SHOWN =
      List.of(
          new Shown("log_worker", "syncTime", "log.sync", Shape.TIMER, "Syncs of the log"),
          new Shown("log_worker", "flushTime", "log.flush", Shape.TIMER, "Writes with their sync"),
          new Shown(
              "log_worker",
              "enqueuedTime",
              "log.queueing",
              Shape.TIMER,
              "Time until the log's thread took an entry"),
          new Shown(
              "log_worker",
              "queueingDelay",
              "log.queue.full",
              Shape.TIMER,
              "Waits for room in the log's queue"),
          new Shown(
              "log_worker",
              "startlogsegmentExecutionTime",
              "log.segment.open",
              Shape.TIMER,
              "Creations of a segment, with its preallocation"),
          new Shown(
              "log_worker",
              "finalizelogsegmentExecutionTime",
              "log.segment.close",
              Shape.TIMER,
              "Closings of a segment, with its fsync"),
          new Shown(
              "log_worker",
              "appendEntryLatency",
              "log.append",
              Shape.TIMER,
              "From the request to write an entry to its sync"),
          new Shown(
              "log_worker", "syncBatchSize", "log.sync.entries", Shape.GAUGE, "Entries of a sync"),
          new Shown(
              "log_worker", "dataQueueSize", "log.queue", Shape.GAUGE, "Entries to be written"),
          new Shown(
              "log_worker",
              "closedSegmentsSizeInBytes",
              "log.bytes",
              Shape.GAUGE,
              "Size of the closed files of the log"),
          new Shown(
              "log_worker",
              "openSegmentSizeInBytes",
              "log.open.bytes",
              Shape.GAUGE,
              "Size of the file of the log that is being written"),
          new Shown(
              "log_worker",
              "cacheMissCount",
              "log.cache.misses",
              Shape.COUNTER,
              "Entries read from the disk, for followers that are behind"),
          new Shown(
              "leader_election",
              "electionCount",
              "elections",
              Shape.COUNTER,
              "Elections held here"),
          new Shown(
              "leader_election",
              "timeoutCount",
              "election.timeouts",
              Shape.COUNTER,
              "Silences of a leader that led to an election"),
          new Shown(
              "leader_election", "electionTime", "election", Shape.TIMER, "Elections held here"),
          new Shown(
              "server",
              "follower_append_entry_latency",
              "follower.append",
              Shape.TIMER,
              "Requests of the leader that were answered here"),
          new Shown(
              "server",
              "numPendingRequestInQueue",
              "pending.entries",
              Shape.GAUGE,
              "Entries that wait for a majority"),
          new Shown(
              "server",
              "numResourceLimitHits",
              "limit.hits",
              Shape.COUNTER,
              "Entries refused because too many waited"));

  /** What identifies a figure among the samples. */
  private record Key(long shardId, String component, String figure, Kind kind) {}

  private final MeterRegistry registry;
  private final Supplier<List<Sample>> samples;
  private final Map<Key, Double> values = new HashMap<>();
  private final Set<Long> shards = new HashSet<>();

  RaftMeters(MeterRegistry registry, Supplier<List<Sample>> samples) {
    this.registry = registry;
    this.samples = samples;
  }

  /** Takes the figures of this moment. */
  void refresh() {
    values.clear();
    for (Sample sample : samples.get()) {
      int group = sample.member().indexOf(GROUP);
      if (group < 0) {
        continue;
      }
      long shardId = Long.parseLong(sample.member().substring(group + GROUP.length()), 16);
      values.merge(
          new Key(shardId, sample.component(), sample.name(), sample.kind()),
          sample.value(),
          sample.kind() == Kind.TIMER_MAX_NANOS ? Math::max : Double::sum);
      if (shards.add(shardId)) {
        SHOWN.forEach(shown -> add(shardId, shown));
      }
    }
  }

  private void add(long shardId, Shown shown) {
    String name = "silkkv.raft." + shown.meter();
    String shard = Long.toString(shardId);
    switch (shown.shape()) {
      case TIMER -> {
        FunctionTimer.builder(
                name,
                this,
                meters -> (long) meters.value(shardId, shown, Kind.TIMER_COUNT),
                meters -> meters.value(shardId, shown, Kind.TIMER_NANOS),
                TimeUnit.NANOSECONDS)
            .description(shown.description())
            .tag("shard", shard)
            .register(registry);
      }
      case COUNTER ->
          FunctionCounter.builder(name, this, meters -> meters.value(shardId, shown, Kind.COUNTER))
              .description(shown.description())
              .tag("shard", shard)
              .register(registry);
      case GAUGE ->
          Gauge.builder(name, this, meters -> meters.value(shardId, shown, Kind.GAUGE))
              .description(shown.description())
              .tag("shard", shard)
              .register(registry);
    }
  }

  private double value(long shardId, Shown shown, Kind kind) {
    return values.getOrDefault(new Key(shardId, shown.component(), shown.figure(), kind), 0.0);
  }

  static RaftMeters ofThisProcess(MeterRegistry registry) {
    return new RaftMeters(registry, RaftMetrics::read);
  }
}
