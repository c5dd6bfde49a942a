package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.router.Arithmetic;

/** An edit that depends on the shard's clock or data. Applying it yields a mutation or none. */
public sealed interface Update {
  /** About 140 years. Sums with the clock never overflow. */
  long MAX_TTL_MILLIS = 1L << 42;

  Slice key();

  /** The TTL that it gives; 0 for none. */
  default long ttlMillis() {
    return 0;
  }

  /** A mutation that keeps its place among updates. */
  record Plain(WriteBatch.Mutation mutation) implements Update {
    @Override
    public Slice key() {
      return mutation.key();
    }
  }

  /** Sets a key to a value for a time. */
  record PutFor(Slice key, Slice value, long ttlMillis) implements Update {
    public PutFor {
      checkTtl(ttlMillis, 1);
    }
  }

  /** Sets the value of a key, which keeps its TTL; an absent one gets none. */
  record Replace(Slice key, Slice value) implements Update {}

  /** Gives a key a new TTL; nothing when it is absent. */
  record Touch(Slice key, long ttlMillis) implements Update {
    public Touch {
      checkTtl(ttlMillis, 1);
    }
  }

  /**
   * Changes the decimal number in a key, which keeps its TTL.
   *
   * @param ttlMillis of a key that this creates; 0 for none
   * @param counted whether the command's result has the new number. Only if not, the change
   *     {@linkplain Command#commuting commutes}
   */
  record Calculate(Slice key, Arithmetic arithmetic, long ttlMillis, boolean counted)
      implements Update {
    public Calculate {
      checkTtl(ttlMillis, 0);
    }

    /** Whether nodes below feature level 10 can apply it. */
    boolean isPlainIncrement() {
      return counted && arithmetic.equals(Arithmetic.adding(arithmetic.operand()));
    }
  }

  /** Adds to a number without a bound, and reports the sum. */
  static Calculate increment(Slice key, long delta, long ttlMillis) {
    return new Calculate(key, Arithmetic.adding(delta), ttlMillis, true);
  }

  /**
   * Deletes a key if it has expired, so one that was renewed meanwhile stays. It may say what the
   * leader has read. That never changes the outcome, but a replica whose memtables show no later
   * write of the key need not read a file.
   *
   * @param expiresAt of the key at {@code sequence}; 0 when the leader does not say
   * @param sequence of the shard when the leader read the key
   */
  record Expire(Slice key, long expiresAt, long sequence) implements Update {
    /** Each replica looks the key up. */
    public Expire(Slice key) {
      this(key, 0, 0);
    }
  }

  private static void checkTtl(long millis, long min) {
    if (millis < min || millis > MAX_TTL_MILLIS) {
      throw new IllegalArgumentException("a TTL must be " + min + " to 2^42 ms, not " + millis);
    }
  }
}
