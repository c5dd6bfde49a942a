package io.silkkv.node.serve.rpc.wait;

import io.silkkv.raftsm.replica.Replica;

/**
 * Stops a read that has met a key whose TTL has ended, though the shard's log does not say so yet.
 * The read may neither show the key nor just leave it out, because the next leader, whose clock may
 * be a little behind, would show it again. So the time is logged, and the read starts over.
 */
public final class OverdueKeyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Replica leader;

  public OverdueKeyException(Replica leader) {
    super(null, null, false, false);
    this.leader = leader;
  }

  Replica leader() {
    return leader;
  }
}
