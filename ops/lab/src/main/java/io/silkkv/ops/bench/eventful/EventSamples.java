package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Statistic;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Some samples of a run. Latencies come from the valid ones, and failed calls from all. */
record EventSamples(List<EventSample> all) {
  EventSamples of(String system, EventKind event) {
    return where(one -> one.system().equals(system) && one.event().equals(event.optionName()));
  }

  /** The samples of events that were new to their cluster, and so ran cold code. */
  EventSamples firstTimes() {
    return where(one -> one.earlier() == 0);
  }

  private EventSamples where(Predicate<EventSample> wanted) {
    return new EventSamples(all.stream().filter(wanted).toList());
  }

  List<EventSample> valid() {
    return where(EventSample::isValid).all();
  }

  /** The events that any system went through, in their order. */
  List<EventKind> events() {
    return Stream.of(EventKind.values())
        .filter(event -> all.stream().anyMatch(one -> one.event().equals(event.optionName())))
        .toList();
  }

  Statistic median(Function<EventSample, Double> statistic) {
    return Statistic.median(valid().stream().map(statistic).toList());
  }

  long failed() {
    return all.stream().mapToLong(EventSample::failed).sum();
  }

  /** Why there are no latencies; empty if any sample is valid. */
  List<String> invalid() {
    return valid().isEmpty()
        ? all.stream().flatMap(one -> one.invalid().stream()).toList()
        : List.of();
  }

  /** The {@link #median}, or why there is none. */
  Cell cell(Function<EventSample, Double> statistic) {
    return Cell.of(median(statistic).value(), invalid());
  }
}
