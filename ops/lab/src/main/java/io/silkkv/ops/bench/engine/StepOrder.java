package io.silkkv.ops.bench.engine;

import org.jspecify.annotations.Nullable;

/**
 * What a {@link StepWorker} is to do next; one JSON object per line. Both ends are of the same
 * build, so that the record is the format.
 *
 * @param kind what to do; what it needs of the rest is said there
 * @param system registered name
 * @param directory of the engine's files
 * @param settings of the engine
 * @param data what is written, or what was
 * @param threads that ask
 * @param seconds how long, at most
 * @param first number of the first operation: another one draws other keys
 * @param file to load
 */
record StepOrder(
    Kind kind,
    @Nullable String system,
    @Nullable String directory,
    @Nullable EngineSettings settings,
    @Nullable StepData data,
    int threads,
    double seconds,
    long first,
    @Nullable String file) {

  /** What to do. */
  enum Kind {
    /** Closes the engine and opens one: system, directory, settings. */
    OPEN,
    /** One thread puts every key of the data once. */
    FILL,
    /** One thread puts new values of random keys, as many as there are keys. */
    OVERWRITE,
    /** One thread puts what a load file says: file. */
    LOAD,
    /** Makes durable what is in memory. */
    FLUSH,
    /** Flushes, and waits until no background work runs or waits: seconds. */
    WORK_OFF,
    /** The same, also for work that begins when nothing is written, and for old files to go. */
    SETTLE,
    /** Merges everything into the last level, where the engine offers that. */
    COMPACT,
    /** Threads get every second key once: fills the cache. */
    GET_HALF,
    /** Threads get random keys for so many seconds. */
    GET,
    /** Threads get random keys that were never put, for so many seconds. */
    GET_ABSENT,
    /** Threads read 100 entries from random keys on, for so many seconds. */
    SCAN
  }

  /** An order that needs the engine only. */
  static StepOrder of(Kind kind) {
    return new StepOrder(kind, null, null, null, null, 0, 0, 0, null);
  }

  static StepOrder open(String system, String directory, EngineSettings settings) {
    return new StepOrder(Kind.OPEN, system, directory, settings, null, 0, 0, 0, null);
  }

  static StepOrder write(Kind kind, StepData data) {
    return new StepOrder(kind, null, null, null, data, 1, 0, 0, null);
  }

  static StepOrder load(String file) {
    return new StepOrder(Kind.LOAD, null, null, null, null, 1, 0, 0, file);
  }

  static StepOrder await(Kind kind, double seconds) {
    return new StepOrder(kind, null, null, null, null, 0, seconds, 0, null);
  }

  static StepOrder read(Kind kind, StepData data, int threads, double seconds, long first) {
    return new StepOrder(kind, null, null, null, data, threads, seconds, first, null);
  }
}
