package io.silkkv.client;

import io.grpc.ChannelCredentials;
import io.silkkv.router.HostPort;
import io.silkkv.router.names.ClusterPin;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's settings; see {@link KvClientBuilder} for meanings and defaults.
 *
 * @param endpoints nodes to ask for the shard map, {@code host:port}
 * @param endpointsOnly whether no other address may be called
 * @param cluster the cluster with which all I/O threads stay
 * @param deadlineNanos how long a call may take with all its attempts
 * @param attemptNanos how long one attempt may take before another node is asked
 * @param maxInFlightCalls calls that have started and not ended
 * @param maxInFlightBytes keys and values of those calls, and pages that scans wait for
 * @param waitForRoom whether asynchronous calls wait at those limits
 * @param bulk how scans and large calls travel
 * @param background whether calls yield to those of other clients
 * @param threads how many I/O threads share the calls
 * @param hooks the application's code
 * @param credentials plaintext, or TLS with any certificate and token
 */
record ClientOptions(
    List<HostPort> endpoints,
    boolean endpointsOnly,
    ClusterPin cluster,
    long deadlineNanos,
    long attemptNanos,
    int maxInFlightCalls,
    int maxInFlightBytes,
    boolean waitForRoom,
    Bulk bulk,
    boolean background,
    Threads threads,
    Hooks hooks,
    ChannelCredentials credentials) {

  /**
   * Keeps scans and large calls from delaying small ones.
   *
   * @param windowBytes large calls that one node has to work on at a time
   * @param apart whether it has a connection of its own to each node
   */
  record Bulk(int windowBytes, boolean apart) {}

  /**
   * @param callbackExecutor is handed tasks by a thread of {@link Callbacks}
   * @param traceIds asked on the thread that makes a call
   */
  record Hooks(
      Executor callbackExecutor, CallListener listener, Supplier<@Nullable String> traceIds) {}

  /**
   * @param onDemand whether the count is only a limit, and the load decides
   */
  record Threads(int count, boolean onDemand) {}
}
