package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.bench.load.Phase;
import io.silkkv.ops.bench.load.Schedule;
import java.util.ArrayList;
import java.util.List;

/**
 * A peak and the valley after it, run as one load.
 *
 * @param peakSeconds 0 for none
 * @param valleySeconds 0 for none
 */
record Stretch(int peakSeconds, int valleySeconds) {
  int seconds() {
    return peakSeconds + valleySeconds;
  }

  /** Calls at equal distances, at these rates per second. */
  Schedule schedule(double peakRate, double valleyRate) {
    List<Phase> phases = new ArrayList<>();
    if (peakSeconds > 0) {
      phases.add(new Phase(peakSeconds, peakRate));
    }
    if (valleySeconds > 0) {
      phases.add(new Phase(valleySeconds, valleyRate));
    }
    return Schedule.of(phases, seconds(), Long.MAX_VALUE, Schedule.Arrivals.EVEN, 0);
  }
}
