package io.silkkv.ops.backup.follow;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.backup.catalog.ArchiveWriter;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.RangeSequences;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.SegmentChain;
import io.silkkv.v1.WatchChange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a watch of all keys delivers as segments, on the thread that {@linkplain #run runs}
 * it. It holds one segment; while that is uploaded, further changes wait in the cluster's history.
 * Thread-safe; no I/O under its monitor.
 */
final class Archiver {
  /** A segment ends with the event that fills it. */
  private static final int SEGMENT_BYTES = 16 << 20;

  /** What a change takes of the heap beside its key and value. */
  private static final int CHANGE_BYTES = 128;

  /** How often it polls whether a point waits for it. */
  private static final Duration POLL = Duration.ofMillis(100);

  private final FollowedCluster.Feed watch;
  private final ArchiveWriter writer;
  private final ExtrapolatedClock dates;
  private final LongSupplier nanoTime;
  private final long maxSegmentNanos;

  /** Since before the present base. */
  @GuardedBy("this")
  private SegmentChain chain;

  /** Since before the base that was begun last. */
  @GuardedBy("this")
  private SegmentChain nextChain;

  @GuardedBy("this")
  private long segments;

  /** The token behind the last ingest, stored or not; empty for none. */
  @GuardedBy("this")
  private String ingestToken;

  @GuardedBy("this")
  private long ingestNanos;

  /** Null while no point waits. */
  @GuardedBy("this")
  private @Nullable FlushRequest request;

  private record FlushRequest(RangeSequences sequences, CompletableFuture<Stored> stored) {}

  /**
   * @param nextSegment the number of the one that will follow the chain
   */
  record Stored(SegmentChain chain, long nextSegment) {}

  /**
   * @param chain ends where the watch begins
   * @param maxSegment changes are stored after this time, even if no point asks for them
   */
  Archiver(
      FollowedCluster.Feed watch,
      SegmentChain chain,
      ArchiveWriter writer,
      ExtrapolatedClock dates,
      LongSupplier nanoTime,
      Duration maxSegment) {
    this.watch = watch;
    this.chain = chain;
    this.nextChain = chain;
    this.ingestToken = chain.getIngestToken();
    this.ingestNanos = nanoTime.getAsLong();
    this.writer = writer;
    this.dates = dates;
    this.nanoTime = nanoTime;
    this.maxSegmentNanos = maxSegment.toNanos();
  }

  static SegmentChain emptyChain(String token) {
    return SegmentChain.newBuilder().setFromToken(token).setToToken(token).build();
  }

  /** Until the watch or the destination fails, or it is interrupted. */
  Void run() throws InterruptedException {
    while (true) {
      store(collect());
    }
  }

  private ChangeSegment collect() throws InterruptedException {
    ChangeSegment.Builder segment = ChangeSegment.newBuilder().setFromToken(chain().getToToken());
    long began = nanoTime.getAsLong();
    long looked = began;
    long bytes = 0;
    while (true) {
      for (WatchChange stored : watch.poll(POLL)) {
        if (stored.getKind() == WatchChange.Kind.INGEST) {
          segment.setIngestToken(watch.token());
          noteIngest(segment.getIngestToken());
        }
        segment.addChanges(stored);
        bytes += CHANGE_BYTES + stored.getSerializedSize();
      }
      long now = nanoTime.getAsLong();
      boolean due = bytes >= SEGMENT_BYTES || now - began >= maxSegmentNanos;
      if (!due && now - looked >= POLL.toNanos()) {
        looked = now;
        due = isAwaited(watch.token());
      }
      if (due) {
        return segment
            .setToToken(watch.token())
            .setSealedMillis(dates.now().toEpochMilli() + 1)
            .build();
      }
    }
  }

  private synchronized void noteIngest(String token) {
    ingestToken = token;
    ingestNanos = nanoTime.getAsLong();
  }

  /** How long ago the last ingest came; empty if a base has its keys. */
  synchronized Optional<Duration> sinceIngestAfter(Backup base) {
    return lacksIngest(base, ingestToken)
        ? Optional.of(Duration.ofNanos(nanoTime.getAsLong() - ingestNanos))
        : Optional.empty();
  }

  /** A watch reports an ingest, but does not deliver its keys. Only a later base has them. */
  static boolean lacksIngest(Backup base, String ingestToken) {
    return !ingestToken.isEmpty()
        && !new RangeSequences(base).covers(RangeSequences.ofToken(ingestToken));
  }

  private synchronized boolean isAwaited(String reached) {
    return request != null && RangeSequences.ofToken(reached).covers(request.sequences());
  }

  private void store(ChangeSegment segment) {
    if (segment.getChangesCount() == 0 && segment.getToToken().equals(segment.getFromToken())) {
      return;
    }
    UnaryOperator<SegmentChain> append = writer.append(segment);
    synchronized (this) {
      chain = append.apply(chain);
      nextChain = append.apply(nextChain);
      segments++;
      completeRequest();
    }
  }

  @GuardedBy("this")
  private void completeRequest() {
    if (request != null && RangeSequences.ofToken(chain.getToToken()).covers(request.sequences())) {
      request.stored().complete(new Stored(chain, segments));
      request = null;
    }
  }

  synchronized SegmentChain chain() {
    return chain;
  }

  /** Completes when the stored segments reach a cut. One at a time. */
  synchronized CompletableFuture<Stored> reaching(RangeSequences cut) {
    var stored = new CompletableFuture<Stored>();
    request = new FlushRequest(cut, stored);
    completeRequest();
    return stored;
  }

  /** To be called before the cut of a new base, which then needs none of the segments so far. */
  synchronized void prepareBase() {
    nextChain = emptyChain(chain.getToToken());
  }

  /**
   * Makes the chain begin where {@link #prepareBase} was called, unless the base lacks changes
   * before that.
   */
  synchronized boolean switchTo(Backup base) {
    boolean fits =
        new RangeSequences(base).covers(RangeSequences.ofToken(nextChain.getFromToken()));
    chain = fits ? nextChain : chain;
    return fits;
  }
}
