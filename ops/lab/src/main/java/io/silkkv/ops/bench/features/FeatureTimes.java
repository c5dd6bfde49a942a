package io.silkkv.ops.bench.features;

import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.scenario.ScenarioFile;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Statistic;
import io.silkkv.router.Plural;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What was measured, as the format of {@code --json}. */
public record FeatureTimes(List<SystemFacts> systems, List<Time> times) {
  /** One round of one cell. With a failure, its time means nothing. */
  public record Time(Feature feature, int size, Api api, double millis, @Nullable String failure) {
    private List<String> row() {
      return List.of(ScenarioFile.name(feature), Plural.grouped(size, feature.unit));
    }

    String inWords() {
      String outcome = failure == null ? Cell.number(millis) + " ms" : failure;
      return String.join(" of ", row()) + ", " + api.title + ": " + outcome;
    }
  }

  Result result() {
    return Result.of(
        this, document(), systems, times.stream().allMatch(time -> time.failure() == null));
  }

  private Document document() {
    List<Api> apis = systems.stream().flatMap(each -> Api.of(each.system()).stream()).toList();
    Sheet sheet =
        new Sheet(
            2, Stream.concat(Stream.of("Feature", "Size"), apis.stream().map(api -> api.title)));
    times.stream()
        .sorted(Comparator.comparing(Time::feature).thenComparingInt(Time::size))
        .collect(Collectors.groupingBy(Time::row, LinkedHashMap::new, Collectors.toList()))
        .forEach((row, own) -> sheet.row(row, apis.stream().map(api -> cell(own, api)).toList()));
    return new Document()
        .table(sheet)
        .paragraph("Figures are medians in ms. A dash means that the interface lacks the feature.");
  }

  private static Cell cell(List<Time> row, Api api) {
    List<Time> rounds = row.stream().filter(time -> time.api() == api).toList();
    List<String> failures =
        rounds.stream().filter(time -> time.failure() != null).map(Time::inWords).toList();
    double median = Statistic.median(rounds.stream().map(Time::millis).toList()).value();
    return Cell.of(failures.isEmpty() ? median : Double.NaN, failures);
  }
}
