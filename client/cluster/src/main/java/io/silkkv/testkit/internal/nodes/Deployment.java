package io.silkkv.testkit.internal.nodes;

import io.silkkv.testkit.internal.network.LinkCommand;
import java.util.List;

/**
 * The nodes of one start of a cluster, in containers or in this JVM. Each fault and each repair
 * does nothing if the node is in that state already. Thread-safe once it has started.
 */
public interface Deployment extends AutoCloseable {
  /** Starts the nodes, and does not wait until they are ready. Close it also after a failure. */
  void start();

  /** Adds the users of the blueprint, once all nodes are ready. */
  void addUsers();

  /**
   * Returns once a shard begins at a key.
   *
   * @param through the nodes that may be asked; at least one
   */
  void split(List<String> through, byte[] key);

  /** The {@code host:port} for clients in this JVM. */
  String endpoint(String node);

  String httpEndpoint(String node);

  boolean isRunning(String node);

  /** Whether it has ended, or is paused or partitioned. */
  boolean hasFault(String node);

  /** What is known of a node's trouble, to follow a sentence without its period. */
  String diagnostics(String node);

  void kill(String node);

  void terminate(String node);

  void restart(String node);

  void setPaused(String node, boolean paused);

  void setPartitioned(String node, boolean partitioned);

  /** Whether all connections pass a proxy, which {@link #change} needs. */
  boolean hasProxy();

  /** Returns when the proxy has applied the commands. */
  void change(List<LinkCommand> orders);

  /** Ends the nodes, and deletes their data. */
  @Override
  void close();
}
