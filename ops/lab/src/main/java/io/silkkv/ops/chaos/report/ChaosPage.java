package io.silkkv.ops.chaos.report;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.load.Pulse;
import io.silkkv.ops.chaos.nemesis.Strike;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.chaos.run.Sample;
import io.silkkv.ops.page.HoverFigure;
import io.silkkv.ops.page.HoverFigure.Hover;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.PageFrame;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Scale;
import io.silkkv.ops.page.Seconds;
import io.silkkv.ops.page.Unit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;

/**
 * A run as one page that needs nothing else: verdicts, when which fault struck, operations and
 * latency of each second, what the processes used, and every finding with its context.
 */
public final class ChaosPage {
  private static final int TOP = 30;
  private static final int LANE = 20;

  private final ChaosResult result;
  private final Seconds seconds;

  private ChaosPage(ChaosResult result) {
    this.result = result;
    this.seconds = Seconds.of(result.seconds().size());
  }

  /**
   * Writes the page, replacing the file.
   *
   * @param command how the run was started
   */
  public static void write(Path file, ChaosResult result, String command) throws IOException {
    Files.writeString(file, new ChaosPage(result).page(command), StandardCharsets.UTF_8);
  }

  private String page(String command) {
    Markup page = PageFrame.begin("SilkKV chaos, seed " + result.plan().seed());
    List<Finding> findings = result.findings();
    page.open("header");
    page.element("p", "SilkKV chaos", "class", "eyebrow");
    page.element(
        "h1",
        findings.isEmpty() ? "Every promise held" : findings.size() + " promises did not hold");
    page.element(
        "p",
        String.format(
            Locale.ROOT,
            "%s. %,d calls, %,d checked; seed %d. %s",
            result.cluster(),
            result.done(),
            result.checked(),
            result.plan().seed(),
            result.completed()),
        "class",
        "lede");
    page.close("header").open("section");
    page.element("h3", "Verdict by nemesis").raw(verdicts());
    if (seconds.total() > 0) {
      page.raw(timeline()).raw(rate()).raw(latency());
      page.raw(resource("Resident memory", Sample::rssBytes, bytes()));
      page.raw(resource("Heap in use", Sample::heapBytes, bytes()));
      page.raw(resource("Direct memory", Sample::directBytes, bytes()));
      page.raw(resource("Threads", Sample::threads, count()));
      page.raw(resource("Open files and sockets, without tables", Sample::files, count()));
      page.raw(resource("Data on disk", Sample::diskBytes, bytes()));
    }
    page.close("section").open("section");
    page.element("h2", "Findings");
    if (findings.isEmpty()) {
      page.element("p", "None.");
    }
    for (Finding finding : findings) {
      page.element("p", finding.check() + ": " + finding.text(), "class", "alarm");
      if (!finding.details().isEmpty()) {
        page.element("pre", String.join("\n", finding.details()));
      }
    }
    page.element("h2", "Strikes").element("pre", strikes());
    page.element("h2", "Command").element("pre", command).close("section");
    return PageFrame.end(page);
  }

  private static DoubleFunction<String> bytes() {
    return Unit.BYTES::text;
  }

  private static DoubleFunction<String> count() {
    return Unit.COUNT::text;
  }

  private String verdicts() {
    Markup table = new Markup().open("div", "class", "scroll").open("table").open("thead");
    table.open("tr");
    for (String title :
        List.of(
            "nemesis", "strikes", "checked", "undecided", "findings", "longest gap", "verdict")) {
      table.element("th", title, "class", title.equals("nemesis") ? "left" : "");
    }
    table.close("tr").close("thead").open("tbody");
    for (ChaosResult.Row row : result.rows()) {
      table.open("tr").element("th", row.nemesis(), "class", "left");
      for (String cell :
          List.of(
              Unit.COUNT.text(row.strikes()),
              Unit.COUNT.text((double) row.checked()),
              Unit.COUNT.text(row.undecided()),
              Unit.COUNT.text(row.findings()),
              Unit.SECONDS.text(row.longestGap()),
              row.verdict())) {
        table.element("td", cell);
      }
      table.close("tr");
    }
    return table.close("tbody").close("table").close("div").toString();
  }

  private double second(long nanos) {
    return (nanos - result.origin()) / 1e9;
  }

  /** The pixel of a time. */
  private double x(double second) {
    double share = Math.max(0, Math.min(1, second / seconds.total()));
    return Plot.LEFT + (Plot.RIGHT - Plot.LEFT) * share;
  }

