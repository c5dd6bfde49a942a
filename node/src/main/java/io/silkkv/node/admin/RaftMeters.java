package io.silkkv.node.admin;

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
 * figures for each group; these are the ones that tell why replication is slow.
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
  private record Key(String component, String figure, Kind kind) {}

  private RaftMeters() {}

  static Families<?> of(Supplier<List<Sample>> samples) {
    Families<Map<Key, Double>> all = new Families<>("shard", () -> byGroup(samples.get()));
    for (Shown shown : SHOWN) {
      String name = "silkkv.raft." + shown.meter();
      String help = shown.description();
      switch (shown.shape()) {
        case TIMER ->
            all.timer(name, help, value(shown, Kind.TIMER_COUNT), value(shown, Kind.TIMER_NANOS));
        case COUNTER -> all.counter(name, help, value(shown, Kind.COUNTER));
        case GAUGE -> all.gauge(name, help, value(shown, Kind.GAUGE));
      }
    }
    return all;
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

  private static ToDoubleFunction<Map<Key, Double>> value(Shown shown, Kind kind) {
    Key key = new Key(shown.component(), shown.figure(), kind);
    return values -> values.getOrDefault(key, 0.0);
  }
}
