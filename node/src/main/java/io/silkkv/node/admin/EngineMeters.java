package io.silkkv.node.admin;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.EngineStats.Backlog;
import io.silkkv.engine.api.EngineStats.Stall;
import io.silkkv.engine.api.EngineStats.Written;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.replica.Replica;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Meters of the engines of a node. */
final class EngineMeters {
  private static final Logger LOG = LoggerFactory.getLogger(EngineMeters.class);
  private static final int LEVELS = 7;

  private final Families<EngineStats> all;

  private EngineMeters(ReplicaDirectory replicas) {
    all = new Families<>("shard", () -> read(replicas));
    addStats();
    addBlobs();
    addAmplifications();
    addWriteRate();
    addReads();
    for (int level = 0; level < LEVELS; level++) {
      addLevel(level);
      addWritten(level);
    }
  }

  static Families<EngineStats> of(ReplicaDirectory replicas) {
    return new EngineMeters(replicas).all;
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

  private void addStats() {
    all.gauge("silkkv.engine.memtable.bytes", "Bytes in memtables", EngineStats::memtableBytes);
    all.gauge(
        "silkkv.engine.memtables.waiting",
        "Memtables that wait for their flush",
        EngineStats::waitingMemtables);
    all.gauge("silkkv.engine.views", "Open read views", EngineStats::openViews);
    all.gauge(
        "silkkv.engine.obsolete.bytes",
        "Bytes in files that only views or checkpoints still need",
        EngineStats::obsoleteBytes);
    all.gauge(
        "silkkv.engine.debt.bytes",
        "Bytes that compaction has to write until no level is due for its size",
        EngineStats::debtBytes);
    all.gauge(
        "silkkv.engine.space.amplification",
        "Bytes on disk for each byte of keys and values that is alive, an estimate",
        EngineStats::spaceAmplification);
    all.gauge(
        "silkkv.engine.base.level", "The level that L0 is merged into", EngineStats::baseLevel);
    all.gauge(
        "silkkv.engine.damaged.tables",
        "Files with a part that cannot be read; restore this replica from a healthy one",
        EngineStats::damagedTables);
    all.counter(
        "silkkv.engine.scrubbed.bytes",
        "Bytes verified in the background",
        EngineStats::scrubbedBytes);
    all.counter("silkkv.engine.flushes", "Flushes", EngineStats::flushes);
    all.counter(
        "silkkv.engine.flushed.bytes", "Bytes written by flushes", EngineStats::flushedBytes);
    all.counter("silkkv.engine.compactions", "Compactions", EngineStats::compactions);
    all.counter(
        "silkkv.engine.compacted.bytes",
        "Bytes written by compactions",
        EngineStats::compactedBytes);
  }

  private void addBlobs() {
    all.gauge("silkkv.engine.blob.files", "Blob files", stats -> stats.blobs().files());
    all.gauge(
        "silkkv.engine.blob.bytes",
        "Bytes of blob files on disk, which the levels include",
        stats -> stats.blobs().bytes());
    all.gauge(
        "silkkv.engine.blob.garbage.bytes",
        "Bytes of dead values in blob files",
        stats -> stats.blobs().garbageBytes());
  }

  private void addAmplifications() {
    all.gauge(
        "silkkv.engine.idle.debt.bytes",
        "Bytes that move towards the last level once nothing has been flushed for a while",
        EngineStats::idleDebtBytes);
    all.gauge(
        "silkkv.engine.write.amplification",
        "Bytes written to files for each byte that was flushed",
        EngineStats::writeAmplification);
    all.gauge(
        "silkkv.engine.read.amplification",
        "Files that a lookup of a key may have to ask",
        EngineStats::readAmplification);
    for (EngineStats.StallCause cause : EngineStats.StallCause.values()) {
      Map<String, String> labels = Map.of("cause", cause.name().toLowerCase(Locale.ROOT));
      all.counter(
          "silkkv.engine.stalls",
          "How often the engine began to refuse new writes",
          labels,
          stall(cause, Stall::count));
      all.counter(
          "silkkv.engine.stall.seconds",
          "How long the engine refused new writes",
          labels,
          now -> stall(cause, Stall::nanos).applyAsDouble(now) / 1e9);
    }
  }

  private void addWriteRate() {
    for (Backlog backlog : EnumSet.complementOf(EnumSet.of(Backlog.NONE))) {
      all.gauge(
          "silkkv.engine.write.rate.bytes",
          "Bytes a second that the engine may take, if this backlog allows the least; else 0",
          Map.of("backlog", backlog.name().toLowerCase(Locale.ROOT)),
          now ->
              now.writeRate().limitedBy() == backlog
                  ? (double) now.writeRate().bytesPerSecond()
                  : 0);
    }
  }

  private void addReads() {
    readCounter("memtable", EngineStats.Reads::memtable);
    readCounter("absent", EngineStats.Reads::absent);
    for (int level = 0; level < LEVELS; level++) {
      int at = level;
      readCounter("l" + level, reads -> at < reads.levels().size() ? reads.levels().get(at) : 0);
    }
    all.counter(
        "silkkv.engine.reads.cached",
        "Lookups that no memtable answered and that needed no read of a file",
        now -> now.reads().cached());
  }

  private void readCounter(String source, ToLongFunction<EngineStats.Reads> value) {
    all.counter(
        "silkkv.engine.reads",
        "Lookups of single keys by where they found their answer",
        Map.of("source", source),
        now -> value.applyAsLong(now.reads()));
  }

  private static ToDoubleFunction<EngineStats> stall(
      EngineStats.StallCause cause, ToLongFunction<Stall> value) {
    return now ->
        now.stalls().stream().filter(stall -> stall.cause() == cause).mapToLong(value).sum();
  }

  /** As in "Optimizing Space Amplification in RocksDB" (CIDR 2017), figures 6 to 11. */
  private void addWritten(int level) {
    all.counter(
        "silkkv.engine.level.compactions",
        "Compactions into a level",
        Map.of("level", Integer.toString(level)),
        ofLevel(level, each -> each.compacted().jobs()));
    addWritten(level, "new", Written::fresh);
    addWritten(level, "updated", Written::updated);
    addWritten(level, "copied", Written::copied);
  }

  private void addWritten(int level, String kind, ToLongFunction<Written> value) {
    all.counter(
        "silkkv.engine.level.written.bytes",
        "Bytes that compactions wrote to a level, by what they are to it",
        Map.of("level", Integer.toString(level), "kind", kind),
        ofLevel(level, each -> value.applyAsLong(each.compacted())));
  }

  private void addLevel(int level) {
    levelGauge(level, "silkkv.engine.level.files", "Files of a level", EngineStats.Level::files);
    levelGauge(
        level, "silkkv.engine.level.bytes", "Bytes of a level on disk", EngineStats.Level::bytes);
    levelGauge(
        level,
        "silkkv.engine.level.target.bytes",
        "Bytes that a level may have; 0 for the first and the last level, and for one that is"
            + " to be emptied",
        EngineStats.Level::targetBytes);
    levelGauge(
        level,
        "silkkv.engine.level.raw.bytes",
        "Bytes of the keys and values of a level before compression",
        EngineStats.Level::rawBytes);
    levelGauge(
        level,
        "silkkv.engine.level.entries",
        "Entries of a level, all versions of a key counted",
        EngineStats.Level::entries);
    levelGauge(
        level,
        "silkkv.engine.level.deletions",
        "Deletions among the entries of a level",
        EngineStats.Level::deletions);
  }

  private void levelGauge(
      int level, String name, String description, ToLongFunction<EngineStats.Level> value) {
    all.gauge(name, description, Map.of("level", Integer.toString(level)), ofLevel(level, value));
  }

  private static ToDoubleFunction<EngineStats> ofLevel(
      int level, ToLongFunction<EngineStats.Level> value) {
    return now ->
        now.levels().stream().filter(each -> each.level() == level).mapToLong(value).sum();
  }
}
