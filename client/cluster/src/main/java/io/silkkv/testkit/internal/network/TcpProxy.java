package io.silkkv.testkit.internal.network;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A fault-injecting proxy in front of every port of every node. It delays or holds what goes
 * through by where it comes from and where it goes. Packets of TCP cannot be dropped from outside
 * of the kernel: a lost one is shown as what loss does to a connection, a wait for the
 * retransmission.
 *
 * <p>One thread moves all bytes. Another accepts connections: finding their origin takes long with
 * many open files, and must not stall the links. Rules may be changed from any thread. A rule holds
 * for every byte that is sent after the call that made it, also on connections that are open.
 */
public final class TcpProxy implements Network, DegradableNetwork, AutoCloseable {
  /** The JDK's, because a {@link Relay} has no libraries. */
  private static final System.Logger LOG = System.getLogger(TcpProxy.class.getName());

  private static final long IDLE_MILLIS = 50;
  private static final int BACKLOG = 128;
  private static final int CONNECT_MILLIS = 500;

  /**
   * A listener of the proxy, in front of one port of a node.
   *
   * @param listen where it listens; the port 0 picks a free one
   * @param forward where the node listens
   */
  public record Listener(String node, InetSocketAddress listen, InetSocketAddress forward) {}

  private record Arrival(SocketChannel near, int listener) {}

  private final List<Listener> listeners;
  private final Origins origins;
  private final LongSupplier nanoClock;
  private final Random random;
  private final Selector selector;
  private final Selector arrivals;
  private final List<Thread> threads;
  private final List<ServerSocketChannel> servers = new ArrayList<>();

  /**
   * Guards the rules and pipes below. The thread holds it while it moves bytes, none of which
   * waits, so that no byte passes by a rule from before the latest call. Fair, or a busy thread
   * kept callers out.
   */
  private final ReentrantLock rules = new ReentrantLock(true);

  private final LinkRules faults = new LinkRules();
  private final Map<String, Uplink> uplinks = new HashMap<>();

  /** The most bytes that are passed on at once. */
  private int packetBytes = Pipe.CHUNK;

