package io.silkkv.ops;

/** What {@code bin/silkkv} runs to see whether a JVM starts with the options that it is given. */
public final class TrialStart {
  private TrialStart() {}

  /** Halts, because a Java agent may have started threads that never end. */
  public static void main(String[] args) {
    Runtime.getRuntime().halt(0);
  }
}
