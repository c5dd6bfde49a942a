package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.base.Table;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.report.HtmlTables;
import io.silkkv.ops.bench.report.MachineFacts;
import io.silkkv.ops.bench.report.SystemFacts;
import io.silkkv.ops.page.Chart;
import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.PageFrame;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Seconds;
import io.silkkv.ops.page.Timeline;
import io.silkkv.ops.page.Unit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The samples of a run, which {@code --json} writes as they are, and their medians for people. */
record EventfulResult(
    String command, MachineFacts machine, Set<SystemFacts> systems, List<Sample> samples) {
  private static final List<String> TITLES =
      List.of(
          "EVENT",
          "SYSTEM",
          "SECONDS",
          "FIRST TIME",
          "WORST P99",
          "RANGE",
          "TIMES CALM",
          "SLOWEST",
          "STAGE",
          "FAILED",
          "INVALID");

  /** Whether SilkKV answered every call, and rightly. */
  boolean isFlawless() {
    return samples.stream()
        .noneMatch(sample -> SilkVariants.isSilkKv(sample.system()) && sample.failed() > 0);
  }

  String text() {
    return Stream.of(table(TITLES, rows(false)), table(FaultRows.TITLES, rows(true)))
            .filter(table -> !table.isEmpty())
            .collect(Collectors.joining("\n"))
        + versions();
  }

  private static String table(List<String> titles, List<List<String>> rows) {
    Table table = new Table(titles.toArray(String[]::new));
    rows.forEach(row -> table.row(row.toArray()));
    return rows.isEmpty() ? "" : table.toString();
  }

  private String versions() {
    return systems.stream()
        .map(facts -> facts.options().get("version"))
        .filter(Objects::nonNull)
        .distinct()
        .map(version -> version + "\n")
        .collect(Collectors.joining());
  }

  private List<Event> events() {
    return new Samples(samples).events();
  }

  private List<String> names() {
    return samples.stream().map(Sample::system).distinct().toList();
  }

  private Samples of(String system, Event event) {
    return new Samples(samples).of(system, event);
  }

  private List<List<String>> rows(boolean faults) {
    return events().stream()
        .filter(event -> event.isFault() == faults)
        .flatMap(
            event ->
                names().stream()
                    .filter(system -> !of(system, event).all().isEmpty())
                    .map(system -> row(system, event)))
        .toList();
  }

  private List<String> row(String system, Event event) {
    Samples own = of(system, event);
    if (event.isFault()) {
      return FaultRows.row(system, event, own);
    }
    String stage =
        own.valid().stream()
            .sorted(Comparator.comparingDouble(Sample::slowestMillis))
            .skip(own.valid().size() / 2)
            .map(Sample::stage)
            .findFirst()
            .orElse("");
    Figure p99 = own.median(Sample::worstP99Millis);
    Figure calm = of(system, Event.CALM).median(Sample::worstP99Millis);
    return List.of(
        event.optionName(),
        system,
        p99.isKnown() ? Unit.digits(own.median(Sample::seconds).value()) : "-",
        Unit.MILLIS.text(own.firstTimes().median(Sample::worstP99Millis).value()),
        Unit.MILLIS.text(p99.value()),
        p99.isKnown() ? Unit.MILLIS.text(p99.min()) + "-" + Unit.MILLIS.text(p99.max()) : "-",
        Unit.RATIO.text(p99.value() / calm.value()),
        Unit.MILLIS.text(own.median(Sample::slowestMillis).value()),
        stage.isEmpty() ? "-" : stage,
        Long.toString(own.failed()),
        Integer.toString(own.all().size() - own.valid().size()));
  }

  String page() {
    Markup page = PageFrame.begin("SilkKV benchmark: an eventful run");
    page.open("header")
        .element("p", "SilkKV benchmark", "class", "eyebrow")
        .element("h1", "An eventful run")
        .close("header")
        .open("section");
    List<Timeline.Lane> lanes = new ArrayList<>();
    int end = 0;
    for (Event event : events()) {
      int from = end;
      end += length(event);
      lanes.add(
          new Timeline.Lane(
              event.optionName(),
              "",
              List.of(new Timeline.Bar(from, end, "io-other", event.optionName()))));
    }
    Seconds seconds = Seconds.of(end);
    List<Line> lines = names().stream().map(system -> line(system, seconds)).toList();
    page.raw(
        new Chart(Unit.MICROS, seconds, lines, List.of())
            .figure(
                "p99 of each second",
                "Of puts or gets, whichever is higher: the median round, and the range. Each event has the time of its longest round."));
    page.raw(
        new Timeline(end, lanes)
            .figure("Events", "Each begins one second into its bar, and a fault three."));
    page.element("h3", "Medians of the valid samples; failed calls of all");
    if (!rows(false).isEmpty()) {
      page.table(2, TITLES, rows(false));
    }
    if (!rows(true).isEmpty()) {
      page.table(2, FaultRows.TITLES, rows(true));
    }
    page.element("h2", "Command")
        .element("pre", command + "\n" + versions())
        .element("h2", "Machine")
        .raw(HtmlTables.machine(machine));
    return PageFrame.end(page.close("section"));
  }

  private int length(Event event) {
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
    for (Event event : events()) {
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
