package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.eventful.Event;
import io.silkkv.ops.bench.eventful.FaultRows;
import io.silkkv.ops.bench.eventful.Sample;
import io.silkkv.ops.bench.eventful.Samples;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the pages show of an eventful run. */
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
      case STALLED_DISK -> "the leader's disk stalls";
      case SLOW_DISK -> "the leader's disk is slow";
      case SLOW_DISK_FOLLOWER -> "a follower's disk is slow";
      case SLOW_CPU -> "the leader lacks CPU";
      case SLOW_CPU_FOLLOWER -> "a follower lacks CPU";
      case CUT_CLIENT -> "the client cannot reach the leader";
      case CUT_LINK -> "a follower cannot reach the leader";
      case SPLIT, MERGE, HANDOVER, DRAIN, BACKUP, INGEST -> event.optionName();
    };
  }

  private List<Event> events() {
    return new Samples(samples).events();
  }

  Sheet table() {
    Sheet sheet =
        new Sheet(
            "Event",
            "SilkKV: first time, ms",
            "Median (range)",
            "Slowest call",
            "Failed",
            "etcd: first time, ms",
            "Median (range)",
            "Slowest call",
            "Failed");
    for (Event event : events()) {
      List<Object> cells = new ArrayList<>(List.of(title(event)));
      for (String system : List.of(OURS, THEIRS)) {
        Samples own = new Samples(samples).of(system, event);
        cells.add(
            Cell.of(
                own.firstTimes().median(Sample::worstP99Millis).value(),
                own.firstTimes().invalid()));
        cells.add(Cell.range(own.median(Sample::worstP99Millis), own.invalid()));
        cells.add(Cell.of(own.median(Sample::slowestMillis).max(), own.invalid()));
        cells.add(own.all().isEmpty() ? Cell.NONE : Cell.count((double) own.failed()));
      }
      sheet.row(cells.toArray());
    }
    return sheet.note(
        "Figures are worst windows, but for the slowest call of all samples. One without a range is a single sample.");
  }

  Sheet faultTable() {
    Sheet sheet =
        new Sheet(
            "Fault",
            "System",
            "p99 before, ms",
            "Slowest call",
            "p99 at 3–5 s",
            "p99 from 5 s",
            "Worst second from 5 s",
            "Failed");
    for (Event event : events()) {
      for (String system : List.of(OURS, THEIRS)) {
        Samples own = new Samples(samples).of(system, event);
        List<Object> cells = new ArrayList<>(List.of(title(event), Sheet.name(system)));
        FaultRows.millis(own).forEach(millis -> cells.add(Cell.of(millis, own.invalid())));
        cells.add(own.all().isEmpty() ? Cell.NONE : Cell.count((double) own.failed()));
        sheet.row(cells.toArray());
      }
    }
    return sheet;
  }

  /** The highest of all valid samples. */
  Cell worstWindow(String system, Event event) {
    Samples own = new Samples(samples).of(system, event);
    return Cell.of(own.median(Sample::worstP99Millis).max(), own.invalid());
  }

  DotPlot plot() {
    Map<String, List<Cell>> lines = new LinkedHashMap<>();
    for (Event event : events()) {
      lines.put(title(event), List.of(worstWindow(OURS, event), worstWindow(THEIRS, event)));
    }
    return new DotPlot(
        "The worst window: the highest p99 of any ten seconds", List.of(OURS, THEIRS), lines);
  }
}
