package io.silkkv.ops.bench.engine;

import java.util.SortedMap;

/**
 * What one of the {@link Steps} did.
 *
 * @param operations that succeeded; scans count once each
 * @param seconds that they took
 * @param cpuSeconds of all threads of the process meanwhile, background work and collector included
 * @param wrong reads that did not return what had been written
 * @param writtenBytes what flushes and compactions wrote meanwhile
 * @param fileBytes of all files of the engine afterwards, but for logs that people read
 * @param liveBytes of keys and values that were put
 * @param options always empty; files have the field
 */
record StepAnswer(
    long operations,
    double seconds,
    double cpuSeconds,
    long wrong,
    long writtenBytes,
    long fileBytes,
    long liveBytes,
    SortedMap<String, String> options) {

  double perSecond() {
    return operations / seconds;
  }

  double cpuMicros() {
    return cpuSeconds * 1e6 / operations;
  }
}
