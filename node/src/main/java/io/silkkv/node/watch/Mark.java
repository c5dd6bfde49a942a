package io.silkkv.node.watch;

import io.silkkv.router.Shard;

/** A sequence of a shard, from which on its replicas record its changes. */
record Mark(Shard shard, long sequence) {}
