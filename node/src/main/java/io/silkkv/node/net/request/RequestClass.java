package io.silkkv.node.net.request;

import java.util.Locale;

/** SILK+'s classes of requests, by what they cost. */
public enum RequestClass {
  /** A write of few bytes. */
  SHORT_WRITE(0),
  /** A read that memory answers with few bytes. Every get begins as one. */
  SHORT_READ(0),
  /** A write of many bytes. */
  LONG_WRITE(1),
  /** A read that memory answers with many bytes. */
  LONG_READ(1),
  /** A read that needs files, and every scan. */
  DISK_READ(2);

  private final int cost;

  RequestClass(int cost) {
    this.cost = cost;
  }

  /** Whether requests of this class cost less than those of another. Some cost alike. */
  public boolean cheaperThan(RequestClass other) {
    return cost < other.cost;
  }

  /** The name in metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
