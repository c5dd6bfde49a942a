package io.silkkv.node.observe.metrics;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.EngineStats.Backlog;
import io.silkkv.engine.api.EngineStats.Level;
import io.silkkv.engine.api.EngineStats.Stall;
import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.replica.Replica;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics of a node's engines. */
final class EngineMeters {
  private static final Logger LOG = LoggerFactory.getLogger(EngineMeters.class);
  private static final int LEVELS = 7;

  private EngineMeters() {}

  static void add(NodeMetrics metrics, ReplicaDirectory replicas) {
    MetricFamilies<EngineStats> all = metrics.by("shard", () -> read(replicas));
    addFiles(all);
    addWork(all);
    for (int level = 0; level < LEVELS; level++) {
      addLevel(all, level);
    }
  }

  private static Map<Long, EngineStats> read(ReplicaDirectory replicas) {
    Map<Long, EngineStats> now = new LinkedHashMap<>();
    for (Replica replica : replicas.replicas()) {
      try {
        now.put(replica.shardId(), replica.engine().stats());
      } catch (EngineClosedException e) {
        LOG.debug("the engine of shard {} is being built or replaced", replica.shardId(), e);
      }
    }
    return now;
  }

  private static void addFiles(MetricFamilies<EngineStats> all) {
    all.gauge("engine_memtable_bytes", EngineStats::memtableBytes);
    all.gauge("engine_memtables_waiting", EngineStats::waitingMemtables);
    all.gauge("engine_views", EngineStats::openViews);
    all.gauge("engine_obsolete_bytes", EngineStats::obsoleteBytes);
    all.gauge("engine_debt_bytes", EngineStats::debtBytes);
    all.gauge("engine_idle_debt_bytes", EngineStats::idleDebtBytes);
    all.gauge("engine_space_amplification", EngineStats::spaceAmplification);
    all.gauge("engine_write_amplification", EngineStats::writeAmplification);
    all.gauge("engine_read_amplification", EngineStats::readAmplification);
    all.gauge("engine_base_level", EngineStats::baseLevel);
    all.gauge("engine_damaged_tables", EngineStats::damagedTables);
    all.gauge("engine_blob_files", now -> now.blobs().files());
    all.gauge("engine_blob_bytes", now -> now.blobs().bytes());
    all.gauge("engine_blob_garbage_bytes", now -> now.blobs().garbageBytes());
  }

  private static void addWork(MetricFamilies<EngineStats> all) {
    all.counter("engine_scrubbed_bytes", EngineStats::scrubbedBytes);
    all.counter("engine_flushes", EngineStats::flushes);
    all.counter("engine_flushed_bytes", EngineStats::flushedBytes);
    all.counter("engine_compactions", EngineStats::compactions);
    all.counter("engine_compacted_bytes", EngineStats::compactedBytes);
    all.with("source", "memtable").counter("engine_reads", now -> now.reads().memtable());
    all.with("source", "absent").counter("engine_reads", now -> now.reads().absent());
    all.counter("engine_reads_cached", now -> now.reads().cached());
    for (EngineStats.StallCause cause : EngineStats.StallCause.values()) {
      MetricFamilies<EngineStats> one = all.with("cause", cause);
      Function<EngineStats, Stream<Stall>> stalls =
          now -> now.stalls().stream().filter(stall -> stall.cause() == cause);
      one.counter("engine_stalls", sum(stalls, Stall::count));
      one.counter("engine_stall_seconds", sum(stalls, stall -> stall.nanos() / 1e9));
    }
    for (Backlog backlog : EnumSet.complementOf(EnumSet.of(Backlog.NONE))) {
      all.with("backlog", backlog)
          .gauge(
              "engine_write_rate_bytes",
              now -> now.writeRate().limitedBy() == backlog ? now.writeRate().bytesPerSecond() : 0);
    }
  }

  private static void addLevel(MetricFamilies<EngineStats> engines, int number) {
    Function<EngineStats, Stream<Long>> reads =
        now -> now.reads().levels().stream().skip(number).limit(1);
    engines.with("source", "l" + number).counter("engine_reads", sum(reads, Long::doubleValue));
    MetricFamilies<EngineStats> all = engines.with("level", number);
    Function<EngineStats, Stream<Level>> level =
        now -> now.levels().stream().filter(each -> each.level() == number);
    all.gauge("engine_level_files", sum(level, Level::files));
    all.gauge("engine_level_bytes", sum(level, Level::bytes));
    all.gauge("engine_level_target_bytes", sum(level, Level::targetBytes));
    all.gauge("engine_level_raw_bytes", sum(level, Level::rawBytes));
    all.gauge("engine_level_entries", sum(level, Level::entries));
    all.gauge("engine_level_deletions", sum(level, Level::deletions));
    // As in "Optimizing Space Amplification in RocksDB" (CIDR 2017), figures 6 to 11.
    Function<EngineStats, Stream<Written>> written = now -> level.apply(now).map(Level::compacted);
    all.counter("engine_level_compactions", sum(written, Written::jobs));
    String name = "engine_level_written_bytes";
    all.with("kind", "new").counter(name, sum(written, Written::fresh));
    all.with("kind", "updated").counter(name, sum(written, Written::updated));
    all.with("kind", "copied").counter(name, sum(written, Written::copied));
  }

  private static <P> ToDoubleFunction<EngineStats> sum(
      Function<EngineStats, Stream<P>> parts, ToDoubleFunction<P> statistic) {
    return now -> parts.apply(now).mapToDouble(statistic).sum();
  }
}
