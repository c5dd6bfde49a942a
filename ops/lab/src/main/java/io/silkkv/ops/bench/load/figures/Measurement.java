package io.silkkv.ops.bench.load.figures;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One system under one workload, measured once.
 *
 * @param system name as on the command line, e.g. {@code silkkv-silk}
 * @param workload name as on the command line, e.g. {@code burst}
 * @param round from 1; systems that take turns are measured several times
 * @param effectiveOptions what the system really ran with, for people
 * @param ioBytesPerSecond by class of traffic (client, log, replication, flush, l0, deep, read...),
 *     one value per second from the start of the measured phase; empty when the system does not
 *     tell
 * @param standstills longest time in each second for which a processor of the machine ran nothing
 *     at all, in nanoseconds; empty when nobody watched
 */
public record Measurement(
    String system,
    String workload,
    int round,
    LoadResult load,
    ProcessFigures process,
    StorageFigures storage,
    SortedMap<String, String> effectiveOptions,
    SortedMap<String, List<Double>> ioBytesPerSecond,
    List<Long> standstills) {
  /** The same with one more of the effective options. */
  public Measurement withOption(String name, String value) {
    SortedMap<String, String> options = new TreeMap<>(effectiveOptions);
    options.put(name, value);
    return new Measurement(
        system, workload, round, load, process, storage, options, ioBytesPerSecond, standstills);
  }

  /** The same with what somebody saw who watched the machine. */
  public Measurement withStandstills(List<Long> seen) {
    return new Measurement(
        system, workload, round, load, process, storage, effectiveOptions, ioBytesPerSecond, seen);
  }
}
