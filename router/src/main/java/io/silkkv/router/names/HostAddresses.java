package io.silkkv.router.names;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Resolves host names, and remembers the last addresses of each. So a name server that fails or
 * hangs prevents no connection to a host that was resolved before. A host has one look-up under way
 * at most, so a hang takes one thread for each. Thread-safe; listeners are called outside the lock.
 */
public final class HostAddresses {
  /** Shared by all channels: what one has resolved serves another that opens during an outage. */
  public static final HostAddresses SYSTEM =
      new HostAddresses(host -> List.of(InetAddress.getAllByName(host)));

  /** How long a connection waits for the name server if it has an earlier address. */
  public static final long FALLBACK_MILLIS = 200;

  static final int MAX_HOSTS = 4096;

  /** Asks for the addresses of a host, and may wait. */
  @FunctionalInterface
  public interface NameServer {
    List<InetAddress> addresses(String host) throws UnknownHostException;
  }

  /** Learns what becomes of a {@link #resolve}. */
  public interface Listener {
    void resolved(List<InetAddress> addresses);

    /** Only for a host without earlier addresses. */
    void failed(UnknownHostException failure);
  }

  private final NameServer server;

  /** The least recently used first. */
  @GuardedBy("this")
  private final Map<String, List<InetAddress>> last = new LinkedHashMap<>(16, 0.75f, true);

  /** Who waits for each look-up that is under way. */
  @GuardedBy("this")
  private final Map<String, Set<Listener>> waiting = new HashMap<>();

  public HostAddresses(NameServer server) {
    this.server = server;
  }

  /**
   * Reports the name server's answer. If that fails or is late, it reports the last addresses.
   *
   * @param blocking runs the look-up
   * @param later runs a task after {@link #FALLBACK_MILLIS}
   */
  public void resolve(String host, Executor blocking, Executor later, Listener listener) {
    if (isFirstToWait(host, listener)) {
      boolean submitted = false;
      try {
        blocking.execute(() -> lookUp(host));
        submitted = true;
      } finally {
        if (!submitted) {
          notifyListeners(
              host, List.of(), new UnknownHostException(host + ": no thread for the look-up"));
        }
      }
    }
    later.execute(() -> fallBack(host, listener));
  }

  /** The listener waits no longer. A look-up that has just ended may still call it. */
  public synchronized void forget(String host, Listener listener) {
    Set<Listener> listeners = waiting.get(host);
    if (listeners != null) {
      listeners.remove(listener);
    }
  }

  private void fallBack(String host, Listener listener) {
    List<InetAddress> known;
    synchronized (this) {
      known = waiting.getOrDefault(host, Set.of()).contains(listener) ? last.get(host) : null;
    }
    if (known != null) {
      listener.resolved(known);
    }
  }

  private synchronized boolean isFirstToWait(String host, Listener listener) {
    boolean first = !waiting.containsKey(host);
    waiting.computeIfAbsent(host, _ -> new LinkedHashSet<>()).add(listener);
    return first;
  }

  private void lookUp(String host) {
    List<InetAddress> found = List.of();
    UnknownHostException failure = new UnknownHostException(host);
    try {
      found = server.addresses(host);
    } catch (UnknownHostException e) {
      failure = e;
    } finally {
      notifyListeners(host, found, failure);
    }
  }

  private void notifyListeners(String host, List<InetAddress> found, UnknownHostException failure) {
    Set<Listener> listeners;
    List<InetAddress> known;
    synchronized (this) {
      listeners = waiting.getOrDefault(host, Set.of());
      waiting.remove(host);
      if (!found.isEmpty()) {
        last.put(host, found);
      }
      if (last.size() > MAX_HOSTS) {
        last.remove(last.keySet().iterator().next());
      }
      known = last.get(host);
    }
    for (Listener listener : listeners) {
      if (known != null) {
        listener.resolved(known);
      } else {
        listener.failed(failure);
      }
    }
  }
}
