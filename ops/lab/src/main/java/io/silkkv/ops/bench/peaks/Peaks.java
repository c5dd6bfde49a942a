package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.cluster.Reruns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Half puts and half gets of uniform keys, in peaks and idle periods. A round is one of each.
 *
 * @param name begins those of its workloads
 * @param rate calls per second of a peak
 * @param idleRate those of an idle period
 * @param idleSeconds 0 makes all rounds one peak
 * @param warmUpSeconds of the same load before the rounds
 * @param mostRounds further rounds follow until the backlog is seen to be level, up to this many in
 *     all
 * @param climb while the system holds a rate, the next rounds have this many times that; 1 for none
 * @param limitMillis the highest worst window with which a rate is held
 */
public record Peaks(
    String name,
    double rate,
    int peakSeconds,
    double idleRate,
    int idleSeconds,
    int warmUpSeconds,
    int rounds,
    int mostRounds,
    double climb,
    int limitMillis) {
  /** The name of peaks with idle periods between them. */
  public static final String BURST = "burst";

  /** The name of a slice's load without idle periods. */
  static final String STEADY = "steady";

  /** The name of the loads of an {@link OverloadSweep}. */
  public static final String OVERLOAD = "overload";

  private static final int START_SECONDS = 30;

  /** The next step of a climb. */
  Peaks higher() {
    return at(name, Math.ceil(rate * climb), idleRate * climb, idleSeconds);
  }

  /** The step below. Its rate is 0 where there is none. */
  Peaks lower() {
    return at(name, Math.floor(rate / climb), Math.max(1, idleRate / climb), idleSeconds);
  }

  /** One of several tries of this step. Each after the first has its number in its name. */
  Peaks tried(int number) {
    return number == 1 ? this : at(name + number, rate, idleRate, idleSeconds);
  }

  /** Rounds of the same length that are all peak. */
  Peaks steady() {
    return at(STEADY, rate, idleRate, 0);
  }

  /** So many rounds as one, at a multiple of the rate. */
  Peaks lasting(double times, int length) {
    return new Peaks(
        name,
        Math.ceil(rate * times),
        length * peakSeconds,
        idleRate,
        0,
        warmUpSeconds,
        1,
        1,
        1,
        limitMillis);
  }

  boolean isOverload() {
    return name.equals(OVERLOAD);
  }

  private Peaks at(String called, double peak, double idle, int idleFor) {
    return new Peaks(
        called,
        peak,
        round().seconds() - idleFor,
        idle,
        idleFor,
        warmUpSeconds,
        rounds,
        mostRounds,
        climb,
        limitMillis);
  }

  PeakPeriod round() {
    return new PeakPeriod(peakSeconds, idleSeconds);
  }

  /**
   * The first half minute of the warm-up, which shows cold nodes; empty if the warm-up is shorter.
   */
  Optional<PeakPeriod> start() {
    int idle = round().seconds() < START_SECONDS ? 0 : Math.max(0, START_SECONDS - peakSeconds);
    return warmUpSeconds < START_SECONDS
        ? Optional.empty()
        : Optional.of(new PeakPeriod(START_SECONDS - idle, idle));
  }

  /**
   * The rest of the warm-up: rounds, of which the first lacks its beginning, so that a measured
   * peak follows a whole idle period.
   */
  List<PeakPeriod> warmUp() {
    List<PeakPeriod> periods = new ArrayList<>();
    int seconds = warmUpSeconds - start().map(PeakPeriod::seconds).orElse(0);
    int rest = seconds % round().seconds();
    if (rest > 0) {
      periods.add(new PeakPeriod(Math.max(0, rest - idleSeconds), Math.min(rest, idleSeconds)));
    }
    periods.addAll(Collections.nCopies(seconds / round().seconds(), round()));
    return periods;
  }

  /** Of the warm-up and all rounds of the first rate, at most. */
  double puts() {
    return Stream.of(
                start().stream().toList(),
                warmUp(),
                Collections.nCopies(mostRounds + Reruns.limit(rounds), round()))
            .flatMap(List::stream)
            .mapToDouble(each -> each.peakSeconds() * rate + each.idleSeconds() * idleRate)
            .sum()
        / 2;
  }

  /** Of one round. */
  double roundPuts() {
    return (peakSeconds * rate + idleSeconds * idleRate) / 2;
  }

  /** For people. */
  public String text() {
    String peak = String.format(Locale.ROOT, "%d s at %.0f op/s", peakSeconds, rate);
    return idleSeconds == 0
        ? peak
        : String.format(Locale.ROOT, "%s and %d s at %.0f op/s", peak, idleSeconds, idleRate);
  }
}
