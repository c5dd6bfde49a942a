package io.silkkv.node.console;

import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.PlacementStep;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes the keys out of a view, for users who may monitor but not read. */
final class Redaction {
  /** Keys stand in quotes and may hold quotes: so all from the first quote to the last goes. */
  private static final Pattern QUOTED = Pattern.compile("\"(.*\"|.*)", Pattern.DOTALL);

  private Redaction() {}

  static void apply(ConsoleView.Builder view) {
    view.getSlowCallsBuilderList().forEach(call -> call.setLine(mask(call.getLine())));
    if (view.hasPlacement()) {
      PlacementReport.Builder report = view.getPlacementBuilder();
      Stream.of(
              report.getUnderWayBuilderList(),
              report.getPlannedBuilderList(),
              report.getRecentBuilderList())
          .flatMap(List::stream)
          .forEach(Redaction::mask);
      report.getNotesBuilderList().forEach(note -> note.setText(mask(note.getText())));
      for (int i = 0; i < report.getAlarmsCount(); i++) {
        report.setAlarms(i, mask(report.getAlarms(i)));
      }
    }
  }

  private static void mask(PlacementStep.Builder step) {
    step.setAction(mask(step.getAction())).setReason(mask(step.getReason()));
  }

  private static String mask(String text) {
    return QUOTED.matcher(text).replaceFirst("\"…\"");
  }
}