  /** Both directions of all connections. */
  private final Set<Pipe> pipes = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Wakes the selector, whose own timeout counts only whole milliseconds. */
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "silkkv-proxy-timer");
        thread.setDaemon(true);
        return thread;
      });

  // Both are confined to the thread that moves bytes.
  private final ByteBuffer scratch = ByteBuffer.allocateDirect(Pipe.CHUNK);
  private long alarmNanos;

  private volatile boolean closed;

  /** Opens all listeners. */
  public TcpProxy(List<Listener> listeners, Origins origins, LongSupplier nanoClock, Random random)
      throws IOException {
    this.listeners = List.copyOf(listeners);
    this.origins = origins;
    this.nanoClock = nanoClock;
    this.random = random;
    this.alarmNanos = nanoClock.getAsLong();
    this.selector = Selector.open();
    this.arrivals = Selector.open();
    this.threads =
        List.of(
            new Thread(this::run, "silkkv-proxy"),
            new Thread(this::acceptAll, "silkkv-proxy-accept"));
    boolean open = false;
    try {
      for (Listener listener : listeners) {
        ServerSocketChannel server = ServerSocketChannel.open();
        servers.add(server);
        server.bind(listener.listen(), BACKLOG);
        server.configureBlocking(false);
        server.register(arrivals, SelectionKey.OP_ACCEPT, servers.size() - 1);
      }
      open = true;
    } finally {
      if (!open) {
        closeAll();
      }
    }
    for (Thread thread : threads) {
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** The port of the listener with this index. */
  public int port(int listener) {
    return servers.get(listener).socket().getLocalPort();
  }

  /** Sets the network that {@link #heal} returns to. Clients get its packets, but not its delay. */
  public void setHealthy(Duration roundTrip, int maxPacketBytes) {
    change(() -> {
      faults.setHealthy(LinkState.FREE.withDelay(roundTrip.toNanos() / 2));
      packetBytes = maxPacketBytes;
    });
  }

  /** From now on, all that the node sends to other nodes passes this link first. */
  public void setUplink(String node, Uplink uplink) {
    change(() -> uplinks.put(node, uplink));
  }

  @Override
  public void cut(String from, String to) {
    set(from, to, LinkState.CUT);
  }

  @Override
  public void unplug(String node) {
    apply(List.of(LinkCommand.ofNode(LinkCommand.Kind.UNPLUG, node, true)));
  }

  @Override
  public void slow(String from, String to, Duration delay, Duration jitter, double loss) {
    set(
        from,
        to,
        new LinkState(false, delay.toNanos(), jitter.toNanos(), loss, 0, Pipe.CHUNK, Pipe.CHUNK));
  }

  @Override
  public void thin(String from, String to, long bytesPerSecond) {
    set(from, to, new LinkState(false, 0, 0, 0, bytesPerSecond, Pipe.CHUNK, Pipe.CHUNK));
  }

  @Override
  public void passOnly(String from, String to, int maxBytes) {
    set(from, to, new LinkState(false, 0, 0, 0, 0, maxBytes, Pipe.CHUNK));
  }

  private void set(String from, String to, LinkState state) {
    change(() -> faults.set(from, to, state));
  }

  private void change(Runnable rule) {
    rules.lock();
    try {
      rule.run();
    } finally {
      rules.unlock();
    }
    selector.wakeup();
  }

  @Override
  public void resetClients(String node) {
    apply(List.of(new LinkCommand(LinkCommand.Kind.RESET, CLIENTS, node, 0)));
  }

  @Override
  public void heal() {
    change(faults::clear);
  }

  /** Applies the commands, all at once. */
  public void apply(List<LinkCommand> orders) {
    change(() -> orders.forEach(this::follow));
  }

  private void follow(LinkCommand order) {
    faults.apply(order);
    for (Pipe pipe : List.copyOf(pipes)) {
      boolean meant = pipe.origin().equals(order.from()) && pipe.target().equals(order.to());
      if ((meant && order.kind() == LinkCommand.Kind.RESET)
          || !faults.connects(pipe.origin(), pipe.target())) {
        reset(pipe);
      } else if (meant && order.kind() == LinkCommand.Kind.HEAL) {
        pipe.makeAllDue(nanoClock.getAsLong());
      }
    }
  }

  private LinkState link(Pipe pipe) {
    return faults.of(pipe.origin(), pipe.target());
  }

  private Uplink uplink(Pipe pipe) {
    return pipe.target().equals(CLIENTS)
        ? Uplink.FREE
        : uplinks.getOrDefault(pipe.origin(), Uplink.FREE);
  }

  private void run() {
    while (!closed) {
      try {
        selector.select(IDLE_MILLIS);
        moveAll();
        selector.selectedKeys().clear();
      } catch (IOException e) {
        LOG.log(Level.WARNING, "the proxy could not wait for bytes", e);
      }
    }
  }

  private void acceptAll() {
    while (!closed) {
      try {
        arrivals.select();
        acceptWaiting();
      } catch (IOException e) {
        LOG.log(Level.WARNING, "the proxy could not take a connection", e);
      }
    }
  }

  private void moveAll() {
    rules.lock();
    try {
      List.copyOf(pipes).forEach(this::move);
      setAlarm();
    } finally {
      rules.unlock();
    }
  }

  /** Makes sure that the thread wakes when the next bytes are due. */
  private void setAlarm() {
    long now = nanoClock.getAsLong();
    long least = Long.MAX_VALUE;
    for (Pipe pipe : pipes) {
      long due = pipe.untilDue(link(pipe), now);
      if (due >= 0 && due < least) {
        least = due;
      }
    }
    long untilAlarm = alarmNanos - now;
    if (least != Long.MAX_VALUE && (untilAlarm <= 0 || least < untilAlarm)) {
      alarmNanos = now + least;
      var _ = timer.schedule(selector::wakeup, least, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * All that wait share one search for their origins. With a search for each, callers would give up
   * and come again faster than they are served.
   */
  private void acceptWaiting() throws IOException {
    Queue<Arrival> waiting = new ArrayDeque<>();
    try {
      for (SelectionKey key : arrivals.selectedKeys()) {
        var server = (ServerSocketChannel) key.channel();
        for (SocketChannel near = server.accept(); near != null; near = server.accept()) {
          waiting.add(new Arrival(near, (Integer) key.attachment()));
        }
      }
      arrivals.selectedKeys().clear();
      Origins.Lookup origin = origins.now();
      while (!waiting.isEmpty()) {
        Arrival next = waiting.remove();
        accept(next.near(), next.listener(), origin);
      }
    } finally {
      waiting.forEach(left -> close(left.near()));
    }
  }

  private void accept(SocketChannel near, int index, Origins.Lookup lookup) throws IOException {
    Listener listener = listeners.get(index);
    @Nullable SocketChannel far = null;
    boolean joined = false;
    try {
      String origin = lookup.of(index, (InetSocketAddress) near.getRemoteAddress());
      if (connects(origin, listener.node())) {
        // A node that runs takes or refuses a connection at once, unless too many wait already.
        far = SocketChannel.open();
        far.socket().connect(listener.forward(), CONNECT_MILLIS);
        join(near, far, origin, listener.node());
        joined = true;
      }
    } catch (IOException e) {
      LOG.log(
          Level.DEBUG, () -> listener.node() + " takes no connection at " + listener.forward(), e);
    } finally {
      if (!joined) {
        near.close();
        if (far != null) {
          far.close();
        }
      }
    }
  }

  private boolean connects(String origin, String node) {
    rules.lock();
    try {
      return faults.connects(origin, node);
    } finally {
      rules.unlock();
    }
  }

  private void join(SocketChannel near, SocketChannel far, String origin, String node)
      throws IOException {
    for (SocketChannel channel : List.of(near, far)) {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.register(selector, SelectionKey.OP_READ);
    }
    Pipe there = new Pipe(near, far, origin, node);
    change(() -> {
      Collections.addAll(pipes, there, new Pipe(far, near, node, origin));
      // One of the two may have ended while the connection was made.
      if (!faults.connects(origin, node)) {
        reset(there);
      }
    });
  }

  @SuppressWarnings("ReferenceEquality")
  private void move(Pipe pipe) {
    try {
      LinkState link = link(pipe);
      long now = nanoClock.getAsLong();
      if (selector.selectedKeys().contains(pipe.source().keyFor(selector))) {
        pipe.read(link, uplink(pipe), now, random, scratch);
      }
      boolean full = pipe.write(link, now, packetBytes);
      interest(pipe.sink(), SelectionKey.OP_WRITE, full);
      interest(pipe.source(), SelectionKey.OP_READ, pipe.canRead());
      if (pipe.isFinished()) {
        pipes.remove(pipe);
        boolean otherEnded = pipes.stream().noneMatch(other -> other.source() == pipe.sink());
        if (otherEnded) {
          pipe.source().close();
          pipe.sink().close();
        }
      }
    } catch (IOException | CancelledKeyException e) {
      // Either side went away in the middle: the other one is told by a reset or an end.
      LOG.log(Level.DEBUG, () -> "a link from " + pipe.origin() + " broke", e);
      drop(pipe);
    }
  }

  private void interest(SocketChannel channel, int operation, boolean wanted)
      throws ClosedChannelException {
    SelectionKey key = channel.keyFor(selector);
    if (key == null) {
      throw new ClosedChannelException();
    }
    int now = key.interestOps();
    int next = wanted ? now | operation : now & ~operation;
    if (now != next) {
      key.interestOps(next);
    }
  }

  /** Both sides get a TCP reset in place of an orderly end. */
  private void reset(Pipe pipe) {
    try {
      pipe.source().setOption(StandardSocketOptions.SO_LINGER, 0);
      pipe.sink().setOption(StandardSocketOptions.SO_LINGER, 0);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "a connection has ended before its reset", e);
    }
    drop(pipe);
  }

  /** Ends a connection with both directions. */
  @SuppressWarnings("ReferenceEquality")
  private void drop(Pipe pipe) {
    pipes.removeIf(other -> other.source() == pipe.source() || other.source() == pipe.sink());
    close(pipe.source());
    close(pipe.sink());
  }

  private static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "a connection did not close", e);
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    selector.wakeup();
    arrivals.wakeup();
    try {
      for (Thread thread : threads) {
        thread.join(TimeUnit.SECONDS.toMillis(5));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    closeAll();
  }

  private void closeAll() throws IOException {
    timer.shutdownNow();
    for (ServerSocketChannel server : servers) {
      server.close();
    }
    pipes.forEach(pipe -> close(pipe.source()));
    selector.close();
    arrivals.close();
  }
}
