package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Statistic;
import io.silkkv.ops.page.Unit;
import java.util.List;

/**
 * The statistics of a result row, in the order of the file. {@link #json} is the field's name there
 * and never changes its meaning.
 */
public enum Metric {
  /** Operations that the schedule asked for, per second of it; unknown in a closed loop. */
  OFFERED_PER_S("offered_per_s", "offered", Unit.PER_SECOND, Better.NEITHER),
  /** Operations that ended without an error, per second. */
  OPS_PER_S("ops_per_s", "done", Unit.PER_SECOND, Better.MORE),
  P50_US("p50_us", "p50", Unit.MICROS, Better.LESS),
  P99_US("p99_us", "p99", Unit.MICROS, Better.LESS),
  /** The highest p99 of any ten seconds in a row, of all rounds. */
  WORST_P99_US("worst_p99_us", "worst p99", Unit.MICROS, Better.LESS),
  P999_US("p999_us", "p99.9", Unit.MICROS, Better.LESS),
  MAX_US("max_us", "max", Unit.MICROS, Better.LESS),
  /** A bound on the p99 of the attempts to write that SilkKV's nodes admitted, by their count. */
  ADMITTED_US("admitted_us", "admitted p99", Unit.MICROS, Better.LESS),
  /** Log entries that the slowest replica had yet to apply, at most. */
  FOLLOWER_LAG("follower_lag", "follower lag", Unit.COUNT, Better.LESS),
  /** Members whose process had ended when the load did. */
  EXITED("exited", "exited", Unit.COUNT, Better.LESS),
  /** Bytes that compaction still had to move when the load ended. */
  DEBT_BYTES_END("debt_bytes_end", "debt", Unit.BYTES, Better.LESS),
  /** Bytes written to the device per byte that was put. */
  WRITE_AMP("write_amp", "write amp", Unit.RATIO, Better.LESS),
  /** Bytes on the device per byte of live data, as the mean of all seconds. */
  SPACE_MEAN("space_mean", "mean space", Unit.RATIO, Better.LESS),
  /** That ratio in the fullest second. */
  SPACE_HIGHEST("space_highest", "highest space", Unit.RATIO, Better.LESS),
  /** Bytes that a device read and wrote per byte that was put, by the kernel's counters. */
  DEVICE_AMP("device_amp", "device/put", Unit.RATIO, Better.LESS),
  /** {@link BacklogTrend#cycles} after the last round. */
  COMPACTION_CYCLES("compaction_cycles", "cycles", Unit.COUNT, Better.NEITHER),
  /** {@link BacklogTrend#growthPercent} after the last round. */
  BACKLOG_GROWTH_PERCENT("backlog_growth_percent", "backlog growth", Unit.PERCENT, Better.NEITHER),
  /** The highest worst p99 with which a rate of peaks is held. */
  TAIL_LIMIT_US("tail_limit_us", "limit", Unit.MICROS, Better.NEITHER),
  CPU_S("cpu_s", "CPU", Unit.SECONDS, Better.LESS),
  /** Of all servers, without their JIT compilers. */
  CPU_PER_CALL_US("cpu_per_call_us", "CPU/call", Unit.MICROS, Better.LESS),
  /** The idle share of the machine's CPUs in a peak. */
  CPU_IDLE_PERCENT("cpu_idle_percent", "CPU idle", Unit.PERCENT, Better.NEITHER),
  /** The share that the host of a virtual machine took. */
  CPU_STOLEN_PERCENT("cpu_stolen_percent", "stolen", Unit.PERCENT, Better.NEITHER),
  /** The most memory that any server was allowed, page cache included. */
  MEMORY_LIMIT_BYTES("memory_limit_bytes", "memory", Unit.BYTES, Better.NEITHER),
  /** Reads and writes of one node's flushes and compactions. */
  BACKGROUND_BYTES_PER_S(
      "background_bytes_per_s", "background", Unit.BYTES_PER_SECOND, Better.LESS),
  /** Reads and writes of one node's volume, by the kernel's counters. */
  DEVICE_IOPS("device_iops", "IOPS", Unit.PER_SECOND, Better.NEITHER),
  /** Their bytes. */
  DEVICE_BYTES_PER_S("device_bytes_per_s", "device", Unit.BYTES_PER_SECOND, Better.NEITHER),
  /** Requests that the I/O scheduler counted, for each that the kernel did. */
  COUNTED_REQUESTS("counted_requests", "IOPS counted", Unit.RATIO, Better.NEITHER),
  /** Bytes that it counted, for each that the kernel did. */
  COUNTED_BYTES("counted_bytes", "bytes counted", Unit.RATIO, Better.NEITHER),
  /** The highest rate that kept the worst p99 within its limit. */
  CAPACITY_PER_S("capacity_per_s", "capacity", Unit.PER_SECOND, Better.MORE),
  /** The offered rate of a step of an overload, in capacities. */
  LOAD_FACTOR("load_factor", "capacities", Unit.RATIO, Better.NEITHER),
  /** The calls of such a step that the generator really sent. */
  SENT_PER_S("sent_per_s", "sent", Unit.PER_SECOND, Better.NEITHER),
  /** Those that succeeded within the deadline, counted from when they were due. */
  GOODPUT_PER_S("goodput_per_s", "goodput", Unit.PER_SECOND, Better.MORE),
  /** Those that failed, or succeeded too late. */
  FAILED_PER_S("failed_per_s", "failed", Unit.PER_SECOND, Better.LESS),
  /** The share of those failures that are writes with an unknown outcome. */
  UNKNOWN_PERCENT("unknown_percent", "unknown", Unit.PERCENT, Better.LESS),
  /** The share of calls that succeed in time, from one deadline after the end of an overload. */
  RECOVERED_PERCENT("recovered_percent", "recovered", Unit.PERCENT, Better.MORE),
  /** How long the event beside the load took. */
  EVENT_S("event_s", "event", Unit.SECONDS, Better.NEITHER),
  /** The slowest call of any kind beside that event. */
  SLOWEST_US("slowest_us", "slowest", Unit.MICROS, Better.LESS),
  /** New terms of all groups during the load. */
  ELECTIONS("elections", "elections", Unit.COUNT, Better.LESS),
  ERRORS("errors", "errors", Unit.COUNT, Better.LESS),
  /** Operations without an answer when the run ended; then high percentiles are lower bounds. */
  UNANSWERED("unanswered", "no answer", Unit.COUNT, Better.LESS),
  /** Reads that did not return what was written; any makes the run invalid. */
  ORACLE_MISMATCHES("oracle_mismatches", "wrong", Unit.COUNT, Better.LESS);

  private final String json;
  private final String title;
  private final Unit unit;
  private final Better better;

  /** Which direction is an improvement. */
  public enum Better {
    MORE,
    LESS,
    NEITHER
  }

  Metric(String json, String title, Unit unit, Better better) {
    this.json = json;
    this.title = title;
    this.unit = unit;
    this.better = better;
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

  /**
   * Whether rounds are added up instead of being represented by their median: a fault must not
   * disappear because most rounds were without one.
   */
  boolean addsUp() {
    return this == ERRORS || this == UNANSWERED || this == ORACLE_MISMATCHES;
  }

  /** The statistic that stands for these rounds. */
  Statistic join(List<Double> rounds) {
    return switch (this) {
      case WORST_P99_US, SPACE_HIGHEST -> Statistic.worst(rounds);
      // The median round may be one without a compaction.
      case DEVICE_AMP, SPACE_MEAN, BACKGROUND_BYTES_PER_S -> Statistic.mean(rounds);
      case COMPACTION_CYCLES, BACKLOG_GROWTH_PERCENT -> Statistic.of(rounds.getLast());
      default -> addsUp() ? Statistic.sum(rounds) : Statistic.median(rounds);
    };
  }
}
