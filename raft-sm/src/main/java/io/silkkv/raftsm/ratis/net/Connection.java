package io.silkkv.raftsm.ratis.net;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer, from its dial to its end. It never connects again, so all its answers
 * come from one process.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every call ends: with its answer, with a {@link Refusal}, or with the connection.
 *   <li>The calls of one thread leave in their order. Those of the connection's loop leave at once.
 *   <li>No answer counts before the peer has been {@linkplain Identity admitted}.
 * </ol>
 *
 * <p>Thread-safe. Calls mostly complete on the loop, where nothing may block.
 */
public final class Connection {
  private final String peerId;
  private final String address;
  private final EventLoop loop;
  private final Identity identity;
  private final Set<Consumer<IOException>> watchers = ConcurrentHashMap.newKeySet();

  /** Calls that came during the dial, which has a deadline. Confined to the loop. */
  private final Queue<Runnable> early = new ArrayDeque<>();

  // Written on the loop, for as long as that runs.
  private volatile @Nullable Wire wire;
  private volatile @Nullable IOException end;

  Connection(String peerId, String address, EventLoop loop, Identity identity) {
    this.peerId = peerId;
    this.address = address;
    this.loop = loop;
    this.identity = identity;
  }

  public String peerId() {
    return peerId;
  }

  /** As {@code host:port}. */
  public String address() {
    return address;
  }

  public EventLoop loop() {
    return loop;
  }

  public boolean isEstablished() {
    return wire != null && end == null;
  }

  public boolean hasEnded() {
    return end != null;
  }

  /** Whether further requests would only pile up in this process. */
  public boolean isFull() {
    Wire open = wire;
    return open == null || open.isFull();
  }

  /** Never blocks. The result fails with an {@link IOException}. */
  public CompletableFuture<byte[]> call(Method method, Payload request) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    if (loop.inEventLoop() || hasEnded()) {
      send(method, request, answer);
    } else if (!onLoop(() -> send(method, request, answer))) {
      answer.completeExceptionally(new IOException("this node has stopped"));
    }
    return answer;
  }

  /** Waits for the answer, so not on an event loop. */
  public byte[] call(Method method, Payload request, Duration limit) throws IOException {
    try {
      return call(method, request).get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failure) {
      throw (IOException) failure.getCause();
    } catch (TimeoutException late) {
      throw new IOException(peerId + " has not answered in " + limit.toMillis() + " ms", late);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + peerId);
    }
  }

  private void send(Method method, Payload request, CompletableFuture<byte[]> answer) {
    IOException cause = end;
    Wire open = wire;
    if (cause != null) {
      answer.completeExceptionally(cause);
    } else if (open == null) {
      early.add(() -> send(method, request, answer));
    } else {
      try {
        identity.admitPeer(peerId);
        open.send(method, request, answer);
      } catch (Refusal excluded) {
        answer.completeExceptionally(excluded);
      }
    }
  }

  /**
   * Tells the end once, also if it is past.
   *
   * @return cancels that
   */
  public Runnable whenEnded(Consumer<IOException> watcher) {
    watchers.add(watcher);
    IOException cause = end;
    if (cause != null && watchers.remove(watcher)) {
      watcher.accept(cause);
    }
    return () -> watchers.remove(watcher);
  }

  /** On the loop. */
  void established(Wire admitted) {
    if (hasEnded()) {
      admitted.close();
    } else {
      wire = admitted;
      sendEarly();
    }
  }

  private void sendEarly() {
    for (Runnable call = early.poll(); call != null; call = early.poll()) {
      call.run();
    }
  }

  /** Fails all open and later calls. Only the first cause counts. */
  public void end(IOException cause) {
    if (!loop.inEventLoop()) {
      if (!onLoop(() -> end(cause))) {
        end = cause;
      }
    } else if (!hasEnded()) {
      end = cause;
      Wire open = wire;
      if (open != null) {
        open.close();
      }
      sendEarly();
      List.copyOf(watchers).stream().filter(watchers::remove).forEach(each -> each.accept(cause));
    }
  }

  public void close() {
    end(new IOException("this node has closed its connection to " + peerId));
  }

  /** False if the loop has stopped. */
  boolean onLoop(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException stopped) {
      return false;
    }
  }
}
