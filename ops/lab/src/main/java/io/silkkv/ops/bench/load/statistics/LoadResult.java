package io.silkkv.ops.bench.load.statistics;

import io.silkkv.ops.bench.load.data.OpKind;
import io.silkkv.ops.bench.load.data.OracleStatistics;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What the load generator saw in the measured phase.
 *
 * @param open whether a schedule said when operations were due
 * @param seconds length of the measured phase, from its start to the last answer counted
 * @param operations one per kind of operation that occurred
 * @param perSecond ordered by second, then kind; a second in which nothing of a kind was due has no
 *     entry for it
 * @param invalidBecause why the statistics must not be used; empty for a valid run. An oracle
 *     mismatch is a reason
 * @param firstErrors messages of the first failed operations, at most a few
 */
public record LoadResult(
    boolean open,
    double seconds,
    List<OpStatistics> operations,
    List<SecondStatistics> perSecond,
    OracleStatistics oracle,
    List<String> invalidBecause,
    List<String> firstErrors) {

  /** How the reason begins that a run is invalid by the generator's own delay. */
  public static final String LATE = "the load generator fell behind";

  /** A copy without that reason, for latencies that serve as upper bounds. */
  public LoadResult forgivingLateness() {
    List<String> others =
        invalidBecause.stream().filter(reason -> !reason.startsWith(LATE)).toList();
    return new LoadResult(open, seconds, operations, perSecond, oracle, others, firstErrors);
  }

  /** A copy with more reasons not to use it. */
  public LoadResult doubted(List<String> reasons) {
    List<String> all = Stream.concat(invalidBecause.stream(), reasons.stream()).toList();
    return new LoadResult(open, seconds, operations, perSecond, oracle, all, firstErrors);
  }

  /** Calls that failed or had no answer. */
  public long failed() {
    return operations.stream().mapToLong(op -> op.errors() + op.unanswered()).sum();
  }

  /** Calls that were due. */
  public long count() {
    return operations.stream().mapToLong(OpStatistics::count).sum();
  }

  /** Calls per second that succeeded. */
  public double rate() {
    return operations.stream().mapToDouble(OpStatistics::opsPerSecond).sum();
  }

  /** The highest of a latency over all kinds of operations, in milliseconds. */
  public double worstMillis(ToLongFunction<OpStatistics> latency) {
    return operations.stream().mapToLong(latency).max().orElse(0) / 1e6;
  }

  public boolean valid() {
    return invalidBecause.isEmpty();
  }

  /** Puts that were due. */
  public long puts() {
    return operations.stream()
        .filter(op -> op.op() == OpKind.PUT)
        .mapToLong(OpStatistics::count)
        .sum();
  }
}
