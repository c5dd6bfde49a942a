package io.silkkv.ops.bench.report;

import io.silkkv.ops.bench.load.figures.BadSeconds;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import java.util.List;

/**
 * The figures of a result row, in the order of the file. {@link #json} is the field's name there
 * and never changes its meaning.
 */
public enum Metric {
  /** Operations that the schedule asked for, per second of it; unknown in a closed loop. */
  OFFERED_PER_S("offered_per_s", "offered", Unit.PER_SECOND, Better.NEITHER, Scope.OPERATION),
  /** Operations that ended without an error, per second. */
  OPS_PER_S("ops_per_s", "done", Unit.PER_SECOND, Better.MORE, Scope.OPERATION),
  P50_US("p50_us", "p50", Unit.MICROS, Better.LESS, Scope.OPERATION),
  P90_US("p90_us", "p90", Unit.MICROS, Better.LESS, Scope.OPERATION),
  P99_US("p99_us", "p99", Unit.MICROS, Better.LESS, Scope.OPERATION),
  /** The highest p99 of any ten seconds in a row, of all rounds. */
  WORST_P99_US("worst_p99_us", "worst p99", Unit.MICROS, Better.LESS, Scope.OPERATION),
  P999_US("p999_us", "p99.9", Unit.MICROS, Better.LESS, Scope.OPERATION),
  P9999_US("p9999_us", "p99.99", Unit.MICROS, Better.LESS, Scope.OPERATION),
  MAX_US("max_us", "max", Unit.MICROS, Better.LESS, Scope.OPERATION),
  /** A bound on the p99 of the attempts to write that SilkKV's nodes admitted, by their count. */
  ADMITTED_US("admitted_us", "admitted p99", Unit.MICROS, Better.LESS, Scope.RUN),
  /** Seconds whose p99 is over ten times the median second's; see {@link BadSeconds}. */
  BAD_SECONDS("bad_seconds", "bad s", Unit.COUNT, Better.LESS, Scope.OPERATION),
  /** Those of them in which a processor of the machine stood still; see {@link BadSeconds}. */
  BAD_SECONDS_MACHINE(
      "bad_seconds_machine", "machine's", Unit.COUNT, Better.NEITHER, Scope.OPERATION),
  /**
   * Time until the p99 was ten times that of the beginning, and stayed so; see {@link BadSeconds}.
   */
  HELD_S("held_s", "held", Unit.SECONDS, Better.MORE, Scope.OPERATION),
  /** All times of at least 100 ms in which the operation was due and none was answered. */
  STALL_MS("stall_ms", "stalled", Unit.MILLIS, Better.LESS, Scope.OPERATION),
  /** Longest time without a success after a fault was made to happen. */
  UNAVAILABLE_MS("unavailable_ms", "unavailable", Unit.MILLIS, Better.LESS, Scope.RUN),
  /** From the fault until the rate was 80 % of the one before it again. */
  RATE_BACK_MS("rate_back_ms", "rate back", Unit.MILLIS, Better.LESS, Scope.RUN),
  /** From the return of a follower until it had caught up. */
  CATCH_UP_S("catch_up_s", "caught up", Unit.SECONDS, Better.LESS, Scope.RUN),
  /** Log entries that the slowest replica had yet to apply, at most. */
  FOLLOWER_LAG("follower_lag", "follower lag", Unit.COUNT, Better.LESS, Scope.RUN),
  /** Terms that began under the load. */
  LEADER_CHANGES("leader_changes", "leader changes", Unit.COUNT, Better.LESS, Scope.RUN),
  /** Members whose process had ended when the load did. */
  EXITED("exited", "exited", Unit.COUNT, Better.LESS, Scope.RUN),
  /** The largest replica's bytes on level 0 at the end of a peak. */
  LEVEL0_BYTES_PEAK("level0_bytes_peak", "level 0, peak", Unit.BYTES, Better.LESS, Scope.RUN),
  /** The same when the load ended. */
  LEVEL0_BYTES_END("level0_bytes_end", "level 0", Unit.BYTES, Better.LESS, Scope.RUN),
  /** The largest replica's debt at the end of a peak. */
  DEBT_BYTES_PEAK("debt_bytes_peak", "debt, peak", Unit.BYTES, Better.LESS, Scope.RUN),
  /** Bytes that compaction still had to move when the load ended. */
  DEBT_BYTES_END("debt_bytes_end", "debt", Unit.BYTES, Better.LESS, Scope.RUN),
  /** Time after the load until no internal work was left. */
  DRAIN_S("drain_s", "drain", Unit.SECONDS, Better.LESS, Scope.RUN),
  /** Bytes written to the device per byte that was put. */
  WRITE_AMP("write_amp", "write amp", Unit.RATIO, Better.LESS, Scope.RUN),
  /** Bytes read from the device per byte that was got. */
  READ_AMP("read_amp", "read amp", Unit.RATIO, Better.LESS, Scope.RUN),
  /** Bytes on the device per byte of live data. */
  SPACE_AMP("space_amp", "space amp", Unit.RATIO, Better.LESS, Scope.RUN),
  /** The same, as the mean of all seconds. */
  SPACE_MEAN("space_mean", "mean space", Unit.RATIO, Better.LESS, Scope.RUN),
  /** The same, in the fullest second. */
  SPACE_HIGHEST("space_highest", "highest space", Unit.RATIO, Better.LESS, Scope.RUN),
  /**
   * A node's SST and blob files for each byte that they take when fully merged; the mean of all
   * seconds.
   */
  TREE_MEAN("tree_mean", "mean tree", Unit.RATIO, Better.LESS, Scope.RUN),
  /** The same, in the fullest second. */
  TREE_HIGHEST("tree_highest", "highest tree", Unit.RATIO, Better.LESS, Scope.RUN),
  /** Bytes that a device read and wrote per byte that was put, by the kernel's counters. */
  DEVICE_AMP("device_amp", "device/put", Unit.RATIO, Better.LESS, Scope.RUN),
  /** {@link BacklogTrend#cycles} after the last round. */
  COMPACTION_CYCLES("compaction_cycles", "cycles", Unit.COUNT, Better.NEITHER, Scope.RUN),
  /** {@link BacklogTrend#growthPercent} after the last round. */
  BACKLOG_GROWTH_PERCENT(
      "backlog_growth_percent", "backlog growth", Unit.PERCENT, Better.NEITHER, Scope.RUN),
  /** The highest worst p99 with which a rate of peaks is held. */
  TAIL_LIMIT_US("tail_limit_us", "limit", Unit.MICROS, Better.NEITHER, Scope.RUN),
  CPU_S("cpu_s", "CPU", Unit.SECONDS, Better.LESS, Scope.RUN),
  /** Of all servers, without their JIT compilers. */
  CPU_PER_CALL_US("cpu_per_call_us", "CPU/call", Unit.MICROS, Better.LESS, Scope.RUN),
  /** The idle share of the machine's CPUs in a peak. */
  CPU_IDLE_PERCENT("cpu_idle_percent", "CPU idle", Unit.PERCENT, Better.NEITHER, Scope.RUN),
  /** The share that the host of a virtual machine took. */
  CPU_STOLEN_PERCENT("cpu_stolen_percent", "stolen", Unit.PERCENT, Better.NEITHER, Scope.RUN),
  /** The most memory that any server was allowed, page cache included. */
  MEMORY_LIMIT_BYTES("memory_limit_bytes", "memory", Unit.BYTES, Better.NEITHER, Scope.RUN),
  /** Reads and writes of one node's flushes and compactions. */
  BACKGROUND_BYTES_PER_S(
      "background_bytes_per_s", "background", Unit.BYTES_PER_SECOND, Better.LESS, Scope.RUN),
  /** Reads and writes of one node's volume, by the kernel's counters. */
  DEVICE_IOPS("device_iops", "IOPS", Unit.PER_SECOND, Better.NEITHER, Scope.RUN),
  /** Their bytes. */
  DEVICE_BYTES_PER_S(
      "device_bytes_per_s", "device", Unit.BYTES_PER_SECOND, Better.NEITHER, Scope.RUN),
  /** Requests that the I/O scheduler counted, for each that the kernel did. */
  COUNTED_REQUESTS("counted_requests", "IOPS counted", Unit.RATIO, Better.NEITHER, Scope.RUN),
  /** The same of bytes. */
  COUNTED_BYTES("counted_bytes", "bytes counted", Unit.RATIO, Better.NEITHER, Scope.RUN),
  /** The highest rate that kept the worst p99 within its limit. */
  CAPACITY_PER_S("capacity_per_s", "capacity", Unit.PER_SECOND, Better.MORE, Scope.RUN),
  /** The offered rate of a step of an overload, in capacities. */
  LOAD_FACTOR("load_factor", "capacities", Unit.RATIO, Better.NEITHER, Scope.RUN),
  /** The calls of such a step that the generator really sent. */
  SENT_PER_S("sent_per_s", "sent", Unit.PER_SECOND, Better.NEITHER, Scope.RUN),
  /** Those that succeeded within the deadline, counted from when they were due. */
  GOODPUT_PER_S("goodput_per_s", "goodput", Unit.PER_SECOND, Better.MORE, Scope.RUN),
  /** Those that failed, or succeeded too late. */
  FAILED_PER_S("failed_per_s", "failed", Unit.PER_SECOND, Better.LESS, Scope.RUN),
  /** The share of those failures that are writes with an unknown outcome. */
  UNKNOWN_PERCENT("unknown_percent", "unknown", Unit.PERCENT, Better.LESS, Scope.RUN),
  /** The share of calls that succeed in time, from one deadline after the end of an overload. */
  RECOVERED_PERCENT("recovered_percent", "recovered", Unit.PERCENT, Better.MORE, Scope.RUN),
  /** How long the event beside the load took. */
  EVENT_S("event_s", "event", Unit.SECONDS, Better.NEITHER, Scope.RUN),
  /** CPU time per second of one server, without load. */
  IDLE_CPU_MS("idle_cpu_ms", "idle CPU/s", Unit.MILLIS, Better.LESS, Scope.RUN),
  /** Threads of one server, without load. */
  IDLE_THREADS("idle_threads", "threads", Unit.COUNT, Better.LESS, Scope.RUN),
  RSS_PEAK_BYTES("rss_peak_bytes", "RSS peak", Unit.BYTES, Better.LESS, Scope.RUN),
  GC_PAUSE_MAX_MS("gc_pause_max_ms", "GC max", Unit.MILLIS, Better.LESS, Scope.RUN),
  SAFEPOINT_MAX_MS("safepoint_max_ms", "safepoint", Unit.MILLIS, Better.LESS, Scope.RUN),
  ERRORS("errors", "errors", Unit.COUNT, Better.LESS, Scope.OPERATION),
  /** Operations without an answer when the run ended; then high percentiles are lower bounds. */
  UNANSWERED("unanswered", "no answer", Unit.COUNT, Better.LESS, Scope.OPERATION),
  /** Reads that did not return what was written; any makes the run invalid. */
  ORACLE_MISMATCHES("oracle_mismatches", "wrong", Unit.COUNT, Better.LESS, Scope.RUN);

