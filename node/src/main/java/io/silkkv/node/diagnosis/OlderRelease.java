package io.silkkv.node.diagnosis;

import io.silkkv.v1.Curve;
import io.silkkv.v1.Event;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import io.silkkv.v1.Vitals;
import java.util.List;

/**
 * Makes a recording of what a node before 0.3.0 has in memory. Such a node does not tell the time,
 * so its clock is taken to be right.
 */
public final class OlderRelease {
  /** Its curves do not count slow calls. This is the default of {@code requests.slow-millis}. */
  private static final float SLOW_SECONDS = 0.1f;

  private OlderRelease() {}

  /** From its events alone. */
  public static Recording recording(List<Event> events, long nowMillis) {
    return base(events, nowMillis)
        .setGaps("its release keeps no recording, and shows this user only its newest events")
        .build();
  }

  /** From the five minutes that it keeps for the console. */
  public static Recording recording(Vitals vitals, long nowMillis) {
    List<SlowCallLine> calls =
        vitals.getSlowCallsList().stream().flatMap(line -> SlowLines.parse(line).stream()).toList();
    Recording.Builder recording =
        base(vitals.getEventsList(), nowMillis)
            .addAllSlowCalls(calls)
            .setGaps(
                "its release keeps only five minutes, without CPU, disk, network and hot keys");
    long period = Intervals.PERIOD.toMillis();
    int points = curve(vitals, Figure.READS).getValuesCount();
    for (int at = 0; at < points; at++) {
      // The newest interval has ended at some time within the last period.
      long back = (points - 1 - at) * period + period / 2;
      Interval.Builder interval =
          Interval.newBuilder()
              .setEndMillis(nowMillis - back)
              .setMillis(period)
              .setUptimeMillis(Math.max(0, vitals.getStatus().getUptimeMillis() - back));
      for (Figure figure : Figure.DRAWN) {
        Curve curve = curve(vitals, figure);
        figure.set(interval, at < curve.getValuesCount() ? curve.getValues(at) : Float.NaN);
      }
      if (interval.hasReads()) {
        recording.addIntervals(withSlowCalls(interval, calls));
      }
    }
    return recording.build();
  }

  private static Recording.Builder base(List<Event> events, long nowMillis) {
    return Recording.newBuilder()
        .setNowMillis(nowMillis)
        .setKeysShown(true)
        .addAllEvents(events.stream().map(new RecordedEvents()::prepare).toList());
  }

  private static Curve curve(Vitals vitals, Figure figure) {
    return vitals.getCurvesOrDefault(figure.key(), Curve.getDefaultInstance());
  }

  /** The percentiles tell how many calls were slow at least, and the lines where they waited. */
  private static Interval withSlowCalls(Interval.Builder interval, List<SlowCallLine> calls) {
    float slowest = Math.max(interval.getReadP99(), interval.getWriteP99());
    if (slowest < SLOW_SECONDS) {
      return interval.build();
    }
    float slow =
        interval.getReads() * slowShare(interval.getReadP50(), interval.getReadP99())
            + interval.getWrites() * slowShare(interval.getWriteP50(), interval.getWriteP99());
    long end = interval.getEndMillis();
    List<SlowCallLine> near =
        calls.stream()
            .filter(call -> Math.abs(end - call.getUnixMillis()) <= 2 * interval.getMillis())
            .toList();
    // The lines are a sample of the slow calls.
    double callsPerLine = slow * (double) interval.getMillis() / 1e3 / Math.max(1, near.size());
    for (SlowCallLine call : near) {
      SlowLines.stages(call.getLine())
          .forEach(
              (stage, millis) ->
                  interval.putSlowSeconds(
                      stage,
                      interval.getSlowSecondsOrDefault(stage, 0)
                          + (float) (callsPerLine * millis / 1e3)));
    }
    return interval.setSlowest(slowest).setSlowCalls(slow).build();
  }

  private static float slowShare(float median, float p99) {
    return median >= SLOW_SECONDS ? 0.5f : p99 >= SLOW_SECONDS ? 0.02f : 0;
  }
}
