package io.silkkv.node.serve.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.Admission.Load;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.node.net.admission.Priority;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.v1.StreamCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Gives background calls what foreground calls leave. Without foreground they pass at once.
 * Otherwise they start in small rounds, and each round is followed by a rest as long as the round
 * took. Time measures processors, disk and log alike, on any hardware and for any kind of call. A
 * foreground call thus waits for one round at most, and half of them for none.
 *
 * <p>A round serves the connections in round-robin order. One with many calls gets as many more as
 * it takes to start each in time for its deadline. {@link InFlight} bounds the calls that are held.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
public final class BackgroundCalls {
  /** The cost of a round: one log entry of the default size. Its last call may go beyond it. */
  private static final long ROUND_BYTES = 256 << 10;

  /** A call costs as much as this many bytes, beside those that it moves. */
  private static final long CALL_BYTES = 4 << 10;

  /** What a key of a batch get or a scan is taken to bring. */
  private static final long ENTRY_BYTES = 1 << 10;

  /** The part of a round that this node does not see: its replies, and the next requests. */
  private static final long UNSEEN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The longest time from one round's start to the next, also while a call hangs. */
  private static final long MAX_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The longest delay of a call: half of the default lease of a pinned view. */
  private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Foreground foreground;
  private final InFlight inFlight;
  private final ScheduledExecutorService loops;
  private final LongSupplier nanoTime;
  private final Consumer<PendingCall> start;
  private final LongAdder heldNanos = new LongAdder();

  /** By connection, in round-robin order. No queue is empty. */
  @GuardedBy("this")
  private final Map<Account, Deque<PendingCall>> held = new LinkedHashMap<>();

  /** Whether a call of {@link #nextRound} is to come. */
  @GuardedBy("this")
  private boolean running;

  @GuardedBy("this")
  private long roundNanos;

  /**
   * @param start serves a call whose delay is over, on an event loop
   */
  BackgroundCalls(
      Foreground foreground,
      InFlight inFlight,
      ScheduledExecutorService loops,
      LongSupplier nanoTime,
      Consumer<PendingCall> start) {
    this.foreground = foreground;
    this.inFlight = inFlight;
    this.loops = loops;
    this.nanoTime = nanoTime;
    this.start = start;
  }

  /** Counts a call that arrives, and returns whether it meets foreground calls to yield to. */
  Load arrived(PendingCall call) {
    boolean background = call.priority() == Priority.BACKGROUND;
    if (call.priority().isClientLoad()) {
      foreground.count(background);
    }
    // A forwarded call has had its delay where it arrived.
    return background && call.header().getHops() == 0 && foreground.isActive()
        ? Load.FOREGROUND
        : Load.NONE;
  }

  /** Starts a call in a later round, or fails it if too many wait. */
  void delay(PendingCall call) {
    if (inFlight.admit(call) && call.hold() && add(call)) {
      after(0, this::nextRound);
    }
  }

  /** Whether rounds are to begin. */
  private synchronized boolean add(PendingCall call) {
    held.computeIfAbsent(call.account(), connection -> new ArrayDeque<>()).add(call);
    if (running) {
      return false;
    }
    running = true;
    roundNanos = call.arrivalNanos();
    return true;
  }

  private void nextRound() {
    long now = nanoTime.getAsLong();
    List<PendingCall> calls = take(now);
    if (!calls.isEmpty()) {
      new Round(now).begin(calls);
    }
  }

  private synchronized List<PendingCall> take(long now) {
    List<PendingCall> calls = new ArrayList<>();
    for (Deque<PendingCall> queue : held.values()) {
      for (long left = due(queue, now - roundNanos, now); left > 0; left--) {
        calls.add(queue.remove());
      }
    }
    held.values().removeIf(Deque::isEmpty);
    long budget = foreground.isActive() ? ROUND_BYTES : Long.MAX_VALUE;
    while (budget > 0 && !held.isEmpty()) {
      Account connection = held.keySet().iterator().next();
      Deque<PendingCall> queue = Objects.requireNonNull(held.remove(connection));
      PendingCall next = queue.remove();
      calls.add(next);
      budget -= cost(next.call());
      if (!queue.isEmpty()) {
        held.put(connection, queue);
      }
    }
    running = !calls.isEmpty();
    roundNanos = now;
    return calls;
  }

  /**
   * How many calls must start in each period, for all to be gone when the time of the first is up.
   * To start each only at its last moment would let all of a burst through at once.
   */
  private static long due(Deque<PendingCall> queue, long periodNanos, long now) {
    PendingCall first = queue.element();
    long timeout = first.deadlineNanos() - first.arrivalNanos();
    long left = Math.min(timeout - timeout / 4, MAX_HOLD_NANOS) - (now - first.arrivalNanos());
    return left <= Math.max(0, periodNanos) ? queue.size() : queue.size() * periodNanos / left;
  }

  private static long cost(StreamCall call) {
    if (call.hasScan() && call.getScan().getLimit() <= 0) {
      return ROUND_BYTES;
    }
    long entries =
        Math.min(call.getScan().getLimit(), ROUND_BYTES / ENTRY_BYTES)
            + call.getBatchGet().getKeysCount()
            + call.getSnapshotGet().getKeysCount();
    return CALL_BYTES + call.getSerializedSize() + entries * ENTRY_BYTES;
  }

  private void release(PendingCall call, long now) {
    heldNanos.add(now - call.arrivalNanos());
    call.arrivesAgain(now);
    if (!call.isAnswered()) {
      start.accept(call);
    }
    call.letGo();
  }

  /** Starts all that are held; for the node's stop, which refuses them. */
  void releaseAll() {
    List<PendingCall> calls;
    synchronized (this) {
      calls = held.values().stream().flatMap(Deque::stream).toList();
      held.clear();
    }
    calls.forEach(call -> release(call, nanoTime.getAsLong()));
  }

  private void after(long nanos, Runnable task) {
    try {
      var _ = loops.schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopping) {
      releaseAll();
    }
  }

  /** The load that background calls yield to. */
  public Foreground foreground() {
    return foreground;
  }

  /** Calls that wait for a round. */
  public synchronized int heldCalls() {
    return held.values().stream().mapToInt(Deque::size).sum();
  }

  /** The sum of all calls' waits for their rounds. */
  public double heldSeconds() {
    return heldNanos.sum() / 1e9;
  }

  /** Calls that start together. */
  private final class Round {
    private final long beganNanos;
    private final Set<PendingCall> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean over = new AtomicBoolean();

    Round(long beganNanos) {
      this.beganNanos = beganNanos;
    }

    void begin(List<PendingCall> calls) {
      open.addAll(calls);
      after(MAX_PERIOD_NANOS, this::end);
      for (PendingCall call : calls) {
        call.onAnswered(() -> answered(call));
        release(call, beganNanos);
      }
    }

    private void answered(PendingCall call) {
      if (open.remove(call) && open.isEmpty()) {
        long took = nanoTime.getAsLong() - beganNanos + UNSEEN_NANOS;
        after(foreground.isActive() ? took : 0, this::end);
      }
    }

    private void end() {
      if (over.compareAndSet(false, true)) {
        nextRound();
      }
    }
  }
}
