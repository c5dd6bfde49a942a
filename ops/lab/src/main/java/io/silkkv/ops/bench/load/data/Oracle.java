package io.silkkv.ops.bench.load.data;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Knows what reads may return, whatever the order in which a correct system ran what was under way
 * at the same time. Every read value of at least 20 bytes is checked for being intact and belonging
 * to its key; a sample of the keys is checked for lost and stale writes too, with a {@link
 * AllowedVersions} each. Reports only what no order explains: a write of unknown outcome may show
 * now, later or never.
 *
 * <p>It sees only what goes through it: it must be as old as the data, and all writers must use it.
 * Thread-safe.
 */
public final class Oracle {
  /** Some 200 bytes each. */
  private static final int MAX_REGISTERS = 100_000;

  private static final int MAX_MESSAGES = 5;

  private final KeyFormat keys;
  private final LoadValues values;
  private final int sampleOneIn;
  private final ConcurrentHashMap<Long, AllowedVersions> registers = new ConcurrentHashMap<>();
  private final LongAdder checked = new LongAdder();
  private final LongAdder mismatches = new LongAdder();
  private volatile long presentKeys;
  private volatile boolean oldValuesAllowed;

  @GuardedBy("messages")
  private final List<String> messages = new ArrayList<>();

  /**
   * @param sampleOneIn one of so many keys is in the sample: 1 is all, 64 costs next to nothing. At
   *     most 100,000 keys are in it
   */
  public Oracle(KeyFormat keys, LoadValues values, int sampleOneIn) {
    if (sampleOneIn < 1) {
      throw new IllegalArgumentException("one key in " + sampleOneIn + ": at least 1 is needed");
    }
    this.keys = keys;
    this.values = values;
    this.sampleOneIn = sampleOneIn;
  }

  /**
   * The keys 0 to {@code keyCount} - 1 have all been put, with success: from now on a read that
   * does not find one of them is a mismatch, in the sample or not.
   */
  public void alwaysPresent(long keyCount) {
    presentKeys = keyCount;
  }

  /**
   * A put was sent twice to a system that may apply both copies, at any time. From now on an
   * overwritten value is no mismatch. A missing or damaged one still is.
   */
  public void allowOldValues() {
    oldValuesAllowed = true;
  }

  /** The bytes of a key. */
  public byte[] key(long index) {
    return keys.key(index);
  }

  /** A write between its start and its outcome. */
  public static final class Write {
    private final byte[] value;
    private final @Nullable AllowedVersions register;
    private final long version;

    Write(byte[] value, @Nullable AllowedVersions register, long version) {
      this.value = value;
      this.register = register;
      this.version = version;
    }

    /** What to put. */
    public byte[] value() {
      return value;
    }

    /**
     * The system said that it is done. Not calling this means that the outcome is unknown: the
     * write may take effect at any time, or never.
     */
    public void acknowledged() {
      if (register != null) {
        register.acknowledged(version);
      }
    }
  }

  /** A read between its start and its answer. */
  public final class Read {
    private final long key;
    private final AllowedVersions.@Nullable OpenRead open;

    private Read(long key, AllowedVersions.@Nullable OpenRead open) {
      this.key = key;
      this.open = open;
    }

    /** The answer; null for a key that is not there. */
    public void answered(byte @Nullable [] value) {
      check(key, open, value);
    }

    /** There was no answer. */
    public void failed() {
      if (open != null) {
        open.close();
      }
    }
  }

  /**
   * A put is about to be sent.
   *
   * @param number of the operation; makes the value differ from those of other puts of the key
   */
  public Write beginPut(long key, long number, int bytes) {
    AllowedVersions register = register(key);
    if (register == null) {
      return new Write(values.value(key, number, bytes), null, 0);
    }
    long version = register.beginWrite(bytes);
    return new Write(values.value(key, version, bytes), register, version);
  }

  /** A read is about to be sent. */
  public Read beginRead(long key) {
    AllowedVersions register = register(key);
    return new Read(key, register == null ? null : register.beginRead());
  }

  private @Nullable AllowedVersions register(long key) {
    if (Long.remainderUnsigned(Bits.mix(~key), sampleOneIn) != 0) {
      return null;
    }
    AllowedVersions known = registers.get(key);
    if (known != null || registers.mappingCount() >= MAX_REGISTERS) {
      return known;
    }
    return registers.computeIfAbsent(key, index -> new AllowedVersions(values, index));
  }

  private void check(long key, AllowedVersions.@Nullable OpenRead open, byte @Nullable [] value) {
    if (value != null
        && value.length >= LoadValues.HEADER_BYTES
        && !LoadValues.belongs(value, key)) {
      checked.increment();
      if (open != null) {
        open.close();
      }
      mismatch(key, "read a value that is damaged or belongs to another key: " + show(value));
      return;
    }
    if (open == null) {
      if (value == null && key < presentKeys) {
        checked.increment();
        mismatch(key, "was put and is not there");
      } else if (value != null && value.length >= LoadValues.HEADER_BYTES) {
        checked.increment();
      }
      return;
    }
    checked.increment();
    String fault = open.answered(value);
    if (fault != null && (value == null || !oldValuesAllowed)) {
      mismatch(key, fault);
    }
  }

  private void mismatch(long key, String message) {
    mismatches.increment();
    synchronized (messages) {
      if (messages.size() < MAX_MESSAGES) {
        messages.add("key " + key + ": " + message);
      }
    }
  }

  /** What was found so far. */
  public OracleStatistics statistics() {
    synchronized (messages) {
      return new OracleStatistics(checked.sum(), mismatches.sum(), List.copyOf(messages));
    }
  }

  /** The first bytes in hexadecimal. */
  static String show(byte[] bytes) {
    return bytes.length
        + " bytes "
        + HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 24));
  }
}
