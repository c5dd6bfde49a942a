package io.silkkv.ops.chaos.txn;

import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What a holder knows of one time that it had the lock. Times are those of the machine's monotonic
 * clock. Each fenced write increments one counter.
 *
 * @param acquired when it had the lock in hand
 * @param held before the last {@code isHeld()} that was true, or the last write that was applied
 * @param firstCount what its first acknowledged write gave; 0 without one
 * @param lastCount what its last one gave
 * @param possible its writes that may have been applied
 * @param refused its writes whose condition failed
 */
record Tenure(
    long token,
    long acquired,
    long held,
    long firstCount,
    long lastCount,
    long possible,
    long refused) {
  static Tenure parse(String line) {
    long[] at = Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray();
    return new Tenure(at[0], at[1], at[2], at[3], at[4], at[5], at[6]);
  }

  String toLine() {
    return LongStream.of(token, acquired, held, firstCount, lastCount, possible, refused)
        .mapToObj(Long::toString)
        .collect(Collectors.joining(" "));
  }
}
