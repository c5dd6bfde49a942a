package io.silkkv.node.serve.watch;

import io.silkkv.raftsm.history.NodeHistory;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.HistoryRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** Reads the history of this node, for its own watches and for other nodes. Watch thread only. */
final class LocalHistory {
  /** A page ends with the record that fills it. */
  static final int PAGE_BYTES = 256 << 10;

  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final HistoryPage BEHIND =
      HistoryPage.newBuilder().setStatus(HistoryPage.Status.BEHIND).build();

  private final NodeHistory history;
  private final LongPredicate follows;
  private final Executor fileReads;
  private final Executor loop;
  private final LongSupplier nanoTime;

  /** One for each feed of a node, for a second at most. */
  private List<Read> waiting = new ArrayList<>();

  /** Reads of a file that can hold at most a merge, oldest first. The disk may never answer. */
  private final Queue<Read> atEnd = new ArrayDeque<>();

  private record Read(
      long shardId, long after, long untilNanos, CompletableFuture<HistoryPage> page) {}

  /**
   * @param follows whether the replica of a shard hears of new changes
   */
  LocalHistory(
      NodeHistory history,
      LongPredicate follows,
      Executor fileReads,
      Executor loop,
      LongSupplier nanoTime) {
    this.history = history;
    this.follows = follows;
    this.fileReads = fileReads;
    this.loop = loop;
    this.nanoTime = nanoTime;
  }

  CompletableFuture<HistoryPage> read(long shardId, long after) {
    Read read =
        new Read(shardId, after, nanoTime.getAsLong() + WAIT_NANOS, new CompletableFuture<>());
    if (history.reached(shardId) <= after && follows.test(shardId)) {
      waiting.add(read);
    } else {
      answer(read);
    }
    return read.page();
  }

  boolean isIdle() {
    return waiting.isEmpty() && atEnd.isEmpty();
  }

  void tick() {
    long now = nanoTime.getAsLong();
    while (!atEnd.isEmpty() && now - atEnd.element().untilNanos() >= 0) {
      atEnd.remove().page().complete(BEHIND);
    }
    List<Read> reads = waiting;
    waiting = new ArrayList<>(reads.size());
    for (Read read : reads) {
      if (history.reached(read.shardId()) > read.after() || !follows.test(read.shardId())) {
        answer(read);
      } else if (now - read.untilNanos() >= 0) {
        read.page().complete(HistoryPage.getDefaultInstance());
      } else {
        waiting.add(read);
      }
    }
  }

  private void answer(Read read) {
    List<HistoryRecord> recent = history.recent(read.shardId(), read.after(), PAGE_BYTES);
    if (!recent.isEmpty()) {
      read.page().complete(HistoryPage.newBuilder().addAllRecords(recent).build());
      return;
    }
    long reached = history.reached(read.shardId());
    if (reached != NodeHistory.ABSENT && reached < read.after()) {
      // Without the disk, which may be why the replica is behind.
      read.page().complete(BEHIND);
      return;
    }
    if (reached == read.after()) {
      atEnd.add(read);
    }
    var _ =
        CompletableFuture.completedFuture(read)
            .thenApplyAsync(asked -> stored(asked.shardId(), asked.after()), fileReads)
            .whenCompleteAsync(
                (page, failure) -> {
                  if (failure == null) {
                    read.page().complete(page);
                  } else {
                    read.page().completeExceptionally(failure);
                  }
                },
                loop);
  }

  private HistoryPage stored(long shardId, long after) {
    // In this order: a record is there before its sequence is reached.
    long reached = history.reached(shardId);
    // A file of an earlier run may be ahead of the store, whose readers do not see that yet.
    List<HistoryRecord> records =
        history.read(shardId, after, PAGE_BYTES).stream()
            .takeWhile(record ->
                reached == NodeHistory.ABSENT
                    || record.getAfter() < reached
                    || (record.hasMerge() && record.getAfter() == reached))
            .toList();
    HistoryPage.Builder page = HistoryPage.newBuilder().addAllRecords(records);
    if (records.isEmpty() && reached == NodeHistory.ABSENT) {
      page.setStatus(HistoryPage.Status.ABSENT);
    } else if (records.isEmpty()) {
      page.setStatus(reached > after ? HistoryPage.Status.LOST : HistoryPage.Status.BEHIND);
    }
    return page.build();
  }
}
