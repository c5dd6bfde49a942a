package io.silkkv.router.names;

import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.silkkv.router.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Resolves the target of a gRPC channel by {@link HostAddresses}. Thread-safe. */
public final class NodeResolver extends NameResolverProvider {
  private static final String SCHEME = "dns";

  private final HostAddresses hosts;

  NodeResolver(HostAddresses hosts) {
    this.hosts = hosts;
  }

  /** The target to build a channel for, from {@code host:port}, with its {@link Detours}. */
  public static String target(String address) {
    String checked = HostPort.parseWithOptionalBrackets(Detours.of(address)).toString();
    return SCHEME + ":///" + checked.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
  }

  /** Makes a channel to a {@link #target} use {@link HostAddresses#SYSTEM}. */
  @SuppressWarnings(
      "deprecation") // Its successor would register it for the application's channels too.
  public static <T extends ManagedChannelBuilder<T>> T in(T channel) {
    return channel.nameResolverFactory(new NodeResolver(HostAddresses.SYSTEM));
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
      var unused =
          args.getScheduledExecutorService()
              .schedule(task, HostAddresses.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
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
          .execute(
              () -> {
                if (channel != null) {
                  news.accept(channel);
                }
              });
    }
  }
}
