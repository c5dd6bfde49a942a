package io.silkkv.raftsm.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Counted;
import io.silkkv.raftsm.command.CommandResult.Unsettled;
import io.silkkv.raftsm.command.CommandResult.Written;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.Versions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of one client's writes in a {@link SessionTable}, by sequence. Those below its floor
 * are forgotten. Not thread-safe.
 *
 * <pre>
 * outcomes = floor:varint  count:varint  result*
 * result   = sequence-step:varint  (from floor, then from the sequence before)
 *            outcome               ({@link ResultCodec})
 * </pre>
 */
final class SessionOutcomes {
  /** What an outcome of weight 1 takes in memory, about. */
  static final long RESULT_BYTES = 80;

  private static final int SMALLEST_RESULT_BYTES = 3;

  private final TreeMap<Long, CommandResult> results = new TreeMap<>();
  private final IntConsumer weighed;
  private long floor;

  /** The weight of the versions in its results. */
  private int versionWeight;

  /**
   * @param weighed hears by how much the weight of the outcomes changes
   */
  SessionOutcomes(IntConsumer weighed) {
    this.weighed = weighed;
  }

  /** Of all its outcomes. */
  int weight() {
    return results.values().stream().mapToInt(SessionOutcomes::weightOf).sum();
  }

  /** As how many outcomes one counts: three values of counters take the memory of another. */
  private static int weightOf(CommandResult result) {
    List<Long> values = List.of();
    if (result instanceof Counted counted) {
      values = counted.values();
    } else if (result instanceof Written written) {
      values = written.counters();
    } else if (result instanceof Unsettled unsettled) {
      values = unsettled.counters();
    }
    return 1 + values.size() / 3 + versionWeight(result);
  }

  private static int versionWeight(CommandResult result) {
    return result instanceof Written written
        ? 1 + (int) (written.versions().bytes() / RESULT_BYTES)
        : 0;
  }

  private void weigh(CommandResult result, int sign) {
    weighed.accept(sign * weightOf(result));
    versionWeight += sign * versionWeight(result);
  }

  /** By which the client is chosen that loses outcomes. */
  int load() {
    return results.size() + versionWeight;
  }

  boolean hasForgotten(long sequence) {
    return sequence < floor;
  }

  @Nullable CommandResult get(long sequence) {
    return results.get(sequence);
  }

  /** Sets an outcome, and returns the one that it replaces. */
  @CanIgnoreReturnValue
  @Nullable CommandResult put(long sequence, CommandResult result) {
    CommandResult old = results.put(sequence, result);
    weigh(result, 1);
    if (old != null) {
      weigh(old, -1);
    }
    return old;
  }

  /** Gives an attempt's outcome its versions; false if no such outcome waits for them. */
  boolean settle(long sequence, TransactionAttempt attempt, Versions versions) {
    if (results.get(sequence) instanceof Unsettled outcome && outcome.attempt().equals(attempt)) {
      put(sequence, new Written(0, outcome.counters(), versions));
      return true;
    }
    return false;
  }

  /** Whether one outcome can be what a settle has made of the other. */
  private static boolean settles(CommandResult later, CommandResult earlier) {
    return later instanceof Written written
        && earlier instanceof Unsettled unsettled
        && written.version() == 0
        && written.counters().equals(unsettled.counters());
  }

  /** Adds what another shard knows of the same client. */
  void absorb(SessionOutcomes other) {
    forgetBelow(other.floor);
    other
        .results
        .tailMap(floor)
        .forEach((sequence, result) -> {
          CommandResult known = results.get(sequence);
          if (known == null || settles(result, known)) {
            put(sequence, result);
          } else if (!known.equals(result) && !settles(known, result)) {
            // One number for two writes: a retry must not get the outcome of the other.
            forgetBelow(sequence + 1);
          }
        });
  }

  void forgetBelow(long sequence) {
    if (sequence <= floor) {
      return;
    }
    floor = sequence;
    while (!results.isEmpty() && results.firstKey() < floor) {
      weigh(results.pollFirstEntry().getValue(), -1);
    }
  }

  /** Forgets the lowest sequences until at most so many are left. */
  void keep(int max) {
    while (results.size() > max) {
      forgetBelow(results.firstKey() + 1);
    }
  }

  /** Forgets the lowest sequence, if there are more than so many. */
  void forgetOneOver(int max) {
    keep(Math.max(max, results.size() - 1));
  }

  /** At once and not one by one, because finding the largest session visits all of them. */
  void forgetHalf() {
    keep(results.size() / 2);
  }

  /** For a session that leaves its table. */
  void discard() {
    results.values().forEach(result -> weigh(result, -1));
    results.clear();
  }

  void encode(ByteWriter out) {
    out.varint(floor).varint(results.size());
    long previous = floor;
    for (Map.Entry<Long, CommandResult> result : results.entrySet()) {
      out.varint(result.getKey() - previous);
      previous = result.getKey();
      ResultCodec.writeOutcome(result.getValue(), out);
    }
  }

  /** Fills a new one. */
  void decode(ByteReader in) {
    floor = in.varint();
    int count = in.count(SMALLEST_RESULT_BYTES);
    long sequence = floor;
    for (int i = 0; i < count; i++) {
      long step = in.varint();
      if (step > Long.MAX_VALUE - sequence || (step == 0 && i > 0)) {
        throw in.corrupt("sequences out of order");
      }
      sequence += step;
      put(sequence, ResultCodec.readOutcome(in));
    }
  }
}
