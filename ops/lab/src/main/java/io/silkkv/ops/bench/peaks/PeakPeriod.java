package io.silkkv.ops.bench.peaks;

import io.silkkv.ops.bench.generator.ClusterLoad;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Phase;
import java.util.ArrayList;
import java.util.List;

/**
 * A peak and the idle period after it, run as one load.
 *
 * @param peakSeconds 0 for none
 * @param idleSeconds 0 for none
 */
record PeakPeriod(int peakSeconds, int idleSeconds) {
  int seconds() {
    return peakSeconds + idleSeconds;
  }

  /** Half puts and half gets, at these rates per second. */
  Drive drive(double peakRate, double idleRate) {
    List<Phase> phases = new ArrayList<>();
    if (peakSeconds > 0) {
      phases.add(new Phase(peakSeconds, peakRate));
    }
    if (idleSeconds > 0) {
      phases.add(new Phase(idleSeconds, idleRate));
    }
    return new Drive(ClusterLoad.ClusterOp.MIXED, Drive.OPEN_IN_FLIGHT, phases, seconds());
  }
}
