package io.silkkv.raftsm.transport;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the bytes that replication moves over this node's network, since the node started.
 * Messages are counted by their serialized size, without framing. Thread-safe.
 */
public final class ReplicationMeter {
  /** The totals at one moment, in bytes; the last counts AppendEntries requests. */
  public record Totals(
      long appendBytesSent,
      long raftBytesReceived,
      long checkpointBytesSent,
      long checkpointBytesReceived,
      long appendsSent) {}

  private final LongAdder appendBytesSent = new LongAdder();
  private final LongAdder raftBytesReceived = new LongAdder();
  private final LongAdder checkpointBytesSent = new LongAdder();
  private final LongAdder checkpointBytesReceived = new LongAdder();
  private final LongAdder appendsSent = new LongAdder();

  /** An AppendEntries request (or heartbeat) was built for a follower. */
  public void appendSent(int bytes) {
    appendsSent.increment();
    appendBytesSent.add(bytes);
  }

  /** Bytes of a request from another peer: entries, heartbeats, votes. */
  public void received(long bytes) {
    raftBytesReceived.add(bytes);
  }

  /** A piece of a checkpoint was handed to the network. */
  public void checkpointSent(long bytes) {
    checkpointBytesSent.add(bytes);
  }

  /** A piece of a checkpoint arrived. */
  public void checkpointReceived(long bytes) {
    checkpointBytesReceived.add(bytes);
  }

  /** What was counted so far. The statistics are not a snapshot of one instant. */
  public Totals totals() {
    return new Totals(
        appendBytesSent.sum(),
        raftBytesReceived.sum(),
        checkpointBytesSent.sum(),
        checkpointBytesReceived.sum(),
        appendsSent.sum());
  }
}
