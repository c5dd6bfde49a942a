package io.silkkv.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a scan, page by page; the next page is fetched while the application reads the
 * present one. Only with {@link ScanOptions#snapshot} do the entries show one moment. Either way, a
 * scan goes on when leaders change or shards split or merge. Each page has the client's deadline;
 * {@link #hasNext} and {@link #next} throw {@link KvException} when one fails. Close it when you
 * stop before its end. Not thread-safe.
 */
public final class KvScan implements Iterator<KvEntry>, AutoCloseable {
  private final ClientCore core;
  private final ScanPosition position;

  private Iterator<KvEntry> page = Collections.emptyIterator();
  private @Nullable ScanPageOperation prefetched;

  KvScan(ClientCore core, ScanOptions options, ReadMode readMode, long deadlineNanos) {
    this.core = core;
    this.position = new ScanPosition(core, options, readMode, deadlineNanos);
  }

  @Override
  public boolean hasNext() {
    while (!page.hasNext() && !position.isAtEnd()) {
      nextPage();
    }
    return page.hasNext();
  }

  @Override
  public KvEntry next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the scan is at its end");
    }
    position.entryTaken();
    return page.next();
  }

  /** The entries that are left, as a stream; closing the stream closes the scan. */
  public Stream<KvEntry> stream() {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, traits), false)
        .onClose(this::close);
  }

  /** Drops what was fetched ahead, and gives up what a node keeps for the scan. Idempotent. */
  @Override
  public void close() {
    page = Collections.emptyIterator();
    position.abandon(prefetched);
    prefetched = null;
  }

  private void nextPage() {
    ScanPageOperation ahead = prefetched;
    prefetched = null;
    ScanPageOperation.Page fetched = ahead == null ? null : await(ahead);
    page = position.pass(fetched == null ? core.call(position.nextPage()) : fetched).iterator();
    if (!position.isAtEnd()) {
      // Only within the limit of bytes in flight: a page that does not fit now is fetched when it
      // is needed.
      ScanPageOperation next = position.nextPage();
      prefetched = core.callAsync(next).isCompletedExceptionally() ? null : next;
    }
  }

  /** The page that was fetched ahead; null when its time ran out while nobody waited for it. */
  private ScanPageOperation.@Nullable Page await(ScanPageOperation ahead) {
    try {
      // A reader that is slower than the nodes never waits, and would never notice.
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return core.outcome(ahead);
    } catch (InterruptedException interrupt) {
      position.abandon(ahead);
      Thread.currentThread().interrupt();
      throw new KvException.Interrupted(false, interrupt);
    } catch (KvException.DeadlineExceeded late) {
      return null;
    }
  }
}
