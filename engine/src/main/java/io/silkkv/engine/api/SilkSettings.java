package io.silkkv.engine.api;

import org.jspecify.annotations.Nullable;

/**
 * What an operator says about SILK; what is left open follows from the budget of the volume, so
 * that it stays right when the volume is measured again.
 *
 * @param budget what the volume can do; null when it has to be measured
 * @param floorBytesPerSecond null: a tenth of T
 * @param thresholdBytesPerSecond null: 10 MB/s, but at most a fortieth of T, so that a rate that is
 *     not set for it still leaves half of epsilon
 * @param epsilonBytesPerSecond null: a twentieth of T
 * @param periodMillis as in {@link SilkOptions}
 * @param replicationWeight as in {@link SilkOptions}
 * @param paceSeconds as in {@link SilkOptions}
 * @param learns as in {@link SilkOptions}
 * @param parts as in {@link SilkOptions}
 */
public record SilkSettings(
    @Nullable DeviceBudget budget,
    @Nullable Long floorBytesPerSecond,
    @Nullable Long thresholdBytesPerSecond,
    @Nullable Long epsilonBytesPerSecond,
    int periodMillis,
    double replicationWeight,
    int paceSeconds,
    boolean learns,
    SilkOptions.Parts parts) {

  private static final long THRESHOLD = 10_000_000;
  private static final int FLOOR_PART = 10;
  private static final int EPSILON_PART = 20;
  private static final int THRESHOLD_PART = 40;

  /** A volume to be measured, 10 ms, all of replication, all parts. */
  public static final SilkSettings DEFAULTS =
      new SilkSettings(null, null, null, null, 10, 1, 5, true, SilkOptions.Parts.ALL);

  /**
   * @throws IllegalArgumentException when a value is out of range whatever the volume can do
   */
  public SilkSettings {
    DeviceBudget checked = budget == null ? DeviceBudget.UNKNOWN : budget;
    SilkOptions unused =
        resolve(
            checked,
            floorBytesPerSecond,
            thresholdBytesPerSecond,
            epsilonBytesPerSecond,
            new Rest(periodMillis, replicationWeight, paceSeconds, learns, parts));
  }

  /** What does not depend on the volume. */
  private record Rest(
      int periodMillis,
      double replicationWeight,
      int paceSeconds,
      boolean learns,
      SilkOptions.Parts parts) {}

  /** The same for a volume that is known. */
  public SilkSettings withBudget(DeviceBudget known) {
    return new SilkSettings(
        known,
        floorBytesPerSecond,
        thresholdBytesPerSecond,
        epsilonBytesPerSecond,
        periodMillis,
        replicationWeight,
        paceSeconds,
        learns,
        parts);
  }

  /** The same with other parts of the algorithm. */
  public SilkSettings withParts(SilkOptions.Parts other) {
    return new SilkSettings(
        budget,
        floorBytesPerSecond,
        thresholdBytesPerSecond,
        epsilonBytesPerSecond,
        periodMillis,
        replicationWeight,
        paceSeconds,
        learns,
        other);
  }

  /** The same with another pace, which has no effect. */
  public SilkSettings withPaceSeconds(int other) {
    return new SilkSettings(
        budget,
        floorBytesPerSecond,
        thresholdBytesPerSecond,
        epsilonBytesPerSecond,
        periodMillis,
        replicationWeight,
        other,
        learns,
        parts);
  }

  /**
   * The options for a volume. Rates that were given for a faster one are cut.
   *
   * @param volume what it can do
   */
  public SilkOptions on(DeviceBudget volume) {
    long most = volume.totalBytesPerSecond();
    return resolve(
        volume,
        cut(floorBytesPerSecond, most),
        cut(thresholdBytesPerSecond, most),
        cut(epsilonBytesPerSecond, most),
        new Rest(periodMillis, replicationWeight, paceSeconds, learns, parts));
  }

  private static @Nullable Long cut(@Nullable Long given, long most) {
    return given == null ? null : Math.min(given, most);
  }

  private static SilkOptions resolve(
      DeviceBudget volume,
      @Nullable Long floor,
      @Nullable Long threshold,
      @Nullable Long epsilon,
      Rest rest) {
    long total = volume.totalBytesPerSecond();
    return new SilkOptions(
        volume,
        floor == null ? total / FLOOR_PART : floor,
        threshold == null ? Math.min(THRESHOLD, total / THRESHOLD_PART) : threshold,
        epsilon == null ? total / EPSILON_PART : epsilon,
        rest.periodMillis(),
        rest.replicationWeight(),
        rest.paceSeconds(),
        rest.learns(),
        rest.parts());
  }
}
