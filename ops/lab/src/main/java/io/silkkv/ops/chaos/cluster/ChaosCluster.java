package io.silkkv.ops.chaos.cluster;

import io.silkkv.client.KvClientBuilder;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.chaos.stall.ThreadStalls;
import io.silkkv.ops.environment.Disks;
import io.silkkv.testkit.internal.network.DegradableNetwork;
import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A cluster that belongs to a chaos run. Faults that need more than signals are optional parts.
 * Thread-safe, but one thread at a time may start, stop, kill or pause the same node.
 */
public interface ChaosCluster extends AutoCloseable {
  /** What the nodes run in, for the report. */
  String describe();

  /** Ids of the nodes. */
  List<String> nodes();

  /** Addresses for clients. */
  List<String> endpoints();

  /** Those of its administrator. */
  default Credentials adminCredentials() {
    return Credentials.PLAINTEXT;
  }

  /** Those of the load. */
  default Credentials credentials() {
    return Credentials.PLAINTEXT;
  }

  /** A builder of clients for the load. */
  default KvClientBuilder clientBuilder() {
    return credentials().clientBuilder().endpoints(endpoints());
  }

  /** host:port of a node's gRPC services that no fault of the network touches. */
  String adminAddress(String node);

  /** host:port of a node's HTTP end points that no fault of the network touches. */
  String httpAddress(String node);

  /** Starts all nodes and waits until they are ready. */
  void start() throws IOException, InterruptedException;

  /** Starts a node that does not run; does not wait until it is ready. */
  void begin(String node) throws IOException, InterruptedException;

  /** Waits until a started node says that it is ready. */
  void awaitReady(String node, Duration limit) throws IOException, InterruptedException;

  /** Ends a node without asking (SIGKILL). */
  void kill(String node) throws IOException, InterruptedException;

  /**
   * Asks a node to end (SIGTERM) and waits.
   *
   * @return whether it ended by itself in time, with exit code 0
   */
  boolean stop(String node) throws IOException, InterruptedException;

  /** Freezes a node (SIGSTOP): its connections stay open, nothing answers. */
  void pause(String node) throws IOException, InterruptedException;

  /** Lets a frozen node go on. */
  void resume(String node) throws IOException, InterruptedException;

  /** Whether the node's process is there. */
  boolean isAlive(String node);

  /** Process id of a running node, as this machine counts. */
  long pid(String node);

  /** Exit code of a node's last process, which has ended. */
  int exitCode(String node) throws IOException, InterruptedException;

  /** How the last process of a node ended, and the end of its log. */
  String lastWords(String node) throws IOException;

  /** The lines of a node's log that contain a text, of all its processes. */
  List<String> logged(String node, String text) throws IOException, InterruptedException;

  /** What the threads of a running node are doing, as its JVM tells it. */
  String threads(String node) throws IOException, InterruptedException;

  /** The node's data directory, when this process can reach it while the node is stopped. */
  Optional<Path> data(String node);

  /** Faults of the network between nodes, and between clients and nodes. */
  Optional<Network> network();

  /** A slow and lossy network. The kernel of containers rarely delays packets. */
  default Optional<DegradableNetwork> delays() {
    return Optional.empty();
  }

  /** Disks of the nodes' own, which can fail and be filled. */
  Optional<Disks> disks();

  /** Starts of nodes that have lost their data. */
  default Optional<Joins> joins() {
    return Optional.empty();
  }

  /** Wall clocks that can be wrong. */
  default Optional<Clocks> clocks() {
    return Optional.empty();
  }

  /** Stalls of single threads. */
  default Optional<ThreadStalls> stalls() {
    return Optional.empty();
  }

  /** Limits on what a node may use. */
  default Optional<NodeLimits> limits() {
    return Optional.empty();
  }

  /** Ends all nodes without asking and removes what was made for them, but not their data. */
  @Override
  void close() throws IOException;
}
