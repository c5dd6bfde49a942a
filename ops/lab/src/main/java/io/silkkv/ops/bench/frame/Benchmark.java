package io.silkkv.ops.bench.frame;

import java.io.IOException;

/** A scenario whose options are checked. For one run, on one thread. */
public interface Benchmark {
  Verdict run(Bench bench) throws IOException, InterruptedException;

  /**
   * @param text tables for people
   * @param met whether every target and limit was kept
   */
  record Verdict(String text, boolean met) {
    /** Of a benchmark without targets. */
    public static Verdict of(String text) {
      return new Verdict(text, true);
    }
  }
}
