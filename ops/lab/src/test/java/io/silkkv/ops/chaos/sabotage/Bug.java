package io.silkkv.ops.chaos.sabotage;

import io.silkkv.ops.chaos.run.ChaosPlan;
import java.time.Duration;
import java.util.List;

/** Bugs that the suite must find, the faults under which they show, and who must see them. */
enum Bug {
  /** Writes are acknowledged when the leader alone has them. */
  ACK_BEFORE_QUORUM(
      "partition-majority",
      ChaosPlan.Order.RANDOM,
      Bug.ELECTION_MILLIS,
      "linearizability",
      "exactly-once",
      "set and scans",
      "counters",
      "watches"),
  /** Old leaders and followers answer reads from what they have. */
  READ_WITHOUT_LEASE(
      "partition-majority",
      ChaosPlan.Order.RANDOM,
      Bug.ELECTION_MILLIS,
      "linearizability",
      "set and scans"),
  /** Voters elect another leader at once, while the old one still reads by its lease. */
  PROMISE_BROKEN(
      "partition-majority", ChaosPlan.Order.RANDOM, 0, "linearizability", "set and scans"),
  /**
   * Repeated writes are applied again. Where answers are late, clients repeat writes that were
   * applied; after a reset, the first attempt is often still on its way and shares its outcome.
   */
  SESSIONS_LOST(
      "resets,late-answers",
      ChaosPlan.Order.RANDOM,
      0,
      "linearizability",
      "exactly-once",
      "versions",
      "counters"),
  /** What was applied before a split is applied again after it, in both shards. */
  SESSIONS_LOST_IN_A_SPLIT(
      "splits",
      ChaosPlan.Order.RANDOM,
      0,
      "linearizability",
      "exactly-once",
      "versions",
      "counters"),
  /** After a crash, replay begins behind what is in files. */
  FLUSHED_AHEAD(
      "flushes,kill-all",
      ChaosPlan.Order.TURNS,
      0,
      "linearizability",
      "exactly-once",
      "set and scans",
      "acknowledged for good",
      "replicas"),
  /** A group purges log that one of its shards has not flushed. */
  NEEDED_LOG_PURGED("kill-all", ChaosPlan.Order.RANDOM, 0, "lost shards"),
  /** A backup pins its shards while writes go on. */
  CUT_WITHOUT_HOLD("flushes", ChaosPlan.Order.RANDOM, 0, "backups"),

  /** A follower's thread appends what it has checked in an earlier term. */
  LATE_APPEND(
      "stalled-threads",
      ChaosPlan.Order.RANDOM,
      Bug.ELECTION_MILLIS,
      "replicas",
      "linearizability",
      "exactly-once",
      "set and scans",
      "acknowledged for good"),

  /** Keys live only half as long as they were told. */
  TTLS_HALVED("transfers", ChaosPlan.Order.RANDOM, 0, "expiry"),

  /** One change in a hundred reaches no watcher. */
  CHANGES_DROPPED("splits", ChaosPlan.Order.RANDOM, 0, "watches"),

  /** A commit succeeds though a key has appeared in a range that it has read. */
  RANGE_CONDITIONS_IGNORED("splits", ChaosPlan.Order.RANDOM, 0, "ranges"),

  /** What was deleted comes back when memory goes to a file. */
  TOMBSTONES_DROPPED("flushes", ChaosPlan.Order.RANDOM, 0, "linearizability", "set and scans"),
  /** A start takes live blob files for leftovers. */
  BLOB_FILES_DROPPED("flushes,kill-all", ChaosPlan.Order.RANDOM, 0, "lost shards"),
  /** Entries are acknowledged while they are in the page cache only. */
  ACK_BEFORE_FSYNC(
      "power-cut",
      ChaosPlan.Order.RANDOM,
      0,
      "linearizability",
      "exactly-once",
      "set and scans",
      "acknowledged for good",
      "lost shards");

  /** Long enough that the others elect a leader, and clients write there. */
  private static final int ELECTION_MILLIS = 4_000;

  /** Strikes go on until the bug is found; this long when it is not found. */
  private static final Duration LONGEST = Duration.ofMinutes(8);

  /** Names with commas between them. */
  private final String nemeses;

  private final ChaosPlan.Order order;
  private final int shortestHoldMillis;
  private final String checks;

  Bug(String nemeses, ChaosPlan.Order order, int shortestHoldMillis, String... checks) {
    this.nemeses = nemeses;
    this.order = order;
    this.shortestHoldMillis = shortestHoldMillis;
    this.checks = String.join(",", checks);
  }

  /** The nemeses that bring it to light. */
  List<String> nemeses() {
    return List.of(nemeses.split(",", -1));
  }

  /**
   * Logs stay, because a checkpoint would heal what a crash has left. But where files are lost, a
   * whole log would heal that.
   */
  List<String> settings() {
    if (this == PROMISE_BROKEN) {
      return List.of("cluster.lease-reads=true");
    }
    if (this == CUT_WITHOUT_HOLD) {
      return List.of("cluster.groups=2");
    }
    return this == NEEDED_LOG_PURGED || this == BLOB_FILES_DROPPED
        ? List.of(
            "cluster.groups=1",
            "raft.unflushed-log-bytes=16KiB",
            "raft.keep-log-entries=1",
            "engine.options=target-file-bytes=64KiB")
        : List.of("engine.memtable-bytes=2MiB", "raft.keep-log-entries=100000");
  }

  /** Of each node's own device; 0 for none. */
  long diskBytes() {
    return this == ACK_BEFORE_FSYNC ? 512L << 20 : 0;
  }

  ChaosPlan.Order order() {
    return order;
  }

  /** How long they strike; in turns, each strikes once. */
  Duration length() {
    return order == ChaosPlan.Order.TURNS ? Duration.ZERO : LONGEST;
  }

  /** How long a fault must last at least. */
  Duration shortestHold() {
    return Duration.ofMillis(shortestHoldMillis);
  }

  /** The checks that can tell. */
  List<String> checks() {
    return List.of(checks.split(",", -1));
  }
}
