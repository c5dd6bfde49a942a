package io.silkkv.ops.bench.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * {@link Steps} as its parent calls it. One process holds a system for as long as a benchmark runs,
 * so its compiled code stays warm from step to step.
 */
interface EngineSteps {
  /** What threads read. */
  enum Reads {
    /** Every second key once: fills the cache. */
    HALF,
    /** Random keys. */
    GET,
    /** Random keys that were never put. */
    GET_ABSENT,
    /** 100 entries from random keys on. */
    SCAN
  }

  /** Closes the engine and opens one. Returns what that says it runs with. */
  Map<String, String> open(Path directory, EngineSettings settings)
      throws IOException, InterruptedException;

  /** Closes the engine; another can be opened. */
  void close() throws IOException, InterruptedException;

  /** One thread puts every key once. */
  StepAnswer fill(StepData data) throws IOException, InterruptedException;

  /** One thread puts new values of random keys, as many as there are keys. */
  void overwrite(StepData data) throws IOException, InterruptedException;

  /** One thread puts what a load file says. Returns the bytes of its keys and values. */
  long load(Path file) throws IOException, InterruptedException;

  /** Makes durable what is in memory. */
  void flush() throws IOException, InterruptedException;

  /** Flushes, and waits until no background work runs or waits. */
  StepAnswer workOff() throws IOException, InterruptedException;

  /** The same, also for work that begins when nothing is written, and for old files to go. */
  StepAnswer settle() throws IOException, InterruptedException;

  /** Merges everything into the last level, where the engine offers that. */
  void compact() throws IOException, InterruptedException;

  /**
   * @param turn another one draws other keys
   */
  StepAnswer read(Reads reads, StepData data, int threads, double seconds, long turn)
      throws IOException, InterruptedException;
}
