package io.silkkv.ops.bench.engine;

import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Sheet;
import io.silkkv.router.Plural;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * What {@code bench speed} found, as the format of its {@code --json}.
 *
 * @param options what each system really ran with, the last time that it was opened
 */
public record SpeedReport(
    List<SpeedFigures.Verdict> verdicts,
    Map<SpeedStep, Map<String, List<StepAnswer>>> rounds,
    SortedMap<String, Map<String, String>> options) {
  Result result() {
    long met = verdicts.stream().filter(SpeedFigures.Verdict::met).count();
    Document document =
        new Document()
            .table(table(SpeedStep::label))
            .paragraph(met + " of " + Plural.of(verdicts.size(), "target") + " met");
    return Result.of(this, document, met == verdicts.size());
  }

  /**
   * @param name of a step in the first column
   */
  public Sheet table(Function<SpeedStep, String> name) {
    Sheet sheet =
        new Sheet(
            1,
            "Step",
            "SilkKV, calls/s",
            "RocksDB",
            "Ratio",
            "Target",
            "",
            "CPU per call, µs",
            "RocksDB");
    for (SpeedFigures.Verdict step : verdicts) {
      sheet.row(
          name.apply(step.step()),
          Cell.number(step.ours().perSecond()),
          Cell.number(step.theirs().perSecond()),
          Cell.range(new Figure(step.ratio(), step.least(), step.most()), List.of()),
          ">= " + step.step().target(),
          step.met() ? "met" : "MISSED",
          Cell.number(step.ours().cpuMicros()),
          Cell.number(step.theirs().cpuMicros()));
    }
    return sheet;
  }
}
