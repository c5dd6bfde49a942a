package io.silkkv.node.observe.diagnosis;

import io.silkkv.v1.Event;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The recordings of several nodes on one clock, to be looked up by time. Immutable. */
final class RecordedPast {
  /** An event, and the node that reported it. */
  record Reported(String node, Event event) {
    boolean is(String kind) {
      return event.getKind().equals(kind);
    }

    String detail(String name) {
      return RecordedEvents.detail(event, name);
    }
  }

  /** By node, and by the end of each. */
  private final Map<String, NavigableMap<Long, Interval>> intervals = new TreeMap<>();

  private final NavigableMap<Long, List<Reported>> events = new TreeMap<>();

  RecordedPast(Map<String, Recording> recordings) {
    new TreeMap<>(recordings)
        .forEach((node, recording) -> {
          intervals.put(node, byEnd(recording.getIntervalsList()));
          for (Event event : recording.getEventsList()) {
            events
                .computeIfAbsent(event.getUnixMillis(), time -> new ArrayList<>())
                .add(new Reported(node, RecordedEvents.withNodeIds(event, recordings.keySet())));
          }
        });
  }

  /**
   * Uptimes count from the first record of each process here. It may have opened its data for long,
   * and is cold when it begins to serve.
   */
  private static NavigableMap<Long, Interval> byEnd(List<Interval> recorded) {
    NavigableMap<Long, Interval> own = new TreeMap<>();
    long opening = 0;
    for (Interval each : recorded) {
      long uptime = each.getUptimeMillis();
      if (own.isEmpty() || each.getEndMillis() - uptime > own.lastKey()) {
        opening = uptime < Gaps.STARTING_MILLIS ? Math.max(0, uptime - each.getMillis()) : 0;
      }
      own.put(
          each.getEndMillis(),
          opening > 0 && uptime > opening
              ? each.toBuilder().setUptimeMillis(uptime - opening).build()
              : each);
    }
    return own;
  }

  Set<String> nodes() {
    return intervals.keySet();
  }

  /** The intervals of all nodes that overlap a period of time. */
  List<Interval> during(long fromMillis, long toMillis) {
    return nodes().stream().flatMap(node -> during(node, fromMillis, toMillis).stream()).toList();
  }

  /** Of every interval of every node. */
  Stream<Symptoms> symptoms() {
    return intervals.entrySet().stream()
        .flatMap(node ->
            node.getValue().values().stream().map(each -> new Symptoms(node.getKey(), each)));
  }

  /** A node's intervals that overlap a period of time, in order. */
  List<Interval> during(String node, long fromMillis, long toMillis) {
    List<Interval> found = new ArrayList<>();
    for (Interval each :
        intervals.getOrDefault(node, new TreeMap<>()).tailMap(fromMillis, false).values()) {
      if (Intervals.start(each) >= toMillis) {
        break;
      }
      found.add(each);
    }
    return found;
  }

  /** Those of a node as one interval; null if the node has recorded nothing then. */
  @Nullable Interval around(String node, long fromMillis, long toMillis) {
    List<Interval> found = during(node, fromMillis, toMillis);
    return found.isEmpty() ? null : Intervals.merge(found);
  }

  /** Whether the node is known to have run from before a moment until a period after it. */
  boolean outlived(String node, long millis) {
    long later = millis + Intervals.PERIOD.toMillis();
    Interval then = around(node, later, later + 1);
    return then != null
        && (!then.hasUptimeMillis() || then.getEndMillis() - then.getUptimeMillis() < millis);
  }

  /** Whether the node did so during its symptoms, or just before. */
  boolean stoodStill(Symptoms symptoms) {
    Interval slow = symptoms.interval();
    long from = Intervals.start(slow) - Intervals.PERIOD.toMillis() / 2;
    return during(symptoms.node(), from, slow.getEndMillis() - 1).stream()
        .anyMatch(each -> Intervals.standstill(each) > 0);
  }

  /** In order. */
  List<Reported> events(long fromMillis, long toMillis) {
    return events.subMap(fromMillis, true, toMillis, true).values().stream()
        .flatMap(List::stream)
        .toList();
  }
}
