package io.silkkv.engine.setting;

import static io.silkkv.engine.setting.Declaration.AUTO;
import static io.silkkv.engine.setting.ValueType.rate;

import io.silkkv.engine.api.DeviceBudget;
import io.silkkv.engine.api.SilkOptions;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an operator says about SILK; what is left open follows from the budget of the volume, so
 * that it stays right when the volume is measured again.
 *
 * @param given values of the options that are declared here
 */
public record SilkSettings(Values given) {
  public static final Catalog<Declaration<?>> CATALOG = new Catalog<>("option", "pace-seconds");

  public static final Declaration<Long> BUDGET =
      option(
          "budget",
          rate(DeviceBudget.MIN_RATE),
          AUTO,
          "The volume's bandwidth, reads plus writes. `auto`: io.device-rate.");
  public static final Declaration<Long> READ =
      option("read", rate(DeviceBudget.MIN_RATE), AUTO, "Limit for reads alone. `auto`: budget.");
  public static final Declaration<Long> WRITE =
      option("write", rate(DeviceBudget.MIN_RATE), AUTO, "Limit for writes alone. `auto`: budget.");
  public static final Declaration<Long> FLOOR =
      option(
          "floor",
          rate(1),
          AUTO,
          "Minimum bandwidth for flushes and compactions. `auto`: a tenth of the budget.");
  public static final Declaration<Double> REPLICATION_WEIGHT =
      option(
          "replication-weight",
          ValueType.decimal(10),
          "1",
          "Factor with which bytes sent to followers count as client I/O. 1 suits network volumes,"
              + " which share the network with replication; 0 suits local disks.");
  public static final Declaration<Boolean> LEARN =
      option(
          "learn",
          ValueType.flag().writtenAs(learns -> learns ? "on" : "off"),
          "on",
          "Adjusts the bandwidth from observed latency; `off` keeps it fixed.");

  public static final Declaration<Integer> IOPS =
      experiment("iops", ValueType.count(0), "0", "The volume's IOPS; 0: io.device-iops.");
  public static final Declaration<Long> EPSILON =
      experiment("epsilon", rate(0), AUTO, "The headroom. `auto`: a twentieth of T.");
  public static final Declaration<Long> THRESHOLD =
      experiment(
          "threshold",
          rate(0),
          AUTO,
          "The smallest change of I that is applied. `auto`: 10MB/s, at most a fortieth of T, so"
              + " that a change that is skipped leaves half of the headroom.");
  public static final Declaration<Integer> PERIOD_MILLIS =
      experiment("period-millis", ValueType.millis(1, 1000), "10ms", "How often I is computed.");
  public static final Declaration<SilkOptions.Parts> PARTS =
      experiment(
          "parts", ValueType.choice(SilkOptions.Parts.class), "all", "Which half of SILK is on.");

  /** For a volume that has to be measured. */
  public static final SilkSettings DEFAULTS = new SilkSettings(Values.NONE);

  private static final long USUAL_THRESHOLD = 10_000_000;
  private static final int FLOOR_PART = 10;
  private static final int EPSILON_PART = 20;
  private static final int THRESHOLD_PART = 40;

  private static <T> Declaration<T> option(
      String key, ValueType<T> type, String defaultText, String meaning) {
    return CATALOG.add(
        new Declaration<>(key, type, defaultText, meaning, Declaration.Audience.USERS));
  }

  private static <T> Declaration<T> experiment(
      String key, ValueType<T> type, String defaultText, String meaning) {
    return CATALOG.add(
        new Declaration<>(key, type, defaultText, meaning, Declaration.Audience.CONTRIBUTORS));
  }

  /** These settings with one option replaced. */
  public <T> SilkSettings with(Declaration<T> option, T value) {
    return new SilkSettings(given.with(option, value));
  }

  /**
   * What the volume can do; null when it has to be measured.
   *
   * @throws IllegalArgumentException when the options do not fit each other. Only this checks that,
   *     because a node may add the budget to those that it has read
   */
  public @Nullable DeviceBudget budget() {
    Long total = given.find(BUDGET).orElse(null);
    if (total == null) {
      if (Stream.of(READ, WRITE, IOPS).anyMatch(option -> given.find(option).isPresent())) {
        throw new IllegalArgumentException("read, write and iops are taken only beside budget");
      }
      return null;
    }
    if (Stream.of(FLOOR, THRESHOLD, EPSILON)
        .anyMatch(rate -> given.find(rate).orElse(0L) > total)) {
      throw new IllegalArgumentException("floor, threshold and epsilon must not exceed the budget");
    }
    return new DeviceBudget(
        given.find(READ).orElse(total), given.find(WRITE).orElse(total), total, given.get(IOPS));
  }

  /**
   * The options for a volume. Rates that were given for a faster one are cut.
   *
   * @param volume what it can do
   */
  public SilkOptions on(DeviceBudget volume) {
    long total = volume.totalBytesPerSecond();
    long threshold = Math.min(USUAL_THRESHOLD, total / THRESHOLD_PART);
    return new SilkOptions(
        volume,
        Math.min(total, given.find(FLOOR).orElse(total / FLOOR_PART)),
        Math.min(total, given.find(THRESHOLD).orElse(threshold)),
        Math.min(total, given.find(EPSILON).orElse(total / EPSILON_PART)),
        given.get(PERIOD_MILLIS),
        given.get(REPLICATION_WEIGHT),
        given.get(LEARN),
        given.get(PARTS));
  }
}
