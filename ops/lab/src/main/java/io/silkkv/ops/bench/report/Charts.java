package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.Chart;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Line.Style;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Seconds;
import io.silkkv.ops.page.Timeline;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The charts of one workload, each a figure element with a title that says what is shown. */
final class Charts {
  /** Upper ends of the ribbon's shades, in microseconds; the last shade has no end. */
  private static final List<Double> SHADES = List.of(1e3, 1e4, 1e5, 1e6);

  private final WorkloadView view;
  private final Seconds seconds;
  private final List<Double> offered;

  Charts(WorkloadView view) {
    this.view = view;
    this.seconds = view.seconds();
    this.offered = view.offered();
  }

  private String each() {
    return seconds.perBucket() == 1
        ? "each second"
        : "the worst second of every " + seconds.perBucket();
  }

  private String rounds() {
    return view.rounds() == 1
        ? ""
        : " Lines are the median of " + view.rounds() + " rounds, bands their range.";
  }

  /** A lane per system, each second as dark as it was slow. */
  String ribbon() {
    return new Timeline(seconds.total(), view.systems().stream().map(this::lane).toList())
        .figure(
            "Who stalls when",
            "p99 of the slowest operation, "
                + each()
                + (view.rounds() > 1 ? " of the worst round" : "")
                + ". From blue to red: under 1 ms, 10 ms, 100 ms, 1 s, and over.");
  }

  private Timeline.Lane lane(String system) {
    List<Double> worst = view.worst(system);
    List<Timeline.Bar> bars = new ArrayList<>();
    for (int bucket = 0; bucket < worst.size(); bucket++) {
      double micros = worst.get(bucket);
      int from = bucket * seconds.perBucket();
      if (!Double.isNaN(micros)) {
        String css = "heat" + SHADES.stream().filter(end -> micros >= end).count();
        String text = "second " + from + ": " + Unit.MICROS.text(micros);
        bars.add(new Timeline.Bar(from, from + seconds.perBucket(), css, text));
      }
    }
    Row bad = view.worstRow(system, row -> row.figure(Metric.BAD_SECONDS).value());
    return new Timeline.Lane(
        system + (bad.valid() ? "" : " · INVALID"),
        "worst p99 "
            + Unit.MICROS.text(Figure.worst(worst).value())
            + ", bad seconds: "
            + Unit.COUNT.text(bad.figure(Metric.BAD_SECONDS).value()),
        bars);
  }

  /** The p99 of an operation over time. */
  String latency(String op) {
    return new Chart(Unit.MICROS, seconds, view.latencies(op), offered)
        .figure(
            op + ": p99 of " + each(),
            "Latency that 1 in 100 operations due in that second exceeded. Dots: bad seconds."
                + (offered.isEmpty() ? "" : " Grey: offered load, darker is more.")
                + rounds());
  }

  /** Answers over time. */
  String rate() {
    List<Line> lines = new ArrayList<>(view.rates());
    if (!offered.isEmpty()) {
      lines.add(0, Line.of("offered", "offered", Style.STACKED, offered));
    }
    return new Chart(Unit.PER_SECOND, seconds, lines, List.of())
        .figure(
            "Throughput: all operations answered, "
                + (seconds.perBucket() == 1
                    ? "each second"
                    : "mean of every " + seconds.perBucket() + " seconds"),
            (offered.isEmpty()
                    ? "Closed loop: as fast as the system answers."
                    : "Grey: offered load. A line below it is a queue that grows, one above it a queue"
                        + " that is worked off.")
                + rounds());
  }

  /** Bandwidth by class, a chart per system that tells. */
  String bandwidths(double limit) {
    return view.systems().stream()
        .map(system -> bandwidth(system, limit))
        .collect(Collectors.joining());
  }

  private String bandwidth(String system, double limit) {
    List<String> moved =
        view.rounds(system).stream()
            .flatMap(round -> round.io().entrySet().stream())
            .filter(bytes -> bytes.getValue().stream().anyMatch(value -> value > 0))
            .map(Map.Entry::getKey)
            .distinct()
            .sorted(Comparator.comparingInt(Palette::ioOrder).thenComparing(name -> name))
            .toList();
    if (moved.isEmpty()) {
      return "";
    }
    List<Line> lines = new ArrayList<>();
    for (String name : moved) {
      lines.add(
          Palette.BANDWIDTHS.contains(name)
              ? Line.of(name, "rate-" + name, Style.DASHED, bytes(system, name))
              : Line.of(name, Palette.ioClass(name), Style.STACKED, bytes(system, name)));
    }
    if (!Double.isNaN(limit)) {
      lines.add(
          Line.of(
              "limit each way",
              "limit",
              Style.SOLID,
              Collections.nCopies(seconds.buckets(), limit)));
    }
    boolean whole = moved.equals(List.of(Palette.DISK_READ, Palette.DISK_WRITE));
    return new Chart(Unit.BYTES_PER_SECOND, seconds, lines, offered)
        .figure(
            system
                + (whole ? ": bandwidth of its process, stacked" : ": bandwidth by class, stacked"),
            (whole
                    ? "What the operating system counted in each second; the system does not tell for whom."
                    : "What moved in each second, and for whom; clients at the bottom.")
                + (moved.contains("T")
                    ? " Lines: T, the volume; C, used by clients; I, left for internal work; floors, what is kept for flushes and level 0."
                    : "")
                + (view.rounds() > 1 ? " Median round." : ""));
  }

  /** Bytes per second of a class: the median round's. */
  private List<Double> bytes(String system, String name) {
    List<List<Double>> rounds =
        view.rounds(system).stream()
            .map(round -> seconds.mean(round.io().getOrDefault(name, List.of())))
            .toList();
    return Line.over(name, "", rounds, Set.of()).value();
  }

  /**
   * What the largest replica had left to do, through all rounds: growth shows from peak to peak.
   */
  String backlog(String title, Function<Backlog, Map<String, List<Double>>> nodes) {
    Map<String, List<Double>> systems = new LinkedHashMap<>();
    for (String system : view.systems()) {
      for (Series round : view.rounds(system)) {
        for (int second = 1; second <= round.backlog().seconds(); second++) {
          systems
              .computeIfAbsent(system, unused -> new ArrayList<>())
              .add(Backlog.largest(nodes.apply(round.backlog()), second));
        }
      }
    }
    Seconds all = Seconds.of(systems.values().stream().mapToInt(List::size).max().orElse(0));
    List<Line> lines = new ArrayList<>();
    systems.forEach(
        (system, bytes) ->
            lines.add(
                Line.of(system, Palette.color(view.color(system)), Style.SOLID, all.worst(bytes))));
    return new Chart(Unit.BYTES, all, lines, List.of())
        .figure(title + " of the largest replica", "All rounds, one after the other.");
  }
}
