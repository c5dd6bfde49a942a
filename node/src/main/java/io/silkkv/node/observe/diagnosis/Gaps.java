package io.silkkv.node.observe.diagnosis;

import com.google.common.collect.Range;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Interval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the gaps in one node's recording. The records on both sides of a gap tell whether the node
 * was down, so they are looked up if they lie outside the time that was read. For one thread.
 */
final class Gaps {
  /** Records may be this far apart by chance, and the newest is up to this old. */
  static final long SLACK_MILLIS = 2 * Intervals.PERIOD.toMillis();

  /** How far to look for a record, in turn. A node reads all its files of that time. */
  private static final List<Duration> REACHES =
      List.of(Duration.ofMinutes(15), Duration.ofHours(6), Duration.ofDays(45));

  /** A node that begins to record later after its start has lost records. */
  static final long STARTING_MILLIS = 120_000;

  /** Merged intervals that are read again to place their gaps. Further gaps are placed roughly. */
  private static final int MAX_REREAD = 20;

  /** Reads the node's intervals, merged to about {@link Inquiry#INTERVALS}. */
  @FunctionalInterface
  interface Reader {
    List<Interval> read(long fromMillis, long toMillis);
  }

  private final String node;
  private final Reader reader;
  private final List<Absence> found = new ArrayList<>();
  private @Nullable Interval previous;
  private long coveredMillis;
  private int reread;

  private Gaps(String node, Reader reader, long fromMillis) {
    this.node = node;
    this.reader = reader;
    this.coveredMillis = fromMillis;
  }

  /**
   * @param intervals those of a span of the past
   * @return in order; they may reach beyond the span
   */
  static List<Absence> of(String node, List<Interval> intervals, Range<Long> span, Reader reader) {
    long from = span.lowerEndpoint();
    long to = span.upperEndpoint();
    Gaps gaps = new Gaps(node, reader, from);
    if (intervals.isEmpty() || Intervals.start(intervals.get(0)) > from + SLACK_MILLIS) {
      gaps.lookBack(from);
    }
    intervals.forEach(each -> gaps.passMerged(each, to - from));
    if (gaps.coveredMillis < to - SLACK_MILLIS) {
      gaps.lookAhead(to);
    }
    return gaps.found;
  }

  private void lookBack(long millis) {
    for (Duration reach : REACHES) {
      List<Interval> earlier = reader.read(millis - reach.toMillis(), millis);
      if (!earlier.isEmpty()) {
        previous = earlier.getLast();
        coveredMillis = previous.getEndMillis();
        return;
      }
    }
  }

  private void lookAhead(long millis) {
    for (Duration reach : REACHES) {
      List<Interval> later = reader.read(millis, millis + reach.toMillis());
      if (!later.isEmpty()) {
        passMerged(later.get(0), reach.toMillis());
        return;
      }
    }
    add(Absence.Kind.UNRECORDED, coveredMillis, millis);
  }

  /** A merged interval is shorter by its gaps, but does not tell where they are. */
  private void passMerged(Interval next, long readMillis) {
    long width = readMillis / Inquiry.INTERVALS;
    long end = next.getEndMillis();
    long period = Intervals.PERIOD.toMillis();
    if (width > period && Intervals.start(next) - coveredMillis > period && reread++ < MAX_REREAD) {
      reader.read(end - width - SLACK_MILLIS, end).forEach(this::pass);
    }
    pass(next);
  }

  private void pass(Interval next) {
    if (next.getEndMillis() <= coveredMillis) {
      return;
    }
    long resumed = Intervals.start(next);
    long started = next.getEndMillis() - next.getUptimeMillis();
    if (previous != null
        && next.hasUptimeMillis()
        && started > coveredMillis
        && resumed > coveredMillis) {
      long later = Math.max(0, started - resumed);
      long back = resumed - started > STARTING_MILLIS ? started : resumed + later;
      add(
          previous.getStopped() ? Absence.Kind.STOPPED : Absence.Kind.DOWN,
          coveredMillis + later,
          back);
      coveredMillis = back;
    }
    if (resumed - coveredMillis > SLACK_MILLIS) {
      add(Absence.Kind.UNRECORDED, coveredMillis, resumed);
    }
    previous = next;
    coveredMillis = next.getEndMillis();
  }

  private void add(Absence.Kind kind, long fromMillis, long toMillis) {
    found.add(Absences.of(node, kind, Range.closedOpen(fromMillis, toMillis)));
  }
}
