package io.silkkv.ops.bench.features;

import static io.silkkv.ops.bench.features.Door.CLI;
import static io.silkkv.ops.bench.features.Door.ETCD;
import static io.silkkv.ops.bench.features.Door.GATEWAY;
import static io.silkkv.ops.bench.features.Door.GRPC;
import static io.silkkv.ops.bench.features.Door.REDIS;
import static io.silkkv.ops.bench.features.Door.SDK;

import com.google.common.collect.ImmutableSet;
import java.util.Locale;

/** The rows of the table. {@link Exercise} has what each does. */
public enum Feature {
  GET(1_000, "byte", Door.values()),
  PUT(1_000, "byte", Door.values()),
  BATCH(100, "key", Door.values()),
  SCAN(1_000, "key", Door.values()),
  TRANSACTION(10, "key", Door.values()),
  VIEW(100, "key", Door.values()),
  /** A write has at most 64 increments. */
  COUNTER(5, "counter", SDK, GRPC, GATEWAY, CLI, REDIS),
  TTL(100, "key", Door.values()),
  WATCH(100, "change", SDK, GRPC, CLI, ETCD),
  LOCK(1, "lock", Door.values()),
  HASH_GET(1_000, "field", GATEWAY, REDIS),
  HASH_SET(1_000, "field", GATEWAY, REDIS),
  SCRIPT(10, "key", GATEWAY, REDIS),
  LOAD(10_000, "key", Door.values()),
  INGEST(10_000, "key", CLI),
  BACKUP(10_000, "key", CLI, ETCD, REDIS),
  RESTORE(10_000, "key", CLI);

  final int usualSize;

  /** What its size counts. */
  final String unit;

  /** Those that have it. */
  final ImmutableSet<Door> doors;

  Feature(int usualSize, String unit, Door... doors) {
    this.usualSize = usualSize;
    this.unit = unit;
    this.doors = ImmutableSet.copyOf(doors);
  }

  /** Its name on the command line and in the table. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether it moves so much data that it is played in one round only. */
  boolean isBulk() {
    return compareTo(LOAD) >= 0;
  }
}
