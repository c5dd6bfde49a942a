package io.silkkv.ops.bench.eventful;

import io.silkkv.ops.base.Table;
import io.silkkv.ops.bench.cluster.SilkVariants;
import io.silkkv.ops.bench.report.HtmlTables;
import io.silkkv.ops.bench.report.MachineFacts;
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
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The samples of a run, which {@code --json} writes as they are, and their medians for people. */
record EventfulResult(String command, MachineFacts machine, List<Sample> samples) {
  private static final List<String> TITLES =
      List.of(
          "EVENT",
          "SYSTEM",
          "SECONDS",
          "WORST P99",
          "RANGE",
          "TIMES CALM",
          "SLOWEST",
          "STAGE",
          "FAILED");

  /** Whether SilkKV answered every call, and rightly. */
  boolean isFlawless() {
    return samples.stream()
        .noneMatch(sample -> SilkVariants.isSilkKv(sample.system()) && sample.failed() > 0);
  }

  String text() {
    Table table = new Table(TITLES.toArray(String[]::new));
    rows().forEach(row -> table.row(row.toArray()));
    return table.toString();
  }

  private List<String> events() {
    return Stream.of(Event.values())
        .map(Event::optionName)
        .filter(event -> samples.stream().anyMatch(sample -> sample.event().equals(event)))
        .toList();
  }

  private List<String> systems() {
    return samples.stream().map(Sample::system).distinct().toList();
  }

  private List<Sample> rounds(String system, String event) {
    return samples.stream()
        .filter(sample -> sample.system().equals(system) && sample.event().equals(event))
        .toList();
  }

  private List<List<String>> rows() {
    return events().stream()
        .flatMap(event -> systems().stream().map(system -> rounds(system, event)))
        .filter(rounds -> !rounds.isEmpty())
        .map(this::row)
        .toList();
  }

  private List<String> row(List<Sample> rounds) {
    Sample middle =
        rounds.stream()
            .sorted(Comparator.comparingDouble(Sample::slowestMillis))
            .toList()
            .get(rounds.size() / 2);
    Figure p99 = median(rounds, Sample::worstP99Millis);
    Figure calm = median(rounds(middle.system(), Event.CALM.optionName()), Sample::worstP99Millis);
    return List.of(
        middle.event(),
        middle.system(),
        Unit.digits(median(rounds, Sample::seconds).value()),
        Unit.MILLIS.text(p99.value()),
        Unit.MILLIS.text(p99.min()) + "-" + Unit.MILLIS.text(p99.max()),
        Unit.RATIO.text(p99.value() / calm.value()),
        Unit.MILLIS.text(median(rounds, Sample::slowestMillis).value()),
        middle.stage().isEmpty() ? "-" : middle.stage(),
        Long.toString(rounds.stream().mapToLong(Sample::failed).sum()));
  }

  private static Figure median(List<Sample> rounds, Function<Sample, Double> figure) {
    return Figure.median(rounds.stream().map(figure).toList());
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
    for (String event : events()) {
      int from = end;
      end += length(event);
      lanes.add(
          new Timeline.Lane(event, "", List.of(new Timeline.Bar(from, end, "io-other", event))));
    }
    Seconds seconds = Seconds.of(end);
    List<Line> lines = systems().stream().map(system -> line(system, seconds)).toList();
    page.raw(
        new Chart(Unit.MICROS, seconds, lines, List.of())
            .figure(
                "p99 of each second",
                "Of puts or gets, whichever is higher: the median round, and the range. Each event has the time of its longest round."));
    page.raw(new Timeline(end, lanes).figure("Events", "Each begins one second into its bar."));
    page.element("h3", "Medians; failed calls of all rounds").table(2, TITLES, rows());
    page.element("h2", "Command")
        .element("pre", command)
        .element("h2", "Machine")
        .raw(HtmlTables.machine(machine));
    return PageFrame.end(page.close("section"));
  }

  private int length(String event) {
    return samples.stream()
        .filter(sample -> sample.event().equals(event))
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
    return Line.over(system, Palette.color(systems().indexOf(system)), rounds, Set.of());
  }

  private List<Double> series(String system, int round) {
    List<Double> series = new ArrayList<>();
    for (String event : events()) {
      int end = series.size() + length(event);
      rounds(system, event).stream()
          .filter(sample -> sample.round() == round)
          .forEach(sample -> series.addAll(sample.p99Micros()));
      series.addAll(Collections.nCopies(end - series.size(), Double.NaN));
    }
    return series;
  }
}
