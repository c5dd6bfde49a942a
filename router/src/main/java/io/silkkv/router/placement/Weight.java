package io.silkkv.router.placement;

/**
 * The bytes and the load that shards put on each node that holds them. Load is in calls per second.
 */
record Weight(long bytes, double load, int shards) {
  static final Weight NONE = new Weight(0, 0, 0);

  Weight plus(Weight other) {
    return new Weight(bytes + other.bytes, load + other.load, shards + other.shards);
  }

  Weight minus(Weight other) {
    return new Weight(bytes - other.bytes, load - other.load, shards - other.shards);
  }
}
