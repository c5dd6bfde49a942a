package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.page.Figure;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Some samples of a run. Latencies come from the valid ones, and failed calls from all. */
public record Samples(List<Sample> all) {
  public Samples of(String system, Event event) {
    return where(one -> one.system().equals(system) && one.event().equals(event.optionName()));
  }

  /** The samples of events that were new to their cluster, and so ran cold code. */
  public Samples firstTimes() {
    return where(one -> one.earlier() == 0);
  }

  private Samples where(Predicate<Sample> wanted) {
    return new Samples(all.stream().filter(wanted).toList());
  }

  public List<Sample> valid() {
    return where(Sample::isValid).all();
  }

  /** The events that any system met, in their order. */
  public List<Event> events() {
    return Stream.of(Event.values())
        .filter(event -> all.stream().anyMatch(one -> one.event().equals(event.optionName())))
        .toList();
  }

  public Figure median(Function<Sample, Double> figure) {
    return Figure.median(valid().stream().map(figure).toList());
  }

  public long failed() {
    return all.stream().mapToLong(Sample::failed).sum();
  }

  /** Why there are no latencies; empty if any sample is valid. */
  public List<String> invalid() {
    return valid().isEmpty()
        ? all.stream().flatMap(one -> one.invalid().stream()).toList()
        : List.of();
  }
}
