package io.silkkv.node.latency;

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

  public long totalNanos() {
    long total = 0;
    for (long each : nanos) {
      total += each;
    }
    return total;
  }
}
