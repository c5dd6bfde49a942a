package io.silkkv.ops.bench.features;

import static io.silkkv.ops.bench.features.Api.CLI;
import static io.silkkv.ops.bench.features.Api.ETCD;
import static io.silkkv.ops.bench.features.Api.GATEWAY;
import static io.silkkv.ops.bench.features.Api.GRPC;
import static io.silkkv.ops.bench.features.Api.REDIS;
import static io.silkkv.ops.bench.features.Api.SDK;

import com.google.common.collect.ImmutableSet;

/** The rows of the table. {@link FeatureRun} has what each does. */
public enum Feature {
  GET(1_000, "byte", Api.values()),
  PUT(1_000, "byte", Api.values()),
  BATCH(100, "key", Api.values()),
  SCAN(1_000, "key", Api.values()),
  TRANSACTION(10, "key", Api.values()),
  VIEW(100, "key", Api.values()),
  /** A write has at most 64 increments. */
  COUNTER(5, "counter", SDK, GRPC, GATEWAY, CLI, REDIS),
  TTL(100, "key", Api.values()),
  WATCH(100, "change", SDK, GRPC, CLI, ETCD),
  LOCK(1, "lock", Api.values()),
  HASH_GET(1_000, "field", GATEWAY, REDIS),
  HASH_SET(1_000, "field", GATEWAY, REDIS),
  SCRIPT(10, "key", GATEWAY, REDIS),
  LOAD(10_000, "key", Api.values()),
  INGEST(10_000, "key", CLI),
  BACKUP(10_000, "key", CLI, ETCD, REDIS),
  RESTORE(10_000, "key", CLI);

  final int usualSize;

  /** What its size counts. */
  final String unit;

  /** Those that have it. */
  final ImmutableSet<Api> apis;

  Feature(int usualSize, String unit, Api... apis) {
    this.usualSize = usualSize;
    this.unit = unit;
    this.apis = ImmutableSet.copyOf(apis);
  }

  /** Whether it moves so much data that it is played in one round only. */
  boolean isBulk() {
    return compareTo(LOAD) >= 0;
  }
}
