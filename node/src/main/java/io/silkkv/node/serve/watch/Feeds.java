package io.silkkv.node.serve.watch;

import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.HistoryRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Moves the feeds of a node through the histories. Feeds that reach the same sequence merge, so
 * watchers that keep up share one per shard. Nothing is queued for a watcher: a slow one falls
 * behind in the history. Watch thread only.
 */
final class Feeds {
  /**
   * Reads of one shard for feeds that catch up. Those at its end never wait for them. The feed that
   * is furthest behind may make one more: so it overtakes the others and takes them along, and many
   * watches that resume at different places read the history a few times, and not once for each.
   */
  private static final int CATCH_UP_READS = 4;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final WatchCluster cluster;
  private final LongUnaryOperator known;
  private final LongSupplier nanoTime;

  /** Bounded by the number of parts. */
  private final NavigableMap<Place, Reader> readers =
      new TreeMap<>(Comparator.comparingLong(Place::shardId).thenComparingLong(Place::sequence));

  /** Those without a read under way, in the order of their turns. */
  private List<Reader> idle = new ArrayList<>();

  /** Reads under way that catch up, by shard. */
  private final Map<Long, Integer> catchingUp = new HashMap<>();

  private record Place(long shardId, long sequence) {}

  /**
   * @param known a sequence that a shard has reached, by its id
   */
  Feeds(WatchCluster cluster, LongUnaryOperator known, LongSupplier nanoTime) {
    this.cluster = cluster;
    this.known = known;
    this.nanoTime = nanoTime;
  }

  /** Lets a part go on from where it stands. */
  void attach(WatchPart part) {
    Reader reader =
        readers.computeIfAbsent(
            new Place(part.shardId(), part.sequence()),
            place -> {
              Reader first = new Reader(new Feed(place.shardId(), place.sequence()));
              idle.add(first);
              return first;
            });
    part.join(reader.feed);
  }

  boolean isIdle() {
    return readers.isEmpty();
  }

  /** Begins the reads that are due. */
  void tick() {
    long now = nanoTime.getAsLong();
    List<Reader> due = idle;
    idle = new ArrayList<>(due.size());
    for (Reader reader : due) {
      if (reader.feed.size() == 0) {
        readers.remove(reader.place(), reader);
      } else if (now - reader.dueNanos < 0 || !reader.begin()) {
        idle.add(reader);
      }
    }
  }

  /** Reads for one feed. */
  private final class Reader {
    private final Feed feed;
    private final HistorySearch search;
    private long dueNanos = nanoTime.getAsLong();

    /** Whether its last page was not full. */
    private boolean atEnd;

    Reader(Feed feed) {
      this.feed = feed;
      this.search = new HistorySearch(cluster, feed.shardId(), nanoTime);
    }

    Place place() {
      return new Place(feed.shardId(), feed.sequence());
    }

    /** False when it is not its turn. */
    boolean begin() {
      long shardId = feed.shardId();
      if (!atEnd) {
        int reads = catchingUp.getOrDefault(shardId, 0);
        if (reads > CATCH_UP_READS || (reads == CATCH_UP_READS && !isFurthestBehind())) {
          return false;
        }
        catchingUp.merge(shardId, 1, Integer::sum);
      }
      search.next(feed.sequence(), known.applyAsLong(shardId), this::ended);
      return true;
    }

    private boolean isFurthestBehind() {
      Place behind = readers.lowerKey(place());
      return behind == null || behind.shardId() != feed.shardId();
    }

    private void ended(HistorySearch.Outcome outcome) {
      if (!atEnd) {
        catchingUp.computeIfPresent(feed.shardId(), (id, reads) -> reads == 1 ? null : reads - 1);
      }
      idle.add(this);
      if (outcome instanceof HistorySearch.Found found) {
        take(found.page());
      } else if (outcome instanceof HistorySearch.Failed failed) {
        feed.parts().forEach(part -> part.watch().fail(failed.error()));
        readers.remove(place(), this);
      } else {
        dueNanos = nanoTime.getAsLong() + RETRY_NANOS;
      }
    }

    private void take(HistoryPage page) {
      readers.remove(place(), this);
      feed.passLoss(page.getAcceptedLoss());
      long bytes = 0;
      for (HistoryRecord record : page.getRecordsList()) {
        feed.take(record);
        bytes += record.getSerializedSize();
        Reader other = readers.get(place());
        if (other != null && feed.size() > 0) {
          merge(other);
          feed.passLoss(page.getAcceptedLoss());
        }
      }
      atEnd = bytes < LocalHistory.PAGE_BYTES / 2;
      if (feed.size() > 0) {
        readers.put(place(), this);
      }
    }

    /** The smaller feed joins the larger. A read of one that has emptied changes nothing. */
    private void merge(Reader other) {
      boolean isLarger = feed.size() > other.feed.size();
      if (isLarger) {
        readers.remove(place());
      }
      for (WatchPart part : (isLarger ? other : this).feed.parts()) {
        part.halt();
        part.join((isLarger ? this : other).feed);
      }
    }
  }
}
