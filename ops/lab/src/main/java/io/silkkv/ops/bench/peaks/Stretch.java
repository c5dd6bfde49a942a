package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Phase;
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

  /** Half puts and half gets, at these rates per second. */
  Drive drive(double peakRate, double valleyRate) {
    List<Phase> phases = new ArrayList<>();
    if (peakSeconds > 0) {
      phases.add(new Phase(peakSeconds, peakRate));
    }
    if (valleySeconds > 0) {
      phases.add(new Phase(valleySeconds, valleyRate));
    }
    return new Drive(ClusterLoad.ClusterOp.MIXED, Drive.OPEN_IN_FLIGHT, phases, seconds());
  }
}
