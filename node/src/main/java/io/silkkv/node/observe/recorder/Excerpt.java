package io.silkkv.node.observe.recorder;

import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.v1.Event;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.RecordedInterval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Condenses any number of records into one answer of a bounded size. For one thread. */
final class Excerpt implements Consumer<RecordedInterval> {
  /** Of intervals, of events and of slow calls, each. */
  private static final int MAX_ITEMS = 2_000;

  /** So many intervals are merged at a time. */
  private static final int MERGED = 32;

  private final long fromMillis;
  private final int maxIntervals;
  private final int maxCalls;

  /** 0 if each interval stays by itself. */
  private final long bucketMillis;

  private final NavigableMap<Long, List<Interval>> buckets = new TreeMap<>();
  private final Deque<Event> events = new ArrayDeque<>();
  private final Queue<SlowCallLine> slowest =
      new PriorityQueue<>(Comparator.comparingLong(SlowCallLine::getTotalMicros));

  Excerpt(long fromMillis, long toMillis, GetRecordingRequest request) {
    this.fromMillis = fromMillis;
    this.maxIntervals = bounded(request.getMostIntervals());
    this.maxCalls = bounded(request.getMostSlowCalls());
    long width = (toMillis - fromMillis) / Math.max(1, maxIntervals);
    this.bucketMillis = width > Intervals.PERIOD.toMillis() ? width : 0;
  }

  private static int bounded(int unsigned) {
    return (int) Math.min(MAX_ITEMS, Integer.toUnsignedLong(unsigned));
  }

  @Override
  public void accept(RecordedInterval record) {
    if (maxIntervals > 0) {
      add(record.getInterval());
      events.addAll(record.getEventsList());
    }
    slowest.addAll(record.getSlowCallsList());
    while (events.size() > MAX_ITEMS) {
      events.removeFirst();
    }
    while (slowest.size() > maxCalls) {
      slowest.remove();
    }
  }

  private void add(Interval interval) {
    long offset = interval.getEndMillis() - fromMillis;
    List<Interval> bucket =
        buckets.computeIfAbsent(offset / Math.max(1, bucketMillis), first -> new ArrayList<>());
    bucket.add(interval);
    // Merging before the bucket is complete keeps the memory of a day's excerpt small.
    if (bucket.size() == MERGED) {
      mergeInPlace(bucket);
    }
    var before = buckets.lowerEntry(offset / Math.max(1, bucketMillis));
    if (before != null) {
      mergeInPlace(before.getValue());
    }
    // A clock that was set back again and again has many records for one time.
    if (buckets.size() > 2 * maxIntervals) {
      buckets.pollFirstEntry();
    }
  }

  private static void mergeInPlace(List<Interval> bucket) {
    Interval merged = Intervals.merge(bucket);
    bucket.clear();
    bucket.add(merged);
  }

  Recording.Builder recording() {
    return Recording.newBuilder()
        .addAllIntervals(buckets.values().stream().map(Intervals::merge).toList())
        .addAllEvents(events)
        .addAllSlowCalls(
            slowest.stream()
                .sorted(Comparator.comparingLong(SlowCallLine::getUnixMillis))
                .toList());
  }
}
