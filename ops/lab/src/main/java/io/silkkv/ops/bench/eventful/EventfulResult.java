package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.RunFacts;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Chart;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Seconds;
import io.silkkv.ops.page.Sheet;
import io.silkkv.ops.page.Timeline;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** The samples of a run, which {@code --json} writes as they are, and their medians for people. */
public record EventfulResult(
    String command, MachineFacts machine, List<SystemFacts> systems, List<Sample> samples) {
  /** By so many seconds into a fault, the clients' first attempts have timed out. */
  private static final int EARLY = 3;

  private static final int SETTLED = 5;

  /** Whether SilkKV answered every call, and rightly. */
  boolean isFlawless() {
    return samples.stream()
        .noneMatch(sample -> SilkVariants.isSilkKv(sample.system()) && sample.failed() > 0);
  }

  Document document() {
    Sheet sheet =
        new Sheet(
            2,
            "Event",
            "System",
            "Took",
            "First time, ms",
            "Worst p99 (range)",
            "Times calm",
            "Slowest call",
            "Stage",
            "Failed",
            "Invalid");
    forEach(
        false,
        (event, system) -> {
          Samples own = of(system, event);
          Figure p99 = own.median(Sample::worstP99Millis);
          sheet.row(
              event.optionName(),
              system,
              Unit.SECONDS.text(own.median(Sample::seconds).value()),
              own.firstTimes().cell(Sample::worstP99Millis),
              Cell.range(p99, own.invalid()),
              Cell.number(
                  p99.value() / of(system, EventKind.CALM).median(Sample::worstP99Millis).value()),
              own.cell(Sample::slowestMillis),
              own.stage(),
              own.failed(),
              own.all().size() - own.valid().size());
        });
    Document document = new Document().onPage(this::charts).table(sheet).append(faults());
    systems.stream()
        .map(facts -> facts.options().getOrDefault("version", ""))
        .distinct()
        .forEach(document::paragraph);
    return document.framed(() -> "", () -> RunFacts.origin(command, machine, systems));
  }

  /** The manual's table of events, with the systems side by side, and its plot. */
  public Document sideBySide() {
    List<String> titles = new ArrayList<>(List.of("Event"));
    names()
        .forEach(
            system ->
                titles.addAll(
                    List.of(
                        SystemFacts.title(system) + ": first time, ms",
                        "Median (range)",
                        "Slowest call",
                        "Failed")));
    Sheet sheet = new Sheet(1, titles.stream());
    for (EventKind event : events()) {
      List<Cell> cells = new ArrayList<>();
      for (String system : names()) {
        Samples own = of(system, event);
        cells.add(own.firstTimes().cell(Sample::worstP99Millis));
        cells.add(Cell.range(own.median(Sample::worstP99Millis), own.invalid()));
        cells.add(Cell.of(own.median(Sample::slowestMillis).max(), own.invalid()));
        cells.add(own.all().isEmpty() ? Cell.NONE : Cell.count((double) own.failed()));
      }
      sheet.row(event.title(), cells);
    }
    return new Document()
        .table(sheet)
        .paragraph(
            "Figures are worst windows, but for the slowest call of all samples. One without a range is a single sample.")
        .plot(
            Plot.latencies(
                "worst-windows.svg",
                "The worst window: the highest p99 of any ten seconds",
                names().stream().map(SystemFacts::title).toList(),
                events().stream().map(EventKind::title).toList(),
                (system, event) -> worstWindow(names().get(system), events().get(event))));
  }

  /** The highest of all valid samples. */
  private Cell worstWindow(String system, EventKind event) {
    Samples own = of(system, event);
    return Cell.of(own.median(Sample::worstP99Millis).max(), own.invalid());
  }

  /** How soon and how far latency recovers while a fault lasts, from each second's p99. */
  public Document faults() {
    Sheet sheet =
        new Sheet(
            2,
            "Fault",
            "System",
            "p99 before, ms",
            "Slowest call",
            "p99 at 3–5 s",
            "p99 from 5 s",
            "Worst second from 5 s",
            "Failed");
    forEach(
        true,
        (event, system) -> {
          Samples own = of(system, event);
          sheet.row(
              event.title(),
              SystemFacts.title(system),
              own.cell(one -> one.p99Millis(-LiveCluster.FAULT_LEAD_SECONDS, 0).value()),
              own.cell(Sample::slowestMillis),
              own.cell(one -> one.p99Millis(EARLY, SETTLED).max()),
              own.cell(one -> one.p99Millis(SETTLED, (int) one.seconds()).value()),
              own.cell(one -> one.p99Millis(SETTLED, (int) one.seconds()).max()),
              Cell.count((double) own.failed()));
        });
    return new Document().table(sheet);
  }

  /** Each fault, or each other event, with each system that met it. */
  private void forEach(boolean faults, BiConsumer<EventKind, String> row) {
    for (EventKind event : events()) {
      names().stream()
          .filter(system -> event.isFault() == faults && !of(system, event).all().isEmpty())
          .forEach(system -> row.accept(event, system));
    }
  }

  private List<EventKind> events() {
    return new Samples(samples).events();
  }

  private List<String> names() {
    return samples.stream().map(Sample::system).distinct().toList();
  }

  private Samples of(String system, EventKind event) {
    return new Samples(samples).of(system, event);
  }

  private String charts() {
    List<Timeline.Lane> lanes = new ArrayList<>();
    int end = 0;
    for (EventKind event : events()) {
      int from = end;
      end += length(event);
      lanes.add(
          new Timeline.Lane(
              event.optionName(),
              "",
              List.of(new Timeline.Bar(from, end, "io-other", event.optionName()))));
    }
    Seconds seconds = Seconds.of(end);
    return new Chart(
                Unit.MICROS,
                seconds,
                names().stream().map(system -> line(system, seconds)).toList(),
                List.of())
            .figure(
                "p99 of each second",
                "Of puts or gets, whichever is higher: the median round, and the range. Each event has the time of its longest round.")
        + new Timeline(end, lanes)
            .figure("Events", "Each begins one second into its bar, and a fault three.");
  }

  private int length(EventKind event) {
    return samples.stream()
        .filter(sample -> sample.event().equals(event.optionName()))
        .mapToInt(sample -> sample.p99Micros().size())
        .max()
        .orElse(0);
  }

  private Line line(String system, Seconds seconds) {
    List<List<Double>> rounds =
        samples.stream()
            .map(Sample::round)
            .distinct()
            .map(round -> seconds.worst(series(system, round)))
            .toList();
    return Line.over(system, Palette.color(names().indexOf(system)), rounds, Set.of());
  }

  private List<Double> series(String system, int round) {
    List<Double> series = new ArrayList<>();
    for (EventKind event : events()) {
      int end = series.size() + length(event);
      of(system, event).valid().stream()
          .filter(sample -> sample.round() == round)
          .limit(1)
          .forEach(sample -> series.addAll(sample.p99Micros()));
      series.addAll(Collections.nCopies(end - series.size(), Double.NaN));
    }
    return series;
  }
}
