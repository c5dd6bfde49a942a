package io.silkkv.ops.bench.features;

import io.silkkv.ops.bench.frame.Result;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Sheet;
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
  public record Time(
      Feature feature, int size, Door door, double millis, @Nullable String failure) {
    private List<String> row() {
      return List.of(feature.label(), Plural.grouped(size, feature.unit));
    }

    String inWords() {
      String outcome = failure == null ? Cell.number(millis) + " ms" : failure;
      return String.join(" of ", row()) + ", " + door.title + ": " + outcome;
    }
  }

  Result result() {
    return Result.of(this, document(), times.stream().allMatch(time -> time.failure() == null));
  }

  public Document document() {
    List<Door> doors = systems.stream().flatMap(each -> Door.of(each.system()).stream()).toList();
    Sheet sheet =
        new Sheet(
            2, Stream.concat(Stream.of("Feature", "Size"), doors.stream().map(door -> door.title)));
    times.stream()
        .sorted(Comparator.comparing(Time::feature).thenComparingInt(Time::size))
        .collect(Collectors.groupingBy(Time::row, LinkedHashMap::new, Collectors.toList()))
        .forEach(
            (row, own) -> sheet.row(row, doors.stream().map(door -> cell(own, door)).toList()));
    return new Document()
        .table(sheet)
        .paragraph("Figures are medians in ms. A dash means that the interface lacks the feature.");
  }

  private static Cell cell(List<Time> row, Door door) {
    List<Time> rounds = row.stream().filter(time -> time.door() == door).toList();
    List<String> failures =
        rounds.stream().filter(time -> time.failure() != null).map(Time::inWords).toList();
    double median = Figure.median(rounds.stream().map(Time::millis).toList()).value();
    return Cell.of(failures.isEmpty() ? median : Double.NaN, failures);
  }
}
