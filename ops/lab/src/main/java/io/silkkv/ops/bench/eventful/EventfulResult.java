package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.bench.system.SilkVariants;
import io.silkkv.ops.page.Cell;
import io.silkkv.ops.page.Document;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Sheet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** The samples of a run, which {@code --json} writes as they are, and their medians for people. */
public record EventfulResult(
    String command, MachineFacts machine, List<SystemFacts> systems, List<EventSample> samples) {
  /** By so many seconds into a fault, the clients' first attempts have timed out. */
  private static final int EARLY = 3;

  private static final int SETTLED = 5;

  /** Whether SilkKV answered every call, and rightly. */
  boolean isFlawless() {
    return samples.stream()
        .noneMatch(sample -> SilkVariants.isSilkKv(sample.system()) && sample.failed() > 0);
  }

  Document document() {
    List<EventKind> planned = events().stream().filter(event -> !event.isFault()).toList();
    return (planned.isEmpty() ? new Document() : sideBySide(planned)).append(faults());
  }

  /** The manual's table of events, with the systems side by side, and its plot. */
  private Document sideBySide(List<EventKind> events) {
    List<String> titles = new ArrayList<>(List.of("Event"));
    names()
        .forEach(system ->
            titles.addAll(
                List.of(
                    SystemFacts.title(system) + ": first time, ms",
                    "Median (range)",
                    "Slowest call",
                    "Failed")));
    Sheet sheet = new Sheet(1, titles.stream());
    for (EventKind event : events) {
      List<Cell> cells = new ArrayList<>();
      for (String system : names()) {
        EventSamples own = of(system, event);
        cells.add(own.firstTimes().cell(EventSample::worstP99Millis));
        cells.add(Cell.range(own.median(EventSample::worstP99Millis), own.invalid()));
        cells.add(Cell.of(own.median(EventSample::slowestMillis).max(), own.invalid()));
        cells.add(own.all().isEmpty() ? Cell.NONE : Cell.count((double) own.failed()));
      }
      sheet.row(event.title(), cells);
    }
    return new Document()
        .table(sheet)
        .paragraph(
            "Figures are the highest p99 of any ten seconds, except for the slowest call. One without a range is a single sample.")
        .plot(
            Plot.latencies(
                "worst-windows.svg",
                "The worst window: the highest p99 of any ten seconds",
                names().stream().map(SystemFacts::title).toList(),
                events.stream().map(EventKind::title).toList(),
                (system, event) -> worstWindow(names().get(system), events.get(event))));
  }

  /** The highest of all valid samples. */
  private Cell worstWindow(String system, EventKind event) {
    EventSamples own = of(system, event);
    return Cell.of(own.median(EventSample::worstP99Millis).max(), own.invalid());
  }

  /** How soon and how far latency recovers while a fault lasts, from each second's p99. */
  private Document faults() {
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
    forEachFault((event, system) -> {
      EventSamples own = of(system, event);
      sheet.row(
          event.title(),
          SystemFacts.title(system),
          own.cell(one -> one.p99Millis(-EventCluster.FAULT_LEAD_SECONDS, 0).value()),
          own.cell(EventSample::slowestMillis),
          own.cell(one -> one.p99Millis(EARLY, SETTLED).max()),
          own.cell(one -> one.p99Millis(SETTLED, (int) one.seconds()).value()),
          own.cell(one -> one.p99Millis(SETTLED, (int) one.seconds()).max()),
          Cell.count((double) own.failed()));
    });
    return new Document().table(sheet);
  }

  /** Each fault with each system that went through it. */
  private void forEachFault(BiConsumer<EventKind, String> row) {
    for (EventKind event : events()) {
      names().stream()
          .filter(system -> event.isFault() && !of(system, event).all().isEmpty())
          .forEach(system -> row.accept(event, system));
    }
  }

  private List<EventKind> events() {
    return new EventSamples(samples).events();
  }

  private List<String> names() {
    return samples.stream().map(EventSample::system).distinct().toList();
  }

  private EventSamples of(String system, EventKind event) {
    return new EventSamples(samples).of(system, event);
  }
}
