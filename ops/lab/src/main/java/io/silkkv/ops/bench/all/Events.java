package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.eventful.Event;
import io.silkkv.ops.bench.eventful.Sample;
import io.silkkv.ops.page.Figure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the pages show of an eventful run: the worst of its rounds. */
record Events(List<Sample> samples) {

  private static final String OURS = "silkkv";
  private static final String THEIRS = "etcd";

  static Events read(Path file) {
    return Results.read(file, Events.class);
  }

  static String title(Event event) {
    return switch (event) {
      case CALM -> "no event";
      case TRANSFER -> "leader transfer";
      case JOIN -> "a node joins";
      case RESTART -> "rolling restart";
      case CHECKPOINT -> "a follower returns by checkpoint";
      case BACKLOG -> "after a bulk load";
      case EXPIRY -> "mass expiry";
      case RANGE_DELETE -> "range delete";
      case NEIGHBOUR -> "a greedy neighbour";
      case BACKGROUND -> "a greedy background client";
      case KILL -> "kill -9 of the leader";
      case SPLIT, MERGE, HANDOVER, DRAIN, BACKUP, INGEST -> event.optionName();
    };
  }

  /** Those that any system met. */
  List<Event> events() {
    return Stream.of(Event.values())
        .filter(event -> samples.stream().anyMatch(one -> one.event().equals(event.optionName())))
        .toList();
  }

  Sheet table() {
    Sheet sheet =
        new Sheet(
            "Event",
            "SilkKV: worst window, ms",
            "Slowest call",
            "Failed",
            "etcd: worst window, ms",
            "Slowest call",
            "Failed");
    for (Event event : events()) {
      List<Object> cells = new ArrayList<>(List.of(title(event)));
      for (String system : List.of(OURS, THEIRS)) {
        double best = figure(system, event, Sample::worstP99Millis).min();
        cells.add(worstWindow(system, event).with(" (" + Cell.number(best) + ")"));
        cells.add(Cell.number(figure(system, event, Sample::slowestMillis).value()));
        cells.add(failed(rounds(system, event)));
      }
      sheet.row(cells.toArray());
    }
    return sheet;
  }

  Cell worstWindow(String system, Event event) {
    return Cell.of(
        figure(system, event, Sample::worstP99Millis).value(),
        rounds(system, event).stream().flatMap(round -> round.invalid().stream()).toList());
  }

  /** Says at which events each system has the lower tail. */
  String comparison() {
    return "etcd has the lower tail at: "
        + wins(THEIRS, OURS)
        + ". SilkKV has it at: "
        + wins(OURS, THEIRS)
        + ".";
  }

  private String wins(String system, String other) {
    StringJoiner titles = new StringJoiner(", ").setEmptyValue("none");
    events().stream()
        .filter(event -> worstWindow(system, event).value() < worstWindow(other, event).value())
        .forEach(event -> titles.add(title(event)));
    return titles.toString();
  }

  DotPlot plot() {
    Map<String, List<Cell>> lines = new LinkedHashMap<>();
    for (Event event : events()) {
      lines.put(title(event), List.of(worstWindow(OURS, event), worstWindow(THEIRS, event)));
    }
    return new DotPlot(
        "The worst window: the highest p99 of any ten seconds", List.of(OURS, THEIRS), lines);
  }

  private static Cell failed(List<Sample> rounds) {
    return rounds.isEmpty()
        ? Cell.NONE
        : Cell.count(rounds.stream().mapToDouble(Sample::failed).sum());
  }

  private Figure figure(String system, Event event, Function<Sample, Double> figure) {
    return Figure.worst(rounds(system, event).stream().map(figure).toList());
  }

  private List<Sample> rounds(String system, Event event) {
    return samples.stream()
        .filter(one -> one.system().equals(system) && one.event().equals(event.optionName()))
        .toList();
  }
}
