package io.silkkv.node.console;

import io.silkkv.node.diagnosis.Inquiry;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.v1.ConsoleEvent;
import io.silkkv.v1.ConsoleHistory;
import io.silkkv.v1.ConsoleSlowCall;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What the console shows of a stretch of time: curves, events, slow calls, and their causes. */
final class ConsolePast {
  private static final int POINTS = 300;
  private static final int EVENTS = 200;

  private ConsolePast() {}

  /**
   * @param chosen the node whose curves are wanted; empty for those of all
   */
  static ConsoleHistory of(Inquiry inquiry, long fromMillis, long toMillis, String chosen) {
    var wanted =
        GetRecordingRequest.newBuilder()
            .setMostIntervals(POINTS)
            .setMostSlowCalls(Overview.SLOW_CALLS);
    Map<String, Recording> recordings = inquiry.read(fromMillis, toMillis, wanted);
    long step = Math.max(Intervals.PERIOD.toMillis(), (toMillis - fromMillis) / POINTS);
    var drawn =
        recordings.entrySet().stream()
            .filter(node -> chosen.isEmpty() || chosen.equals(node.getKey()))
            .map(node -> node.getValue().getIntervalsList())
            .toList();
    ConsoleHistory.Builder history =
        ConsoleHistory.newBuilder()
            .setReport(inquiry.why(fromMillis, toMillis))
            .setPeriodMillis((int) step)
            .putAllCurves(
                Intervals.curves(
                    drawn, toMillis, step, (int) ((toMillis - fromMillis) / step) + 1));
    List<ConsoleEvent> events = new ArrayList<>();
    recordings.forEach(
        (node, recording) ->
            recording.getEventsList().stream()
                .filter(event -> event.getUnixMillis() >= fromMillis)
                .filter(event -> event.getUnixMillis() <= toMillis)
                .map(event -> ConsoleEvent.newBuilder().setNodeId(node).setEvent(event).build())
                .forEach(events::add));
    history.addAllEvents(Overview.newest(events, EVENTS));
    for (SlowCallLine call : Inquiry.slowest(recordings, Overview.SLOW_CALLS)) {
      history.addSlowCalls(
          0,
          ConsoleSlowCall.newBuilder()
              .setNodeId(call.getNodeId())
              .setLine(call.getLine())
              .setUnixMillis(call.getUnixMillis()));
    }
    return history.build();
  }
}
