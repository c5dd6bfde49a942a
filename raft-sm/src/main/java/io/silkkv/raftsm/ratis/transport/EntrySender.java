package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.EventLoop;
import io.silkkv.raftsm.ratis.net.Peer;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a group's log to one follower, new entries and catch-up alike. It alone moves the
 * follower's next index.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Only the group's loop sends, so entries leave in their order.
 *   <li>The loop reads no file. What is not in the log's cache is read on a pool, one request at a
 *       time, which also {@linkplain CheckpointNotice offers checkpoints}.
 *   <li>While the follower lacks entries, a request, a read, a timer or a heartbeat is under way,
 *       and its end looks again.
 * </ol>
 *
 * <p>Thread-safe. The monitor is taken before the log's lock, and never with Ratis' server lock
 * inside.
 */
final class EntrySender {
  private static final Logger LOG = LoggerFactory.getLogger(EntrySender.class);

  /** A request ends with the entry that reaches either. A full window fits the follower's queue. */
  private static final int REQUEST_BYTES = 1 << 20;

  private static final int REQUEST_ENTRIES = 256;

  /** Between two notices to a follower that fetches a checkpoint. */
  private static final long NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Appender appender;
  private final FollowerInfo follower;
  private final Peer peer;
  private final EventLoop loop;
  private final Executor pool;
  private final LongSupplier nanoTime;
  private final CachedEntries cache;
  private final AtomicBoolean woken = new AtomicBoolean();

  @GuardedBy("this")
  private final SendWindow window;

  /** Whether the pool or a timer has the next step. */
  @GuardedBy("this")
  private boolean away;

  /**
   * What a heartbeat asks of the follower's log.
   *
   * @param settled whether no entries were in flight
   * @param previous the entry before the next one to send; null unless it is settled and known
   */
  record Probe(long epoch, boolean settled, @Nullable TermIndex previous) {}

  private record Batch(
      long epoch, @Nullable TermIndex previous, List<LogEntryProto> entries, long bytes) {
    long first() {
      return entries.getFirst().getIndex();
    }
  }

  EntrySender(Appender appender, Peer peer, EventLoop loop, RaftTransport transport) {
    this.appender = appender;
    this.follower = appender.getFollower();
    this.peer = peer;
    this.loop = loop;
    this.pool = transport.blocking();
    this.nanoTime = transport.nanoTime();
    this.cache = new CachedEntries(appender.getServer());
    this.window = new SendWindow(nanoTime.getAsLong());
  }

  /** Sends what may leave: at once if the caller is the loop. */
  void wake() {
    if (loop.inEventLoop()) {
      sendAll();
    } else if (isDue() && woken.compareAndSet(false, true)) {
      onLoop(() -> {
        woken.set(false);
        sendAll();
      });
    }
  }

