package io.silkkv.raftsm.ratis.transport;

import io.netty.channel.EventLoop;
import io.silkkv.raftsm.ratis.net.Peer;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one follower heartbeats: when it has not answered for half an election timeout, when one is
 * triggered, and when it needs the commit index. They travel on the connection of control, so
 * neither a large entry nor a busy loop causes an election.
 *
 * <p>Confined to that connection's loop, but for {@link #trigger}, {@link #wake} and {@link
 * #answered}.
 */
final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

  /** After a failure. It doubles with each further one, up to half the period. */
  private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final int MAX_DOUBLINGS = 16;

  private final Appender appender;
  private final Peer peer;
  private final EventLoop loop;
  private final EntrySender entries;
  private final CommitNews news;
  private final BooleanSupplier watched;
  private final LongSupplier nanoTime;
  private final long periodNanos;
  private final AtomicBoolean triggered = new AtomicBoolean();
  private final AtomicBoolean woken = new AtomicBoolean();

  /** When the follower last accepted a request of any kind. */
  private volatile long answeredAt;

  private long sentAt;

  /** In a row. */
  private int failures;

  private @Nullable Future<?> timer;
  private long timerAt;

  Heartbeats(
      Appender appender,
      Peer peer,
      CommitNews news,
      BooleanSupplier watched,
      LongSupplier nanoTime) {
    this.appender = appender;
    this.peer = peer;
    this.loop = peer.controlLoop();
    this.entries = appender.entries();
    this.news = news;
    this.watched = watched;
    this.nanoTime = nanoTime;
    this.periodNanos =
        appender.getServer().properties().minRpcTimeout().toLong(TimeUnit.NANOSECONDS) / 2;
    this.answeredAt = nanoTime.getAsLong() - periodNanos;
    this.sentAt = answeredAt;
  }

  /** Sends one that is made after this call. */
  void trigger() {
    triggered.set(true);
    wake();
  }

  /** Looks again when the next one is due. */
  void wake() {
    if (woken.compareAndSet(false, true)) {
      try {
        loop.execute(() -> {
          woken.set(false);
          step();
        });
      } catch (RejectedExecutionException stopped) {
        LOG.debug("{} has outlived its loop", appender, stopped);
      }
    }
  }

  /** Wakes it if no entry is about to bring a commit index that somebody waits for. */
  void wakeForNews() {
    if (news.isOwed(watched) && entries.isIdle()) {
      wake();
    }
  }

  void answered() {
    answeredAt = nanoTime.getAsLong();
  }

  private void step() {
    if (!appender.isRunning()) {
      return;
    }
    long now = nanoTime.getAsLong();
    // First, so that no failure ends the heartbeats.
    setTimer(now, periodNanos);
    if (nanosUntilDue(now) <= 0) {
      send(now);
    }
    setTimer(now, Math.max(0, nanosUntilDue(now)));
  }

  private long nanosUntilDue(long now) {
    long due;
    if (triggered.get()) {
      due = 0;
    } else if (failures > 0) {
      due = sentAt + Math.min(periodNanos / 2, FIRST_RETRY_NANOS << (failures - 1)) - now;
    } else {
      due = Math.max(answeredAt + periodNanos - now, sentAt + periodNanos / 2 - now);
    }
    if (entries.isIdle()) {
      due = Math.min(due, news.nanosUntilDue(watched, now));
    }
    return Math.max(due, appender.pausedNanos(now));
  }

  /** Keeps a timer that ends sooner. Under load it finds nothing due, twice a second. */
  private void setTimer(long now, long nanos) {
    if (timer != null) {
      if (timerAt - (now + nanos) <= 0) {
        return;
      }
      timer.cancel(false);
    }
    timerAt = now + nanos;
    timer =
        loop.schedule(
            () -> {
              timer = null;
              step();
            },
            nanos,
            TimeUnit.NANOSECONDS);
  }

  private void send(long now) {
    triggered.set(false);
    sentAt = now;
    EntrySender.Probe probe = entries.probe();
    if (probe.previous() == null && entries.isIdle()) {
      news.giveUp();
    }
    var _ =
        appender
            .append(peer.control(), probe.previous(), List.of())
            .whenComplete((reply, failure) -> ended(probe, reply, failure));
  }

  private void ended(
      EntrySender.Probe probe, AppendEntriesReplyProto reply, @Nullable Throwable failure) {
    if (failure == null) {
      failures = 0;
      entries.probed(probe, reply);
    } else {
      LOG.debug("{}: a heartbeat has failed", appender, failure);
      failures = Math.min(failures + 1, MAX_DOUBLINGS);
      wake();
    }
  }
}
