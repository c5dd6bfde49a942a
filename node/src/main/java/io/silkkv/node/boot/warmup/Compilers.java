package io.silkkv.node.boot.warmup;

/** The threads of the JIT compilers, as the operating system schedules them. */
interface Compilers {
  /** Whether one of them runs or waits for a CPU now. */
  boolean haveWork();

  /** A clock of the CPU time that they use. */
  long cpuNanos();

  /** Whether they get only the CPU time that no other thread wants. */
  void setYielding(boolean yielding);
}
