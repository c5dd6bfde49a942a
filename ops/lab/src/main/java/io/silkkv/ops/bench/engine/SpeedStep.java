package io.silkkv.ops.bench.engine;

import java.util.LinkedHashMap;
import java.util.Map;

/** What {@code bench speed} measures, in its order, with the share of RocksDB's rate to reach. */
public enum SpeedStep {
  FILL_100("fill-100", "new keys in random order, values of 100 B, one thread", 0.8),
  READ_CACHED("read-cached", "point reads, all in the block cache, two threads", 1.0),
  READ_ABSENT("read-absent", "point reads of keys that do not exist, two threads", 1.0),
  SCAN("scan", "scans of 100 entries, all in the block cache, two threads", 0.8),
  READ_DISK("read-disk", "point reads, data of four times the cache, direct I/O, 8 threads", 0.9),
  FILL_1K("fill-1k", "new keys in random order, values of 1 KiB, one thread", 0.8),
  FILL_16K("fill-16k", "the same with values of 16 KiB, which both keep in blob files", 1.0),
  READ_16K("read-16k", "point reads of those, 64 MiB of cache, direct I/O, 8 threads", 1.0),
  SCAN_16K("scan-16k", "scans of 100 of those, two threads", 0.8);

  private final String label;
  private final String text;
  private final double target;

  SpeedStep(String label, String text, double target) {
    this.label = label;
    this.text = text;
    this.target = target;
  }

  /** Name on the command line and in the table. */
  public String label() {
    return label;
  }

  /** One line for people. */
  public String text() {
    return text;
  }

  /** Least ratio of throughput, SilkKV to RocksDB. */
  public double target() {
    return target;
  }

  /** All by their labels, in order. */
  static Map<String, SpeedStep> byLabel() {
    Map<String, SpeedStep> all = new LinkedHashMap<>();
    for (SpeedStep step : values()) {
      all.put(step.label, step);
    }
    return all;
  }
}
