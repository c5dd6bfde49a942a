package io.silkkv.engine.options;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.Quantities;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.engine.setting.ValueType;
import io.silkkv.engine.setting.Values;

/**
 * Who decides when flushes and compactions may use a volume, and how fast. Reads of clients, the
 * log and replication are counted under every policy and never wait under any.
 *
 * <p>As text, for configuration and benchmarks; {@link #parse} reads it and {@code toString} of
 * each policy writes it:
 *
 * <pre>
 * policy = "none" | "fixed:" rate | "auto-tuned:" rate | "silk" [":" option {"," option}]
 * option = name "=" value
 * </pre>
 *
 * <p>Rates are those of {@link Quantities}, and {@link SilkSettings} declares the options. Without
 * a budget the volume has to be measured ({@link io.silkkv.engine.tools.VolumeProbe}).
 */
public sealed interface IoPolicy {
  /** No limit: internal work takes what the volume gives. Flushes still have their own threads. */
  record None() implements IoPolicy {
    @Override
    public String toString() {
      return "none";
    }
  }

  /**
   * The limiter of RocksDB with a constant rate, as a baseline: bytes written by flushes and
   * compactions together, refilled every 100 ms; flushes go first, except in one of ten refills.
   *
   * @param bytesPerSecond the rate; {@link DeviceBudget#MIN_RATE} or more
   */
  record Fixed(long bytesPerSecond) implements IoPolicy {
    public Fixed {
      checkRate("fixed", bytesPerSecond);
    }

    @Override
    public String toString() {
      return "fixed:" + bytesPerSecond;
    }
  }

  /**
   * RocksDB's auto-tuned limiter, as a baseline: it starts at half of the largest rate; every 100
   * refills it goes down by 5 % when less than half of them were used up, up by 5 % when more than
   * 90 % were, and to a twentieth of the largest when none was.
   *
   * @param maxBytesPerSecond the largest rate; {@link DeviceBudget#MIN_RATE} or more. The smallest
   *     is a twentieth of it
   */
  record AutoTuned(long maxBytesPerSecond) implements IoPolicy {
    public AutoTuned {
      checkRate("auto-tuned", maxBytesPerSecond);
    }

    @Override
    public String toString() {
      return "auto-tuned:" + maxBytesPerSecond;
    }
  }

  /**
   * SILK (Balmau et al., USENIX ATC '19): internal work gets what clients leave of the volume;
   * flushes before L0 compactions before deeper ones, which pause while clients need it all. Reads
   * and writes of internal work are both limited.
   *
   * @param settings budget, floors and which parts are on
   */
  record Silk(SilkSettings settings) implements IoPolicy {
    @Override
    public String toString() {
      return settings.given().equals(Values.NONE) ? "silk" : "silk:" + settings.given();
    }
  }

  /** The baseline without any limit. */
  static IoPolicy none() {
    return new None();
  }

  /**
   * Reads a policy.
   *
   * @throws IllegalArgumentException when the text is none; the message says what is wrong
   */
  static IoPolicy parse(String text) {
    String[] parts = text.strip().split(":", 2);
    String rest = parts.length < 2 ? "" : parts[1];
    return switch (parts.length < 2 ? parts[0] : parts[0] + ":") {
      case "none" -> none();
      case "fixed:" -> new Fixed(Quantities.bytesPerSecond(rest));
      case "auto-tuned:" -> new AutoTuned(Quantities.bytesPerSecond(rest));
      case "silk", "silk:" ->
          new Silk(new SilkSettings(SilkSettings.CATALOG.read(ValueType.items(rest))));
      default ->
          throw ValueType.mustBe(text, "none, fixed:RATE, auto-tuned:RATE, silk or silk:OPTIONS");
    };
  }

  private static void checkRate(String name, long bytesPerSecond) {
    if (bytesPerSecond < DeviceBudget.MIN_RATE) {
      throw new IllegalArgumentException(
          name + " rate must be at least " + DeviceBudget.MIN_RATE + ", not " + bytesPerSecond);
    }
  }
}
