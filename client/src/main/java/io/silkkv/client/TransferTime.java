package io.silkkv.client;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.function.LongSupplier;

/**
 * Measures how long a connection spends transferring messages, in either direction. That time is
 * the link's, so it does not count against the node. It is counted only once the next bytes have
 * come: a node that falls silent within a message gains none. Confined to the I/O thread.
 */
final class TransferTime extends ClientStreamTracer.Factory {
  private final LongSupplier nanoTime;
  private long totalNanos;

  /** The end of what is counted, so that streams that share the connection count no time twice. */
  private long countedUntil;

  TransferTime(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.countedUntil = nanoTime.getAsLong();
  }

  /** For a call whose answers are to count. */
  CallOptions options() {
    return CallOptions.DEFAULT.withStreamTracerFactory(this);
  }

  /** Only grows. */
  long totalNanos() {
    return totalNanos;
  }

  boolean movedSince(long nanos) {
    return totalNanos > 0 && countedUntil - nanos > 0;
  }

  /** The node has been receiving for so long. The client cannot see that: its kernel takes all. */
  void sent(long nanos) {
    long now = nanoTime.getAsLong();
    count(now - nanos, now);
  }

  private void count(long from, long now) {
    totalNanos += Math.min(now - from, now - countedUntil);
    countedUntil = now;
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      private boolean begun;
      private long lastNanos;

      @Override
      public void inboundMessage(int number) {
        begun = false;
      }

      @Override
      public void inboundWireSize(long bytes) {
        long now = nanoTime.getAsLong();
        if (begun) {
          count(lastNanos, now);
        }
        begun = true;
        lastNanos = now;
      }
    };
  }
}
