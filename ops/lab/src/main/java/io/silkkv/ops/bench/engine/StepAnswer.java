package io.silkkv.ops.bench.engine;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link StepWorker} did; one JSON object per line.
 *
 * @param operations that succeeded; scans count once each
 * @param seconds that they took
 * @param cpuSeconds of all threads of the process meanwhile, background work and collector included
 * @param wrong reads that did not return what had been written
 * @param writtenBytes what flushes and compactions wrote meanwhile
 * @param fileBytes of all files of the engine afterwards, but for logs that people read
 * @param liveBytes of keys and values that were put
 * @param options what the engine says that it runs with; empty when nothing was opened
 * @param failure why there is no result; null for a result
 */
record StepAnswer(
    long operations,
    double seconds,
    double cpuSeconds,
    long wrong,
    long writtenBytes,
    long fileBytes,
    long liveBytes,
    SortedMap<String, String> options,
    @Nullable String failure) {

  double perSecond() {
    return operations / seconds;
  }

  double cpuMicros() {
    return cpuSeconds * 1e6 / operations;
  }
}
