package io.silkkv.ops.bench.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Half puts and half gets of uniform keys, in peaks and valleys. A round is one of each.
 *
 * @param name on the command line
 * @param rate calls per second of a peak
 * @param valleyRate those of a valley
 * @param valleySeconds 0 makes all rounds one peak
 * @param warmUpSeconds of the same load before the rounds
 */
public record Peaks(
    String name,
    double rate,
    int peakSeconds,
    double valleyRate,
    int valleySeconds,
    int warmUpSeconds,
    int rounds) {
  Stretch round() {
    return new Stretch(peakSeconds, valleySeconds);
  }

  /** Rounds, of which the first lacks its beginning: a measured peak follows a whole valley. */
  List<Stretch> warmUp() {
    List<Stretch> stretches = new ArrayList<>();
    int rest = warmUpSeconds % round().seconds();
    if (rest > 0) {
      stretches.add(new Stretch(Math.max(0, rest - valleySeconds), Math.min(rest, valleySeconds)));
    }
    stretches.addAll(Collections.nCopies(warmUpSeconds / round().seconds(), round()));
    return stretches;
  }

  /** The beginning of a round, in which a follower is stopped. */
  Stretch absence() {
    return new Stretch(peakSeconds * 2 / 5, 0);
  }

  /** The rest of that round. */
  Stretch afterAbsence() {
    return new Stretch(peakSeconds - absence().peakSeconds(), valleySeconds);
  }

  /** Of the warm-up and all rounds. */
  double puts() {
    return Stream.concat(warmUp().stream(), Collections.nCopies(rounds, round()).stream())
            .mapToDouble(each -> each.peakSeconds() * rate + each.valleySeconds() * valleyRate)
            .sum()
        / 2;
  }

  /** For people. */
  public String text() {
    String peak = String.format(Locale.ROOT, "%d s at %.0f op/s", peakSeconds, rate);
    return valleySeconds == 0
        ? peak
        : String.format(Locale.ROOT, "%s and %d s at %.0f op/s", peak, valleySeconds, valleyRate);
  }
}
