package io.silkkv.ops.chaos.report;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.load.Pulse;
import io.silkkv.ops.chaos.nemesis.Strike;
import io.silkkv.ops.chaos.run.ChaosResult;
import io.silkkv.ops.chaos.run.Sample;
import io.silkkv.ops.page.Chart;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.PageFrame;
import io.silkkv.ops.page.Palette;
import io.silkkv.ops.page.Seconds;
import io.silkkv.ops.page.Timeline;
import io.silkkv.ops.page.Unit;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * A run as one page that needs nothing else: verdicts, when which fault struck, operations and
 * latency of each second, what the processes used, and every finding with its context.
 */
public final class ChaosPage {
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
    page.element("h1", headline());
    page.element(
        "p",
        String.format(
            Locale.ROOT,
            "%s. %,d calls, %,d checked; %s; seed %d. %s",
            result.cluster(),
            result.done(),
            result.checked(),
            result.coverage(),
            result.plan().seed(),
            result.completed()),
        "class",
        "lede");
    page.close("header").open("section");
    page.element("h3", "Verdict by nemesis").raw(ChaosText.verdicts(result).html());
    if (seconds.total() > 0) {
      page.raw(timeline()).raw(rate()).raw(latency());
      page.raw(resource("Resident memory", Sample::rssBytes, Unit.BYTES));
      page.raw(resource("Heap in use", Sample::heapBytes, Unit.BYTES));
      page.raw(resource("Direct memory", Sample::directBytes, Unit.BYTES));
      page.raw(resource("Threads", Sample::threads, Unit.COUNT));
      page.raw(resource("Open files and sockets, without tables", Sample::files, Unit.COUNT));
      page.raw(resource("Data on disk", Sample::diskBytes, Unit.BYTES));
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

  private String headline() {
    if (!result.findings().isEmpty()) {
      return Plural.of(result.findings().size(), "promise") + " did not hold";
    }
    return result.isComplete() ? "Every promise held" : "No finding, but " + result.coverage();
  }

  private double second(long nanos) {
    return (nanos - result.origin()) / 1e9;
  }

  /** One lane per nemesis, a bar per strike; below, the times without a success. */
  private String timeline() {
    List<Timeline.Lane> lanes = new ArrayList<>();
    for (String nemesis : result.plan().kinds().stream().map(kind -> kind.name()).toList()) {
      String css = Palette.color(lanes.size());
      List<Timeline.Bar> bars =
          result.strikes().stream()
              .filter(strike -> strike.nemesis().equals(nemesis))
              .map(
                  strike ->
                      new Timeline.Bar(
                          second(strike.from()), second(strike.to()), css, strike.text()))
              .toList();
      lanes.add(new Timeline.Lane(nemesis, "", bars));
    }
    List<Timeline.Bar> gaps =
        result.gaps().stream()
            .map(gap -> new Timeline.Bar(gap.from() / 1e9, gap.to() / 1e9, "heat4", ""))
            .toList();
    lanes.add(new Timeline.Lane("no success", "for a quarter of a second and more", gaps));
    return new Timeline(seconds.total(), lanes)
        .figure("Faults", "Each bar is one strike, from its first harm until all was taken back.");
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
        Unit.PER_SECOND,
        lines);
  }

  private String latency() {
    List<Line> lines =
        List.of(
            line("p50", 0, seconds.mean(perSecond(Pulse.Second::p50))),
            line("p99", 1, seconds.worst(perSecond(Pulse.Second::p99))));
    return chart("Latency of successes", "Of each second.", Unit.MICROS, lines);
  }

  private List<Double> perSecond(ToDoubleFunction<Pulse.Second> value) {
    return result.seconds().stream().map(value::applyAsDouble).toList();
  }

  private static Line line(String name, int color, List<Double> values) {
    return Line.of(name, Palette.color(color), Line.Style.SOLID, values);
  }

  /** A figure of all nodes over time; empty when nobody knows it. */
  private String resource(String title, ToDoubleFunction<Sample> value, Unit unit) {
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
    return chart(title, "Of each node's process.", unit, lines);
  }

  /** A sample stands until the next one. */
  private static void carryOn(List<Double> values) {
    for (int i = 1; i < values.size(); i++) {
      if (Double.isNaN(values.get(i))) {
        values.set(i, values.get(i - 1));
      }
    }
  }

  private String chart(String title, String explanation, Unit unit, List<Line> lines) {
    return new Chart(unit, seconds, lines, List.of()).figure(title, explanation);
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
