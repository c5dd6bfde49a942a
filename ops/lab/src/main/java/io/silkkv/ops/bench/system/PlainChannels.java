package io.silkkv.ops.bench.system;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.router.Limits;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Channels that do not ask a server for its cluster, as those of commands do. etcd cannot answer
 * that, and the router of an older build cannot ask it. Thread-safe.
 */
public final class PlainChannels implements AutoCloseable {
  private final ChannelCredentials credentials;

  /** By address; one for each server. */
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

  public PlainChannels(Credentials credentials) {
    this.credentials = credentials.forChannels();
  }

  /** The channel to {@code host:port}, which is closed with all others. */
  public Channel channel(String address) {
    return channels.computeIfAbsent(
        address,
        target ->
            NettyChannelBuilder.forTarget("dns:///" + target, credentials)
                .maxInboundMessageSize(Limits.MESSAGE_BYTES)
                .proxyDetector(_ -> null)
                .build());
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
