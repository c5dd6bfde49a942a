package io.silkkv.raftsm.ratis.transport;

import io.silkkv.router.HostPort;
import io.silkkv.router.names.HostAddresses;
import io.silkkv.router.names.NodeResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * The twin of {@link NodeResolver} for Ratis' relocated copy of gRPC. Ratis builds its channels
 * itself, so this is registered under a scheme of its own. Thread-safe.
 */
final class PeerResolver extends NameResolverProvider {
  private static final String SCHEME = "silkkv";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new PeerResolver(HostAddresses.SYSTEM));
  }

  private final HostAddresses hosts;

  private PeerResolver(HostAddresses hosts) {
    this.hosts = hosts;
  }

  /** The peer with an address that leads Ratis here. Only for a connection, never for the log. */
  static RaftPeer resolvedHere(RaftPeer peer) {
    String target = NodeResolver.target(peer.getAddress());
    return RaftPeer.newBuilder(peer)
        .setAddress(SCHEME + target.substring(target.indexOf(':')))
        .build();
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /** The lowest, so that it never becomes the default for other targets. */
  @Override
  protected int priority() {
    return 0;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Resolver(hosts, target.getPath().substring(1), args);
  }

  /** Confined to its channel's synchronization context, which its listener's methods enter. */
  private static final class Resolver extends NameResolver implements HostAddresses.Listener {
    private final HostAddresses hosts;
    private final String address;
    private final String host;
    private final int port;
    private final Args args;

    /** Null before the start and after the shutdown. */
    private @Nullable Listener2 channel;

    Resolver(HostAddresses hosts, String address, Args args) {
      HostPort parsed = HostPort.parse(address);
      this.hosts = hosts;
      this.address = address;
      this.host = parsed.host();
      this.port = parsed.port();
      this.args = args;
    }

    @Override
    public String getServiceAuthority() {
      return address;
    }

    @Override
    public void start(Listener2 listener) {
      channel = listener;
      refresh();
    }

    @Override
    public void refresh() {
      hosts.resolve(host, Objects.requireNonNull(args.getOffloadExecutor()), this::later, this);
    }

    private void later(Runnable task) {
      var _ =
          args.getScheduledExecutorService()
              .schedule(task, HostAddresses.FALLBACK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void shutdown() {
      channel = null;
      hosts.forget(host, this);
    }

    @Override
    public void resolved(List<InetAddress> addresses) {
      List<EquivalentAddressGroup> groups =
          addresses.stream()
              .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, port)))
              .toList();
      ResolutionResult result =
          ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(groups)).build();
      tell(listener -> listener.onResult(result));
    }

    @Override
    public void failed(UnknownHostException failure) {
      Status status =
          Status.UNAVAILABLE.withDescription("cannot resolve " + host).withCause(failure);
      tell(listener -> listener.onError(status));
    }

    private void tell(Consumer<Listener2> news) {
      args.getSynchronizationContext()
          .execute(() -> {
            if (channel != null) {
              news.accept(channel);
            }
          });
    }
  }
}
