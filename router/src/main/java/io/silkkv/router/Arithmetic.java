package io.silkkv.router;

import io.silkkv.v1.Mutation;
import io.silkkv.v1.WriteRequest;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A change of the decimal number in a key. Changes with the same operator commute. Clients, shards
 * and restores all calculate with this, so that they agree.
 *
 * @param atLeast of a sum; the smallest long for no bound
 * @param atMost of a sum; the largest long for no bound
 */
public record Arithmetic(Operator operator, long operand, long atLeast, long atMost) {
  /** In characters. */
  public static final int LONGEST_NUMBER = Long.toString(Long.MIN_VALUE).length();

  /** What is done with the number and the operand. */
  public enum Operator {
    ADD,
    MAX,
    MIN
  }

  /** Without bounds. */
  public Arithmetic(Operator operator, long operand) {
    this(operator, operand, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /** An increment without bounds. */
  public static Arithmetic adding(long delta) {
    return new Arithmetic(Operator.ADD, delta);
  }

  /** Null for a mutation that does not calculate. */
  public static @Nullable Arithmetic of(Mutation mutation) {
    return switch (mutation.getKindCase()) {
      case INCREMENT -> adding(mutation.getIncrement().getDelta());
      case BOUNDED_INCREMENT -> {
        Mutation.BoundedIncrement bounded = mutation.getBoundedIncrement();
        yield new Arithmetic(
            Operator.ADD,
            bounded.getIncrement().getDelta(),
            bounded.hasAtLeast() ? bounded.getAtLeast() : Long.MIN_VALUE,
            bounded.hasAtMost() ? bounded.getAtMost() : Long.MAX_VALUE);
      }
      case MAX -> new Arithmetic(Operator.MAX, mutation.getMax().getValue());
      case MIN -> new Arithmetic(Operator.MIN, mutation.getMin().getValue());
      case PUT, EXPIRING_PUT, PUT_KEEPING_TTL, TOUCH, DELETE, DELETE_RANGE, KIND_NOT_SET -> null;
    };
  }

  /** The increment of a mutation, with or without bounds; an empty one for other kinds. */
  public static Mutation.Increment increment(Mutation mutation) {
    return mutation.hasIncrement()
        ? mutation.getIncrement()
        : mutation.getBoundedIncrement().getIncrement();
  }

  /** Whether a mutation has a place in the counters of its write's response. */
  public static boolean hasCounter(WriteRequest write, Mutation mutation) {
    return !write.getSkipCounters() && (mutation.hasIncrement() || mutation.hasBoundedIncrement());
  }

  /** Only the one way in which a number is written: which digits the JDK knows must not matter. */
  public static OptionalLong number(String text) {
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
    } catch (NumberFormatException none) {
      return OptionalLong.empty();
    }
  }

  /**
   * The new number. It does not check the {@link #excess}.
   *
   * @param before empty for an absent key
   */
  public long apply(OptionalLong before) {
    return switch (operator) {
      case ADD -> before.orElse(0) + operand;
      case MAX -> Math.max(before.orElse(operand), operand);
      case MIN -> Math.min(before.orElse(operand), operand);
    };
  }

  /** Whether its result from a number does not fit 64 bits. */
  public boolean overflows(long before) {
    return operator == Operator.ADD && (before + operand < before) != (operand < 0);
  }

  /** 0 if it may be applied to a number; 1 if the result would be too large, and -1 too small. */
  public int excess(long before) {
    if (overflows(before)) {
      return Long.signum(operand);
    }
    long after = apply(OptionalLong.of(before));
    return after > atMost ? 1 : after < atLeast ? -1 : 0;
  }

  /** One change with the effect and the bounds of this and then another; null if there is none. */
  @Nullable Arithmetic then(Arithmetic next) {
    if (operator != next.operator
        || next.overflows(operand)
        || (atLeast != Long.MIN_VALUE && next.overflows(atLeast))
        || (atMost != Long.MAX_VALUE && next.overflows(atMost))) {
      return null;
    }
    return new Arithmetic(
        operator,
        next.apply(OptionalLong.of(operand)),
        Math.max(next.atLeast, atLeast == Long.MIN_VALUE ? atLeast : atLeast + next.operand),
        Math.min(next.atMost, atMost == Long.MAX_VALUE ? atMost : atMost + next.operand));
  }

  /**
   * This change as a mutation.
   *
   * @param target its key, and the TTL of a key that an increment creates
   */
  public Mutation on(Mutation.Increment target) {
    Mutation.Builder mutation = Mutation.newBuilder();
    var extreme = Mutation.Extreme.newBuilder().setKey(target.getKey()).setValue(operand);
    var increment = target.toBuilder().setDelta(operand);
    return switch (operator) {
      case MAX -> mutation.setMax(extreme).build();
      case MIN -> mutation.setMin(extreme).build();
      case ADD ->
          equals(adding(operand))
              ? mutation.setIncrement(increment).build()
              : mutation
                  .setBoundedIncrement(
                      Mutation.BoundedIncrement.newBuilder()
                          .setIncrement(increment)
                          .setAtLeast(atLeast)
                          .setAtMost(atMost))
                  .build();
    };
  }
}
