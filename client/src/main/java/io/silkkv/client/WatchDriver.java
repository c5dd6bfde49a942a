package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one watch going: opens it at a node, scans, grants credit, and resumes it at another node.
 * Confined to the I/O thread, but for {@link #open} and the {@link KvWatch.Source}.
 */
final class WatchDriver implements KvWatch.Source {
  /** Events that may be queued or on their way. */
  static final int WINDOW_BYTES = 256 << 10;

  private final ClientCore core;
  private final WatchStreams streams;
  private final long failoverTimeoutNanos;
  private final long deadlineNanos;
  private final CompletableFuture<KvWatch> opened = new CompletableFuture<>();

  /** Behind the last event that was queued. */
  private WatchToken token;

  private boolean owesCaughtUp;
  private @Nullable KvWatch watch;
  private boolean ended;
  private boolean scanning;

  // Of the present attempt.
  private @Nullable WatchStream stream;
  private long id;
  private long credit;
  private long askedNanos;

  // Since a node last served it.
  private long troubleNanos;
  private int failures;
  private int denials;

  /** Also read by the thread that opens. */
  private volatile String lastFailure = "no node has answered";

  /**
   * Which locked key keeps the watch from opening. Some nodes are down then, and their failures
   * must not hide it. Also read by the thread that opens.
   */
  private volatile @Nullable String lockedKey;

  /**
   * @param deadlineNanos how long opening, and each page of the scan, may take
   */
  WatchDriver(ClientCore core, WatchStreams streams, WatchOptions options, long deadlineNanos) {
    WatchCursor start = options.start();
    this.core = core;
    this.streams = streams;
    this.failoverTimeoutNanos = options.failoverTimeoutNanos();
    this.deadlineNanos = deadlineNanos;
    this.token = new WatchToken(start);
    this.owesCaughtUp = start.hasScanFrom() || start.getPositionsCount() > 0;
  }

  /** Opens the watch. The future has no deadline, and completes on the I/O thread. */
  CompletableFuture<KvWatch> start() {
    streams.start(this);
    return opened;
  }

  /** Opens the watch, on the application's thread. */
  KvWatch open() {
    try {
      return start().get(deadlineNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      cancel();
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(false, interrupt);
    } catch (TimeoutException late) {
      streams.execute(this::expire);
      throw new KvException.DeadlineExceeded(
          "the watch did not open before its deadline; last failure: "
              + Objects.requireNonNullElse(lockedKey, lastFailure),
          false,
          null);
    } catch (ExecutionException failure) {
      throw (KvException) Objects.requireNonNull(failure.getCause()).fillInStackTrace();
    }
  }

  /** Asks a node for what follows the token. */
  void attempt() {
    if (ended) {
      return;
    }
    WatchStream chosen = streams.choose(key());
    askedNanos = nanoTime();
    stream = chosen;
    id = chosen.add(this);
    credit = isBeforeScan() ? 0 : Math.max(0, freeBytes());
    chosen.send(
        request().setOpen(token.cursor()).setCreditBytes((int) credit).setAddsCredit(true).build());
  }

  /** The watched key or prefix. */
  ByteString key() {
    return token.key();
  }

  private boolean isBeforeScan() {
    return token.isBeforeScan();
  }

  private long freeBytes() {
    return WINDOW_BYTES - (watch == null ? 0 : watch.queuedBytes());
  }

  void take(WatchUpdate update) {
    if (update.hasOpened()) {
      denials = 0;
      // Without credit, or without a past, no further update has to come.
      failures = credit == 0 || token.cursor().getPositionsCount() == 0 ? 0 : failures;
      token = new WatchToken(update.getOpened());
      if (watch == null) {
        watch = new KvWatch(token, this, core.callbacks());
        opened.complete(watch);
      }
      if (isBeforeScan()) {
        leave();
      }
    } else if (watch != null) {
      List<KvChange> changes;
      try {
        changes = update.getChangesList().stream().map(KvChange::of).toList();
      } catch (IllegalArgumentException unknown) {
        fail(
            new KvException.NodeFault(
                ErrorReason.INTERNAL, String.valueOf(unknown.getMessage()), false));
        return;
      }
      int bytes = changes.isEmpty() ? 0 : update.getSerializedSize();
      credit -= bytes;
      token = token.moved(update.getPositionsList());
      watch.add(new WatchEvent(changes, token, update.getCaughtUp() && owesCaughtUp), bytes);
      owesCaughtUp &= !update.getCaughtUp();
      failures = 0;
    }
    fill();
  }

  private void fill() {
    if (ended || watch == null) {
      return;
    }
    long more = freeBytes() - credit;
    if (isBeforeScan()) {
      if (!scanning && freeBytes() >= WINDOW_BYTES / 2) {
        scan(watch);
      }
    } else if (stream != null && more >= WINDOW_BYTES / 2) {
      credit += more;
      stream.send(request().setCreditBytes((int) more).build());
    }
  }

  private void scan(KvWatch into) {
    scanning = true;
    WatchCursor cursor = token.cursor();
    ByteString end =
        cursor.getPrefix() ? KeyOrder.endOfPrefix(cursor.getKey()) : KeyOrder.next(cursor.getKey());
    var rest = new ScanPageOperation.Range(cursor.getScanFrom(), end);
    var _ =
        core.submit(
                new ScanPageOperation(
                    ScanOptions.all(), rest, 0, null, core.deadlineAfter(deadlineNanos)))
            .whenCompleteAsync(
                (page, failure) -> {
                  if (failure == null) {
                    scanned(page, into);
                  } else {
                    scanFailed(failure);
                  }
                },
                streams::execute);
  }

  /** An entry that is newer than the token is left to the changes, so nothing comes twice. */
  private void scanned(ScanPageOperation.Page page, KvWatch into) {
    scanning = false;
    failures = 0;
    List<KvChange> puts = new ArrayList<>();
    long bytes = 0;
    for (KvEntry entry : page.entries()) {
      if (!token.precedes(ByteString.copyFrom(entry.key()), entry.version())) {
        puts.add(new KvChange.Put(entry));
        bytes += Limits.ITEM_BYTES + entry.key().length + entry.value().length;
      }
    }
    WatchCursor.Builder cursor = token.cursor().toBuilder().clearScanFrom();
    ScanPageOperation.Range rest = page.next();
    token = new WatchToken((rest == null ? cursor : cursor.setScanFrom(rest.start())).build());
    into.add(new WatchEvent(puts, token, false), bytes);
    if (rest == null) {
      attempt();
    } else {
      fill();
    }
  }

  private void scanFailed(Throwable failure) {
    if (failure instanceof KvException.DeadlineExceeded
        || failure instanceof KvException.Overloaded) {
      retry(
          String.valueOf(failure.getMessage()),
          () -> {
            scanning = false;
            fill();
          });
    } else {
      fail(
          failure instanceof KvException known
              ? known
              : new KvException.NodeFault(ErrorReason.INTERNAL, failure.toString(), false));
    }
  }

  /** The node has ended the watch, or its stream has ended. */
  void failed(ErrorDetail failure) {
    stream = null;
    if (failure.getReason() == Reason.CONFLICT) {
      lockedKey = failure.getMessage();
    }
    // One node may have old rules, or this stream old credentials.
    boolean hopeless =
        Denials.isDenial(failure)
            ? ++denials > 1
            : RetryPolicy.advice(failure.getReason()) == RetryPolicy.Advice.FAIL;
    if (hopeless) {
      fail(KvException.of(failure, false));
    } else {
      retry(failure.getMessage(), this::attempt);
    }
  }

  private void retry(String why, Runnable next) {
    long now = nanoTime();
    troubleNanos = failures == 0 ? now : troubleNanos;
    lastFailure = why;
    ErrorDetail replaced = streams.replaced();
    if (replaced != null) {
      fail(KvException.of(replaced, false));
    } else if (watch != null && now - troubleNanos >= failoverTimeoutNanos) {
      fail(
          new KvException.Unavailable(
              ErrorReason.UNAVAILABLE,
              "no node has served the watch for "
                  + TimeUnit.NANOSECONDS.toMillis(now - troubleNanos)
                  + " ms; resume it from its token later. Last failure: "
                  + why,
              false));
    } else {
      streams.later(failures++, next);
    }
  }

  void fail(KvException cause) {
    end();
    opened.completeExceptionally(cause);
    if (watch != null) {
      watch.fail(cause);
    }
  }

  /** The deadline has come before the node's refusal, so the next watch must not wait there too. */
  private void expire() {
    if (stream != null && watch == null) {
      streams.avoid(stream.address());
      streams.unserved(stream, this, nanoTime() - askedNanos);
    }
    end();
  }

  private void end() {
    ended = true;
    leave();
    streams.ended(this);
  }

  private void leave() {
    if (stream != null) {
      stream.cancel(id);
      stream = null;
    }
  }

  private WatchRequest.Builder request() {
    return WatchRequest.newBuilder().setWatchId(id);
  }

  @Override
  public long nanoTime() {
    return core.now();
  }

  @Override
  public void grantCredit() {
    streams.execute(this::fill);
  }

  @Override
  public void cancel() {
    streams.execute(this::end);
  }
}
