package io.silkkv.node.serve.watch;

import io.silkkv.router.Shard;

/**
 * A sequence of a shard, from which on its replicas record its changes.
 *
 * @param acceptedLoss names the last loss that was accepted in its group; empty if there was none
 */
record HistoryMark(Shard shard, long sequence, String acceptedLoss) {}
