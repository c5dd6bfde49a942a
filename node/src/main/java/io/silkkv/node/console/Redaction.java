package io.silkkv.node.console;

import io.silkkv.node.diagnosis.KeyMask;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.PlacementStep;
import java.util.List;
import java.util.stream.Stream;

/** Takes the keys out of a view, for users who may monitor but not read. */
final class Redaction {
  private Redaction() {}

  static void apply(ConsoleView.Builder view) {
    view.getSlowCallsBuilderList().forEach(call -> call.setLine(KeyMask.mask(call.getLine())));
    if (view.hasPlacement()) {
      PlacementReport.Builder report = view.getPlacementBuilder();
      Stream.of(
              report.getUnderWayBuilderList(),
              report.getPlannedBuilderList(),
              report.getRecentBuilderList())
          .flatMap(List::stream)
          .forEach(Redaction::mask);
      report.getNotesBuilderList().forEach(note -> note.setText(KeyMask.mask(note.getText())));
      for (int i = 0; i < report.getAlarmsCount(); i++) {
        report.setAlarms(i, KeyMask.mask(report.getAlarms(i)));
      }
    }
  }

  private static void mask(PlacementStep.Builder step) {
    step.setAction(KeyMask.mask(step.getAction())).setReason(KeyMask.mask(step.getReason()));
  }
}
