/**
 * What SilkKV adds to the Raft library's gRPC transport: {@link
 * io.silkkv.raftsm.transport.ReplicationMeter bytes are counted}, a leader knows how recently a
 * majority acknowledged it ({@link io.silkkv.raftsm.consensus.ReadGate}), and voters keep the
 * promise that makes this knowledge a lease ({@link io.silkkv.raftsm.ratis.transport.VoteGuard}).
 * No vote leaves a node before it is recorded ({@link io.silkkv.raftsm.ratis.log.VoteStore}):
 * neither an answer to a candidate nor the node's own candidacy ({@link
 * io.silkkv.raftsm.ratis.transport.CandidateServices}).
 */
@NullMarked
package io.silkkv.raftsm.ratis.transport;

import org.jspecify.annotations.NullMarked;
