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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the target of one gRPC channel by {@link HostAddresses}. A channel connects to the first
 * address that accepts, so one that has dropped its connection begins with the next: a name may
 * stand for several nodes. Thread-safe.
 */
public final class NodeResolver extends NameResolverProvider {
  private static final String SCHEME = "dns";

  private final HostAddresses hosts;

  /** The address that the channel was last told to try first. */
  private final AtomicReference<@Nullable InetAddress> preferred = new AtomicReference<>();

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
    return new Resolver(hosts, preferred, target.getPath().substring(1), args);
  }

  /** Begins behind an address. The first family stays first: the other may have no route. */
  static List<InetAddress> after(@Nullable InetAddress left, List<InetAddress> addresses) {
    Class<?> family = addresses.get(0).getClass();
    List<InetAddress> order = new ArrayList<>(addresses);
    order.removeIf(address -> !family.isInstance(address));
    Collections.rotate(order, -1 - order.indexOf(left));
    addresses.stream().filter(address -> !family.isInstance(address)).forEach(order::add);
    return order;
  }

  /** Confined to its channel's synchronization context, which its listener's methods enter. */
  private static final class Resolver extends NameResolver implements HostAddresses.Listener {
    private final HostAddresses hosts;
    private final AtomicReference<@Nullable InetAddress> preferred;

    /** What was preferred by the resolver before it. gRPC makes one whenever it has been idle. */
    private final @Nullable InetAddress left;

    private final String address;
    private final String host;
    private final int port;
    private final Args args;

    /** Null before the start and after the shutdown. */
    private @Nullable Listener2 channel;

    Resolver(
        HostAddresses hosts,
        AtomicReference<@Nullable InetAddress> preferred,
        String address,
        Args args) {
      this.preferred = preferred;
      this.left = preferred.get();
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
      List<InetAddress> order = after(left, addresses);
      List<EquivalentAddressGroup> groups =
          order.stream()
              .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, port)))
              .toList();
      ResolutionResult result =
          ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(groups)).build();
      publish(listener -> {
        preferred.set(order.get(0));
        listener.onResult(result);
      });
    }

    @Override
    public void failed(UnknownHostException failure) {
      Status status =
          Status.UNAVAILABLE.withDescription("cannot resolve " + host).withCause(failure);
      publish(listener -> listener.onError(status));
    }

    private void publish(Consumer<Listener2> news) {
      args.getSynchronizationContext()
          .execute(() -> {
            if (channel != null) {
              news.accept(channel);
            }
          });
    }
  }
}
