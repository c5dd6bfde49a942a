package io.silkkv.testkit.internal.network;

import java.time.Duration;

/**
 * A network that can be slow, lossy and throttled, too; {@link Network#heal} ends it. Places are
 * nodes and {@link Network#CLIENTS}. Thread-safe.
 */
public interface DegradableNetwork {
  /**
   * What is sent from one place to another is late.
   *
   * @param delay of everything
   * @param jitter at most this is added, at random
   * @param loss share of packets, 0 to 1, that are lost and come after a retransmission
   */
  void slow(String from, String to, Duration delay, Duration jitter, double loss);

  /** Each connection from one place to another carries only so much. */
  void thin(String from, String to, long bytesPerSecond);

  /**
   * Larger packets from one place to another are lost, as with a wrong MTU. As in TCP, each holds
   * up its connection, and the other connections go on.
   */
  void passOnly(String from, String to, int maxBytes);

  /** Ends all connections between clients and a node, in the middle of whatever they carry. */
  void resetClients(String node);
}
