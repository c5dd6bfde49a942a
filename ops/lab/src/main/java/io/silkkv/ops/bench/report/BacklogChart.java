package io.silkkv.ops.bench.report;

import io.silkkv.ops.page.HoverFigure;
import io.silkkv.ops.page.HoverFigure.Hover;
import io.silkkv.ops.page.Line;
import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.Plot;
import io.silkkv.ops.page.Scale;
import io.silkkv.ops.page.Seconds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What the largest replica had left to do, through all rounds: growth shows from peak to peak. */
final class BacklogChart {
  private static final int TOP = 30;
  private static final int BOTTOM = TOP + 190;
  private static final double MIB = 1 << 20;

  private BacklogChart() {}

  /** A figure element for debt and one for level 0; nothing when no system tells. */
  static String of(WorkloadView view) {
    return figure(view, "Debt", Backlog::debt) + figure(view, "Level 0", Backlog::levelZero);
  }

  private static String figure(
      WorkloadView view, String title, Function<Backlog, Map<String, List<Double>>> nodes) {
    Map<String, List<Double>> systems = new LinkedHashMap<>();
    for (String system : view.systems()) {
      for (Series round : view.rounds(system)) {
        Backlog backlog = round.backlog();
        for (int second = 1; second <= backlog.seconds(); second++) {
          systems
              .computeIfAbsent(system, unused -> new ArrayList<>())
              .add(Backlog.largest(nodes.apply(backlog), second) / MIB);
        }
      }
    }
    if (systems.isEmpty()) {
      return "";
    }
    Seconds seconds = Seconds.of(systems.values().stream().mapToInt(List::size).max().orElse(0));
    List<Boolean> unmarked = Collections.nCopies(seconds.buckets(), false);
    List<Line> lines = new ArrayList<>();
    systems.forEach(
        (system, values) ->
            lines.add(
                Line.over(system, view.color(system), List.of(seconds.worst(values)), unmarked)));
    double largest =
        lines.stream().flatMap(line -> line.max().stream()).reduce(1.0, Seconds::larger);
    Markup svg = Plot.begin(Plot.height(BOTTOM), title + " over time");
    Plot plot = new Plot(svg, seconds, TOP, BOTTOM);
    Scale scale = Scale.Linear.reaching(largest, 4, BOTTOM, TOP);
    plot.axes(scale, HtmlTables::tick, "MiB");
    plot.lines(lines, scale);
    svg.close("svg");
    return new HoverFigure(
            title + " of the largest replica",
            "All rounds, one after the other.",
            svg.toString(),
            "MiB",
            lines.stream().map(Hover::of).toList())
        .markup(seconds);
  }
}
