package io.silkkv.node.platform.latency;

/** The time of an answered call, by stage. Immutable. */
@SuppressWarnings("EnumOrdinal") // an index in memory only
public final class Breakdown {
  private final long[] nanos;

  Breakdown(long[] nanos) {
    this.nanos = nanos;
  }

  public long nanos(Stage stage) {
    return nanos[stage.ordinal()];
  }

  /**
   * A copy with the time before the call was read.
   *
   * @param paused within that time
   */
  public Breakdown withSocket(long socketNanos, ProcessPauses.Within paused) {
    long gc = Math.min(socketNanos, paused.gcNanos());
    long cpu = Math.min(socketNanos - gc, paused.cpuNanos());
    long[] parts = nanos.clone();
    parts[Stage.GC.ordinal()] += gc;
    parts[Stage.CPU.ordinal()] += cpu;
    parts[Stage.SOCKET.ordinal()] += socketNanos - gc - cpu;
    return new Breakdown(parts);
  }

  public long totalNanos() {
    long total = 0;
    for (long each : nanos) {
      total += each;
    }
    return total;
  }
}
