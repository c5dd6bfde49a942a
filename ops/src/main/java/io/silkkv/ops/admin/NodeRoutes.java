package io.silkkv.ops.admin;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.names.Addressee;
import io.silkkv.router.names.ClusterChannel;
import io.silkkv.router.names.ClusterPin;
import io.silkkv.router.names.NodeResolver;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.GetNodeStatusRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The channels of a command, and the way to each node: at its own address, at an endpoint, or
 * through another node that relays. All of them stay with one cluster. Thread-safe.
 */
final class NodeRoutes implements AutoCloseable {
  /**
   * How long connecting to an address of the shard map may take. Packets to another network often
   * vanish, and the command should soon turn to a relay.
   */
  private static final int CONNECT_MILLIS = 2_000;

  private static final GetNodeStatusRequest GROUPS_ONLY =
      GetNodeStatusRequest.newBuilder().setGroupsOnly(true).build();

  private final List<String> endpoints;
  private final Duration timeout;
  private final ChannelCredentials credentials;
  private final ClusterPin pin;
  private final boolean endpointsOnly;

  /** By address; bounded by the endpoints and the nodes. */
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  /** Endpoints that have let a call run out, and until when they are not asked who they are. */
  private final Map<String, Deadline> silent = new ConcurrentHashMap<>();

  /** The endpoint that last sent the shard map, if its node relays. Written by any thread. */
  private volatile @Nullable String relay;

  /**
   * @param timeout how long an endpoint may take to say whose it is
   */
  NodeRoutes(
      List<String> endpoints,
      Duration timeout,
      Credentials credentials,
      ClusterPin pin,
      boolean endpointsOnly) {
    this.endpoints = endpoints;
    this.endpointsOnly = endpointsOnly;
    this.timeout = timeout;
    this.credentials = credentials.forChannels();
    this.pin = pin;
  }

  boolean isEndpointsOnly() {
    return endpointsOnly;
  }

  /** The next call to an endpoint takes a new connection. Those in flight keep theirs. */
  void reconnect(String endpoint) {
    open(endpoint).enterIdle();
  }

  /** An endpoint has sent the shard map. */
  void answered(String endpoint, GetShardMapResponse answer) {
    relay = answer.getRelays() ? endpoint : null;
  }

  /**
   * Where a node is reached from here: the endpoint at which it answers when the map's address is
   * none of the endpoints, because that may mean nothing outside of the nodes' network.
   */
  String address(NodeInfo node) {
    if (!endpoints.contains(node.address())) {
      for (String endpoint : endpoints) {
        if (peerAt(endpoint).equals(node.peerId())) {
          return endpoint;
        }
      }
    }
    return node.address();
  }

  /** Peer id, which no successor inherits; empty when none answers. */
  private String peerAt(String endpoint) {
    Deadline shunned = silent.get(endpoint);
    if (shunned != null && !shunned.isExpired()) {
      return "";
    }
    try {
      return AdminGrpc.newBlockingStub(at(endpoint))
          .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .getNodeStatus(GROUPS_ONLY)
          .getPeerId();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        silent.put(endpoint, Deadline.after(6 * timeout.toMillis(), TimeUnit.MILLISECONDS));
      }
      if (e.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
        throw FailedCalls.explain(e);
      }
      return "";
    }
  }

  /** A channel to a node's {@link #address}, or else through a relay. No other node serves it. */
  Channel to(NodeInfo node) {
    return new NodeChannel(
        ClientInterceptors.intercept(at(address(node)), Addressee.naming(node.nodeId())),
        () -> relayed(node));
  }

  /** A channel through another node; null if no endpoint is known to relay. */
  @Nullable Channel relayed(NodeInfo node) {
    String through = relay;
    return through == null
        ? null
        : ClientInterceptors.intercept(at(through), Addressee.relayedTo(node.nodeId()));
  }

  /** The channel to an address, without a deadline. */
  Channel at(String address) {
    Channel channel =
        endpointsOnly && !endpoints.contains(address)
            ? new ForbiddenChannel(address)
            : open(address);
    return ClientInterceptors.intercept(channel, new CallLabels(address));
  }

  ManagedChannel open(String address) {
    return channels.computeIfAbsent(address, this::connect);
  }

  private ManagedChannel connect(String address) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(NodeResolver.target(address), credentials)
            .maxInboundMessageSize(Limits.MESSAGE_BYTES)
            // The JVM's https.proxyHost is for the web, not for a cluster.
            .proxyDetector(_ -> null);
    if (!endpoints.contains(address)) {
      builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
    }
    return ClusterChannel.build(builder, pin);
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
