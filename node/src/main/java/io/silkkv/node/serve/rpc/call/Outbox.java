package io.silkkv.node.serve.rpc.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/**
 * Gathers items from any thread and sends what has gathered as one message. There is no timer: the
 * first item wakes the sender, and everything that arrives until the sender runs, or until the
 * transport takes more, travels together. So the entries that one applied log entry completes leave
 * as one message, and one wake-up pays for all of them.
 *
 * <p>Large items travel alone, and take turns with the messages of small ones: what is small waits
 * for one large item at most, and what is large for one message of small ones.
 *
 * <p>Thread-safe. The caller bounds the number of items (each belongs to a call that was admitted).
 *
 * @param <T> what is sent
 */
public final class Outbox<T> {
  /** Where messages go. Called by one thread at a time, though not always the same. */
  public interface Transport<T> {
    /** Whether a message would be sent rather than buffered. {@link #wake} when that changes. */
    boolean ready();

    /** Sends one message; must not throw. */
    void send(List<T> items);
  }

  private final Queue<T> queue = new ConcurrentLinkedQueue<>();
  private final Queue<T> large = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();

  /** Reasons to check the queue again; who moves it away from zero must drain, or have drained. */
  private final AtomicInteger reasons = new AtomicInteger();

  private final Executor sender;
  private final Transport<T> transport;
  private final ToIntFunction<T> size;
  private final int messageBytes;
  private final int aloneBytes;

  /** Whether the last message was one of small items; for the one thread that drains. */
  private boolean smallSent;

  /**
   * @param sender runs the draining; best the thread that writes to the transport
   * @param messageBytes a message is closed when it has reached this many bytes
   * @param aloneBytes an item of this many bytes or more is large
   */
  public Outbox(
      Executor sender,
      Transport<T> transport,
      ToIntFunction<T> size,
      int messageBytes,
      int aloneBytes) {
    this.sender = sender;
    this.transport = transport;
    this.size = size;
    this.messageBytes = messageBytes;
    this.aloneBytes = aloneBytes;
  }

  /** Adds an item, and wakes the sender if nobody has yet. */
  public void add(T item) {
    int bytes = size.applyAsInt(item);
    queuedBytes.addAndGet(bytes);
    (bytes < aloneBytes ? queue : large).add(item);
    wake();
  }

  /** Checks the queue soon: the transport may have become ready. */
  public void wake() {
    if (reasons.getAndIncrement() == 0) {
      try {
        sender.execute(this::drain);
      } catch (RejectedExecutionException e) {
        // The sender ends only with the node; its connections, and who waits at them, end too.
        queue.clear();
        large.clear();
      }
    }
  }

  /**
   * Begins a stretch of work on the transport's own thread that will add several items: nothing is
   * sent before {@link #letGo}, unless a send was already under way.
   *
   * @return to be given to {@link #letGo}
   */
  public boolean hold() {
    return reasons.getAndIncrement() == 0;
  }

  /** Ends a stretch of work: sends what has gathered. */
  public void letGo(boolean held) {
    if (held) {
      drain();
    }
  }

  /** Bytes that wait to be sent. */
  public long queuedBytes() {
    return queuedBytes.get();
  }

  private void drain() {
    int seen = reasons.get();
    do {
      while (transport.ready()) {
        List<T> items = take();
        if (items.isEmpty()) {
          break;
        }
        transport.send(items);
      }
      seen = reasons.addAndGet(-seen);
    } while (seen != 0);
  }

  private List<T> take() {
    if (smallSent || queue.isEmpty()) {
      smallSent = false;
      T item = large.poll();
      if (item != null) {
        queuedBytes.addAndGet(-size.applyAsInt(item));
        return List.of(item);
      }
    }
    List<T> items = takeSmall();
    smallSent = !items.isEmpty();
    return items;
  }

  private List<T> takeSmall() {
    List<T> items = new ArrayList<>();
    int bytes = 0;
    while (bytes < messageBytes) {
      T item = queue.poll();
      if (item == null) {
        break;
      }
      int itemBytes = size.applyAsInt(item);
      queuedBytes.addAndGet(-itemBytes);
      bytes += itemBytes;
      items.add(item);
    }
    return items;
  }
}
