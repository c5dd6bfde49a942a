package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Figure;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Some samples of a run. Latencies come from the valid ones, and failed calls from all. */
record Samples(List<Sample> all) {
  Samples of(String system, EventKind event) {
    return where(one -> one.system().equals(system) && one.event().equals(event.optionName()));
  }

  /** The samples of events that were new to their cluster, and so ran cold code. */
  Samples firstTimes() {
    return where(one -> one.earlier() == 0);
  }

  private Samples where(Predicate<Sample> wanted) {
    return new Samples(all.stream().filter(wanted).toList());
  }

  List<Sample> valid() {
    return where(Sample::isValid).all();
  }

  /** The events that any system met, in their order. */
  List<EventKind> events() {
    return Stream.of(EventKind.values())
        .filter(event -> all.stream().anyMatch(one -> one.event().equals(event.optionName())))
        .toList();
  }

  Figure median(Function<Sample, Double> figure) {
    return Figure.median(valid().stream().map(figure).toList());
  }

  long failed() {
    return all.stream().mapToLong(Sample::failed).sum();
  }

  /** Why there are no latencies; empty if any sample is valid. */
  List<String> invalid() {
    return valid().isEmpty()
        ? all.stream().flatMap(one -> one.invalid().stream()).toList()
        : List.of();
  }

  /** The {@link #median}, or why there is none. */
  Cell cell(Function<Sample, Double> figure) {
    return Cell.of(median(figure).value(), invalid());
  }

  /** Where the slowest call of the median sample waited. */
  String stage() {
    return valid().stream()
        .sorted(Comparator.comparingDouble(Sample::slowestMillis))
        .skip(valid().size() / 2)
        .map(Sample::stage)
        .findFirst()
        .filter(stage -> !stage.isEmpty())
        .orElse("-");
  }
}