  /** One lane per nemesis, a bar per strike; below, the times without a success. */
  private String timeline() {
    List<String> lanes =
        new ArrayList<>(result.plan().kinds().stream().map(k -> k.name()).toList());
    int bottom = TOP + LANE * (lanes.size() + 1);
    Markup svg = Plot.begin(Plot.height(bottom), "Faults over time");
    for (Strike strike : result.strikes()) {
      int lane = lanes.indexOf(strike.nemesis());
      double from = x(second(strike.from()));
      svg.open("g", "class", "c" + lane % 8)
          .open("g")
          .element("title", strike.nemesis() + ": " + strike.text())
          .rect(
              "chip", from, TOP + LANE * lane + 3.0, Math.max(2, x(second(strike.to())) - from), 13)
          .close("g")
          .close("g");
    }
    for (int lane = 0; lane < lanes.size(); lane++) {
      svg.label("name", Plot.RIGHT + 14, TOP + LANE * lane + 14, lanes.get(lane));
    }
    for (Pulse.Gap gap : result.gaps()) {
      double from = x(gap.from() / 1e9);
      double top = TOP + LANE * lanes.size() + 3;
      svg.rect("heat4", from, top, Math.max(1, x(gap.to() / 1e9) - from), 13);
    }
    svg.label("name", Plot.RIGHT + 14, TOP + LANE * lanes.size() + 14, "no success");
    new Plot(svg, seconds, TOP, bottom).time();
    return figure(
        "Faults",
        "Each bar is one strike, from its first harm until all was taken back. Last lane: no call"
            + " succeeded for a quarter of a second and more.",
        svg.close("svg"),
        "op/s",
        List.of());
  }

  private String rate() {
    List<Line> lines =
        List.of(
            line("succeeded", 0, seconds.mean(perSecond(s -> (double) s.done()))),
            line("unknown", 1, seconds.mean(perSecond(s -> (double) s.unknown()))),
            line("failed", 5, seconds.mean(perSecond(s -> (double) s.failed()))));
    return chart(
        "Calls per second",
        "Unknown: the deadline passed, and the write may have been applied. Failed: the cluster said"
            + " no, or a read had no answer.",
        "op/s",
        lines,
        count());
  }

  private String latency() {
    List<Line> lines =
        List.of(
            line("p50", 0, seconds.mean(perSecond(Pulse.Second::p50))),
            line("p99", 1, seconds.worst(perSecond(Pulse.Second::p99))));
    return chart("Latency of successes", "Of each second.", "us", lines, Unit.MICROS::text);
  }

  private List<Double> perSecond(ToDoubleFunction<Pulse.Second> value) {
    return result.seconds().stream().map(value::applyAsDouble).toList();
  }

  private static Line line(String name, int color, List<Double> values) {
    return new Line(name, color, values, values, values, Collections.nCopies(values.size(), false));
  }

  /** A figure of all nodes over time; empty when nobody knows it. */
  private String resource(
      String title, ToDoubleFunction<Sample> value, DoubleFunction<String> label) {
    List<String> nodes = result.samples().stream().map(Sample::node).distinct().sorted().toList();
    List<Line> lines = new ArrayList<>();
    for (String node : nodes) {
      List<Double> values = new ArrayList<>(Collections.nCopies(seconds.buckets(), Double.NaN));
      for (Sample sample : result.samples()) {
        int bucket = (int) (sample.second() / seconds.perBucket());
        if (sample.node().equals(node) && bucket < values.size()) {
          values.set(bucket, value.applyAsDouble(sample));
        }
      }
      carryOn(values);
      if (values.stream().anyMatch(v -> !Double.isNaN(v))) {
        lines.add(line(node, nodes.indexOf(node), values));
      }
    }
    return lines.isEmpty() ? "" : chart(title, "Of each node's process.", "", lines, label);
  }

  /** A sample stands until the next one. */
  private static void carryOn(List<Double> values) {
    for (int i = 1; i < values.size(); i++) {
      if (Double.isNaN(values.get(i))) {
        values.set(i, values.get(i - 1));
      }
    }
  }

  private String chart(
      String title,
      String explanation,
      String unit,
      List<Line> lines,
      DoubleFunction<String> label) {
    double largest =
        lines.stream().flatMap(line -> line.value().stream()).reduce(Double.NaN, Seconds::larger);
    int bottom = TOP + 150;
    Markup svg = Plot.begin(Plot.height(bottom), title);
    Plot plot = new Plot(svg, seconds, TOP, bottom);
    Scale scale = Scale.Linear.reaching(Double.isNaN(largest) ? 1 : largest, 4, bottom, TOP);
    plot.axes(scale, label, title.toLowerCase(Locale.ROOT));
    plot.lines(lines, scale);
    return figure(title, explanation, svg.close("svg"), unit, unit.isEmpty() ? List.of() : lines);
  }

  private String figure(
      String title, String explanation, Markup svg, String unit, List<Line> lines) {
    List<Hover> hovers = lines.stream().map(Hover::of).toList();
    return new HoverFigure(title, explanation, svg.toString(), unit, hovers).markup(seconds);
  }

  private String strikes() {
    StringBuilder lines = new StringBuilder();
    for (Strike strike : result.strikes()) {
      lines.append(
          String.format(
              Locale.ROOT,
              "%8.1f - %8.1f s  %s: %s%n",
              second(strike.from()),
              second(strike.to()),
              strike.nemesis(),
              strike.text()));
    }
    return lines.toString();
  }
}