  private void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("{} has outlived its loop", appender, stopped);
    }
  }

  private synchronized boolean isDue() {
    return !away && window.isOpen() && appender.isRunning() && appender.hasAppendEntries();
  }

  /** Whether all entries are sent and answered. */
  synchronized boolean isIdle() {
    return window.isEmpty() && appender.isRunning() && !appender.hasAppendEntries();
  }

  synchronized long unansweredBytes() {
    return window.unansweredBytes();
  }

  synchronized long silentNanos() {
    return window.silentNanos(nanoTime.getAsLong());
  }

  private void sendAll() {
    try {
      for (Batch batch = takeCached(); batch != null; batch = takeCached()) {
        send(batch);
      }
    } catch (RuntimeException failure) {
      // As when the log closes. Ratis, which may be the caller, must not see it.
      failed(failure);
    }
  }

  /** Null if nothing is to be sent now. */
  private synchronized @Nullable Batch takeCached() {
    if (!isDue() || (!window.isEmpty() && peer.entries(loop).isFull())) {
      return null;
    }
    long now = nanoTime.getAsLong();
    long pause = Math.max(window.pauseLeft(now), appender.pausedNanos(now));
    if (pause > 0) {
      // A transfer may end its pause early.
      var _ = loop.schedule(() -> back(null), Math.min(pause, NOTICE_NANOS), TimeUnit.NANOSECONDS);
      away = true;
      return null;
    }
    long next = follower.getNextIndex();
    long epoch = window.epoch();
    int most = window.isProbing() ? 1 : REQUEST_ENTRIES;
    TermIndex previous = appender.getPrevious(next);
    Batch batch =
        previous == null || awaitsFirstNotice()
            ? null
            : batch(epoch, previous, next, most, index -> cache.find(appender.term(), index));
    if (batch == null) {
      pool.execute(() -> readOrOffer(epoch, next, most));
      away = true;
      return null;
    }
    return book(batch) ? batch : null;
  }

  private boolean awaitsFirstNotice() {
    return !follower.hasAttemptedToInstallSnapshot()
        && appender.getLeaderState().isFollowerBootstrapping(follower);
  }

  private interface Source<E extends Exception> {
    @Nullable LogEntryProto find(long index) throws E;
  }

  /** Null if the source lacks the first entry. */
  private <E extends Exception> @Nullable Batch batch(
      long epoch, @Nullable TermIndex previous, long first, int most, Source<E> source) throws E {
    List<LogEntryProto> entries = new ArrayList<>();
    long end = Math.min(first + most, appender.getRaftLog().getNextIndex());
    long bytes = 0;
    for (long index = first; index < end && bytes < REQUEST_BYTES; index++) {
      LogEntryProto entry = source.find(index);
      if (entry == null) {
        break;
      }
      entries.add(entry);
      bytes += entry.getSerializedSize();
    }
    return entries.isEmpty() ? null : new Batch(epoch, previous, entries, bytes);
  }

  /** False if the follower needs other entries by now. */
  private synchronized boolean book(Batch batch) {
    if (batch.epoch != window.epoch() || batch.first() != follower.getNextIndex()) {
      return false;
    }
    window.sent(batch.bytes, nanoTime.getAsLong());
    follower.increaseNextIndex(batch.first() + batch.entries.size());
    return true;
  }

  /** On the pool. */
  private void readOrOffer(long epoch, long next, int most) {
    Batch batch = null;
    try {
      TermIndex firstInLog = appender.shouldNotifyToInstallSnapshot();
      if (firstInLog != null) {
        installed(CheckpointNotice.send(appender, peer, firstInLog));
      } else {
        batch = read(epoch, next, most);
      }
    } catch (IOException | RuntimeException failure) {
      failed(failure);
    } finally {
      Batch read = batch;
      onLoop(() -> back(read));
    }
  }

  private Batch read(long epoch, long next, int most) throws IOException {
    TermIndex previous = appender.getPrevious(next);
    // What is in a follower's checkpoint is committed, and needs no comparison.
    boolean fits = previous != null || next == 0 || next == follower.getSnapshotIndex() + 1;
    Batch batch = fits ? batch(epoch, previous, next, most, appender.getRaftLog()::get) : null;
    if (batch == null) {
      throw new IOException("entry " + next + " has just left the log");
    }
    return batch;
  }

  /**
   * @param checkpoint the follower's, once it has one that this log continues
   */
  private void installed(OptionalLong checkpoint) {
    synchronized (this) {
      if (checkpoint.isEmpty()) {
        window.pause(NOTICE_NANOS, nanoTime.getAsLong());
        return;
      }
      follower.setSnapshotIndex(checkpoint.getAsLong());
      window.moved(nanoTime.getAsLong());
    }
    appender.getLeaderState().onFollowerCommitIndex(follower, checkpoint.getAsLong());
  }

  /** On the loop, after the pool or a timer. */
  private void back(@Nullable Batch read) {
    synchronized (this) {
      away = false;
    }
    if (read != null && appender.isRunning() && book(read)) {
      send(read);
    }
    sendAll();
  }

  private void send(Batch batch) {
    CompletableFuture<AppendEntriesReplyProto> reply;
    try {
      reply = appender.append(peer.entries(loop), batch.previous, batch.entries);
    } catch (RuntimeException failure) {
      reply = CompletableFuture.failedFuture(failure);
    }
    long epoch = batch.epoch;
    long first = batch.first();
    long bytes = batch.bytes;
    // Not the batch, whose entries would stay on the heap.
    var _ = reply.whenComplete((answer, failure) -> ended(epoch, first, bytes, answer, failure));
  }

  private void ended(
      long epoch,
      long first,
      long bytes,
      AppendEntriesReplyProto reply,
      @Nullable Throwable failure) {
    boolean matched = false;
    boolean needsProbe;
    synchronized (this) {
      window.ended(bytes, nanoTime.getAsLong());
      boolean current = epoch == window.epoch();
      if (failure == null && reply.getResult() == AppendResult.SUCCESS) {
        matched = follower.updateMatchIndex(reply.getMatchIndex());
        if (current) {
          window.accepted();
        }
      } else if (current && failure != null) {
        suspend(failure);
      } else if (current) {
        goBack(first, reply);
      }
      needsProbe = window.isEmpty() && (window.isSuspended() || window.isProbing());
    }
    if (matched) {
      appender.matched();
    }
    if (needsProbe) {
      appender.triggerHeartbeat();
    }
    appender.notifyLogAppender();
  }

  @GuardedBy("this")
  private void goBack(long firstSent, AppendEntriesReplyProto refusal) {
    follower.setNextIndex(appender.nextIndexAfterRefusal(firstSent, refusal.getNextIndex()));
    window.moved(nanoTime.getAsLong());
  }

  private void failed(Throwable failure) {
    synchronized (this) {
      suspend(failure);
    }
    appender.triggerHeartbeat();
  }

  /**
   * The next index stays: the follower says what it has missed. Ratis would go back to the last
   * acknowledgement, and without one a follower that only restarted would need a checkpoint.
   */
  @GuardedBy("this")
  private void suspend(Throwable failure) {
    if (!window.isProbing() && appender.isRunning()) {
      LOG.info("{} takes no entries: {}", follower.getName(), Refusal.of(failure).reason());
    }
    window.suspend(nanoTime.getAsLong());
  }

  /** For a heartbeat that is about to be made. */
  synchronized Probe probe() {
    boolean settled = window.isEmpty();
    TermIndex previous = settled ? appender.getPrevious(follower.getNextIndex()) : null;
    return new Probe(window.epoch(), settled, previous);
  }

  /** The follower has accepted a heartbeat as its leader's. */
  void probed(Probe probe, AppendEntriesReplyProto reply) {
    boolean matched = false;
    synchronized (this) {
      if (probe.settled && probe.epoch == window.epoch()) {
        window.resume();
        if (reply.getResult() != AppendResult.SUCCESS) {
          goBack(RaftLog.INVALID_LOG_INDEX, reply);
        } else if (probe.previous != null) {
          matched = recoverAcknowledgement(probe.previous.getIndex());
        }
      }
    }
    if (matched) {
      appender.matched();
    }
    wake();
  }

  /**
   * Makes up for the last entry's acknowledgement if that was lost with a connection. The reply to
   * a heartbeat acknowledges no entry, so until the next write the follower would neither count for
   * a commit nor be given the leadership.
   *
   * @return whether its match index has moved
   */
  @GuardedBy("this")
  private boolean recoverAcknowledgement(long probed) {
    if (probed <= follower.getMatchIndex() || probed != follower.getNextIndex() - 1 || !isIdle()) {
      return false;
    }
    if (probed <= follower.getCommitIndex()) {
      // A follower refuses an entry that it has committed, and no commit depends on this one.
      return follower.updateMatchIndex(probed);
    }
    // Without the entry before it, the follower would be offered a checkpoint.
    if (probed == RaftLog.LEAST_VALID_LOG_INDEX || probed > appender.getRaftLog().getStartIndex()) {
      follower.setNextIndex(probed);
    }
    return false;
  }
}
