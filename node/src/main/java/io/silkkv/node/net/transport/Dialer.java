package io.silkkv.node.net.transport;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.router.Limits;
import io.silkkv.router.names.NodeResolver;
import java.util.concurrent.TimeUnit;

/** Configures the channels from this node to the client ports of others. */
public final class Dialer {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  private Dialer() {}

  /** A channel on gRPC's own threads, for the time before the node's event loops run. */
  public static ManagedChannelBuilder<?> to(String address, ChannelCredentials credentials) {
    return builder(address, credentials);
  }

  /** A lasting channel to a member of the cluster, on the node's event loops. */
  public static ManagedChannelBuilder<?> toPeer(
      String address, ChannelCredentials credentials, GrpcThreads threads) {
    return builder(address, credentials)
        .userAgent(ClientConnections.NODE_AGENT)
        .eventLoopGroup(threads.loops())
        .channelType(Loops.channelType())
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        // Replies are handled on the loop that read them; see GrpcThreads.
        .directExecutor()
        // A peer that stopped without closing its connections is noticed within these.
        .keepAliveTime(10, TimeUnit.SECONDS)
        .keepAliveTimeout(3, TimeUnit.SECONDS)
        .disableRetry();
  }

  private static NettyChannelBuilder builder(String address, ChannelCredentials credentials) {
    return NodeResolver.in(NettyChannelBuilder.forTarget(NodeResolver.target(address), credentials))
        // The JVM's https.proxyHost is for the web, not for traffic inside a cluster.
        .proxyDetector(target -> null)
        .maxInboundMessageSize(Limits.MESSAGE_BYTES);
  }
}
