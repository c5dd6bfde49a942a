package io.silkkv.node.serve.transaction;

import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.runtime.Platform;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Names the attempts that this node coordinates. Thread-safe. */
final class Attempts {
  private static final long NUMBERS_PER_MILLI = 1000;

  private final long coordinator;
  private final long nonce;
  private final AtomicLong last;

  Attempts(String nodeId, Platform platform) {
    this.coordinator =
        UUID.nameUUIDFromBytes(nodeId.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    this.nonce = platform.newId().getLeastSignificantBits();
    // As a rule above the floors of earlier runs. If not, a shard says so.
    this.last = new AtomicLong(Math.max(0, platform.wallClock().millis()) * NUMBERS_PER_MILLI);
  }

  TransactionAttempt next() {
    return new TransactionAttempt(coordinator, last.incrementAndGet(), nonce);
  }

  /** Later attempts are above a shard's floor. */
  void pass(long floor) {
    last.accumulateAndGet(floor, Math::max);
  }

  /** Whether this process began it. */
  boolean isOwn(TransactionAttempt attempt) {
    return attempt.coordinator() == coordinator && attempt.nonce() == nonce;
  }
}
