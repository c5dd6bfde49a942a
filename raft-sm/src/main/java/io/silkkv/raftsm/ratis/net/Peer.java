package io.silkkv.raftsm.ratis.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's connections to one peer. Each kind of call has its own, so that none waits behind
 * another, and a connection that has ended is dialled again when it is next asked for. Thread-safe;
 * no method waits.
 */
public final class Peer {
  private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

  /** Between two dials of one connection. Its calls fail at once meanwhile. */
  static final long REDIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private enum Use {
    CONTROL,
    LEADER_CHECKS,
    ENTRIES
  }

  private record Key(Use use, EventLoop loop) {}

  private record Dialled(Connection connection, long at) {}

  private final String id;
  private final EventLoop controlLoop;
  private final Endpoint endpoint;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<Key, Dialled> connections = new HashMap<>();

  /** Null while it is unknown. */
  @GuardedBy("this")
  private @Nullable String address;

  @GuardedBy("this")
  private boolean closed;

  /** Why the last connection of control has ended. Confined to its loop. */
  private String lastFailure = "";

  Peer(String id, EventLoop controlLoop, Endpoint endpoint, LongSupplier nanoTime) {
    this.id = id;
    this.controlLoop = controlLoop;
    this.endpoint = endpoint;
    this.nanoTime = nanoTime;
  }

  public String id() {
    return id;
  }

  /** The loop of {@link #control}. It serves no clients, so their load does not delay it. */
  public EventLoop controlLoop() {
    return controlLoop;
  }

  /** For the pulse, heartbeats, votes and all other small calls. */
  public Connection control() {
    return connection(new Key(Use.CONTROL, controlLoop));
  }

  public Connection leaderChecks(EventLoop loop) {
    return connection(new Key(Use.LEADER_CHECKS, loop));
  }

  public Connection entries(EventLoop loop) {
    return connection(new Key(Use.ENTRIES, loop));
  }

  /** A new connection, which the caller must close. */
  public synchronized Connection separate() {
    return dial(controlLoop);
  }

  /** Whether the connection of control is established. The pulse keeps trying that. */
  public synchronized boolean isReached() {
    Dialled control = connections.get(new Key(Use.CONTROL, controlLoop));
    return control != null && control.connection.isEstablished();
  }

  private synchronized Connection connection(Key key) {
    Dialled last = connections.get(key);
    if (last != null && !last.connection.hasEnded()) {
      return last.connection;
    }
    long now = nanoTime.getAsLong();
    if (last != null && now - last.at < REDIAL_NANOS) {
      return last.connection;
    }
    Connection next = dial(key.loop);
    if (key.use == Use.CONTROL) {
      var _ = next.whenEnded(cause -> tell(next, cause));
    }
    connections.put(key, new Dialled(next, now));
    return next;
  }

  @GuardedBy("this")
  private Connection dial(EventLoop loop) {
    Connection connection = new Connection(id, String.valueOf(address), loop, endpoint.identity());
    if (closed || address == null) {
      connection.end(new IOException(closed ? "this node has stopped" : "its address is unknown"));
    } else {
      Dial.begin(connection, endpoint);
    }
    return connection;
  }

  /** Logs each new cause once. */
  private void tell(Connection ended, IOException cause) {
    String failure = String.valueOf(cause.getMessage());
    if (!failure.equals(lastFailure) && !isClosed()) {
      LOG.info("no connection to peer {} at {}: {}", id, ended.address(), failure);
    }
    lastFailure = failure;
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Sets the address, unless it has one. */
  public synchronized void foundAt(String first) {
    if (address == null) {
      address = first;
    }
  }

  /** Sets the address, and ends the connections to another. */
  public void isAt(String current) {
    String before;
    synchronized (this) {
      before = address;
      address = current;
    }
    if (before != null && !before.equals(current)) {
      LOG.info("peer {} is at {} now", id, current);
      reconnect();
    }
  }

  /** Ends all connections. The next ones resolve the peer's name again. */
  public void reconnect() {
    List<Dialled> open;
    synchronized (this) {
      open = List.copyOf(connections.values());
      connections.clear();
    }
    open.forEach(each -> each.connection.close());
  }

  void close() {
    synchronized (this) {
      closed = true;
    }
    reconnect();
  }
}