  private final String json;
  private final String title;
  private final Unit unit;
  private final Better better;
  private final Scope scope;

  /** Which direction is an improvement. */
  public enum Better {
    MORE,
    LESS,
    NEITHER
  }

  /** Whether the figure belongs to one operation or to the whole run with all its operations. */
  public enum Scope {
    OPERATION,
    RUN
  }

  Metric(String json, String title, Unit unit, Better better, Scope scope) {
    this.json = json;
    this.title = title;
    this.unit = unit;
    this.better = better;
    this.scope = scope;
  }

  /** The field's name in JSON. */
  public String json() {
    return json;
  }

  /** The column's heading. */
  public String title() {
    return title;
  }

  public Unit unit() {
    return unit;
  }

  public Better better() {
    return better;
  }

  public Scope scope() {
    return scope;
  }

  /**
   * Whether rounds are added up instead of being represented by their median: a fault must not
   * disappear because most rounds were without one.
   */
  boolean addsUp() {
    return this == ERRORS
        || this == UNANSWERED
        || this == ORACLE_MISMATCHES
        || this == LEADER_CHANGES;
  }

  /** The figure that stands for these rounds. */
  Figure join(List<Double> rounds) {
    return switch (this) {
      case WORST_P99_US, SPACE_HIGHEST, TREE_HIGHEST -> Figure.worst(rounds);
      // The median round may be one without a compaction.
      case DEVICE_AMP, SPACE_MEAN, TREE_MEAN, BACKGROUND_BYTES_PER_S -> Figure.mean(rounds);
      case COMPACTION_CYCLES, BACKLOG_GROWTH_PERCENT -> Figure.of(rounds.get(rounds.size() - 1));
      default -> addsUp() ? Figure.sum(rounds) : Figure.median(rounds);
    };
  }
}
