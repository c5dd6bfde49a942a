package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.frame.Sampler;
import io.silkkv.ops.bench.load.ProcessWatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Bytes per second by class of traffic, and the bandwidths by which the engine schedules, averaged
 * over ten looks in each. A system that does not tell its classes is described by what the
 * operating system counts for the process: {@code disk-read} and {@code disk-write}.
 */
final class IoSeries {
  private static final int LOOKS = 10;

  private final Sampler<SortedMap<String, Long>> totals;
  private final Sampler<SortedMap<String, Double>> bandwidths;

  /** Looks at an engine from now on. */
  IoSeries(MeasuredEngine engine) {
    bandwidths = new Sampler<>(LOOKS, engine::bandwidths);
    totals =
        new Sampler<>(
            1,
            () -> {
              SortedMap<String, Long> classes = engine.counters().bytesByClass();
              return classes.isEmpty() ? ofProcess(Path.of("/proc/self/io")) : classes;
            });
  }

  /** What the operating system counts for the process; empty where it does not. */
  static SortedMap<String, Long> ofProcess(Path file) {
    SortedMap<String, Long> bytes = new TreeMap<>();
    bytes.put("disk-read", ProcessWatch.number(file, "read_bytes:"));
    bytes.put("disk-write", ProcessWatch.number(file, "write_bytes:"));
    bytes.values().removeIf(unknown -> unknown < 0);
    return bytes;
  }

  /** Ends the watch. Classes in which nothing moved are left out. */
  SortedMap<String, List<Double>> stop() {
    SortedMap<String, List<Double>> all = Sampler.gains(totals.end(0));
    List<SortedMap<String, Double>> looks = bandwidths.end(0);
    for (int from = 0; from + LOOKS <= looks.size(); from += LOOKS) {
      Map<String, Double> means = new TreeMap<>();
      looks
          .subList(from, from + LOOKS)
          .forEach(
              look -> look.forEach((name, rate) -> means.merge(name, rate / LOOKS, Double::sum)));
      means.forEach(
          (name, mean) -> all.computeIfAbsent(name, unused -> new ArrayList<>()).add(mean));
    }
    return all;
  }
}
