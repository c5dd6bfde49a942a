package io.silkkv.ops.page;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Panels with two axes each, as SVG. The drawing has a ground of its own, so that it can be read on
 * a dark page.
 *
 * @param file its name beside the Markdown that shows it
 * @param columns panels side by side
 */
public record Plot(String file, String title, int columns, List<Panel> panels) {
  private static final List<String> COLORS =
      List.of("#0969da", "#bc4c00", "#57606a", "#1a7f37", "#8250df", "#cf222e", "#9a6700");
  private static final String FAINT = "#59636e";

  // Sizes in pixels.
  private static final int WIDTH = 820;
  private static final int MARGIN = 16;
  private static final int LINE = 20;
  private static final int LETTER = 7;
  private static final int PANEL_HEIGHT = 150;

  /**
   * @param traces each gets a color, and its name stands above the panel
   */
  public record Panel(Axis across, Axis up, List<Trace> traces) {}

  /**
   * @param joined whether a line leads from point to point; it has a gap where a value is NaN
   */
  public record Trace(String name, boolean joined, List<Point> points) {}

  /** A place in the units of the axes. */
  public record Point(double x, double y, Mark mark) {}

  /** What is drawn at a point. */
  public enum Mark {
    NONE,
    DOT,
    CROSS
  }

  /** The area between a panel's axes, in pixels. */
  private record Area(Panel panel, int left, int top, int width, int height) {
    double x(double value) {
      return Math.rint(left + width * panel.across().share(value));
    }

    double y(double value) {
      return Math.rint(top + height * (1 - panel.up().share(value)));
    }
  }

  public String svg() {
    Markup body = new Markup();
    int top = 2 * LINE;
    int bottom = top;
    for (int i = 0; i < panels.size(); i++) {
      top = i % columns == 0 ? bottom : top;
      bottom =
          Math.max(bottom, draw(body, panels.get(i), i % columns * WIDTH / columns + MARGIN, top));
    }
    return new Markup()
            .open(
                "svg",
                "xmlns",
                "http://www.w3.org/2000/svg",
                "width",
                WIDTH,
                "height",
                bottom,
                "viewBox",
                "0 0 " + WIDTH + " " + bottom,
                "role",
                "img",
                "font-family",
                "Helvetica, Arial, sans-serif",
                "font-size",
                13)
            .element("title", title)
            .element("rect", "", "width", WIDTH, "height", bottom, "rx", 6, "fill", "#fff")
            .element("text", title, "x", MARGIN, "y", 26, "font-size", 15, "font-weight", "bold")
            .raw("\n" + body)
            .close("svg")
        + "\n";
  }

  /** Returns where the panel ends. */
  private int draw(Markup svg, Panel panel, int left, int top) {
    int right = left + WIDTH / columns - 3 * MARGIN;
    int x = left;
    int y = top + LINE;
    for (int i = 0; i < panel.traces().size(); i++) {
      String name = panel.traces().get(i).name();
      if (x > left && x + LETTER * name.length() > right) {
        x = left;
        y += LINE;
      }
      text(svg, name, x, y, "start", color(i));
      x += LETTER * name.length() + MARGIN;
    }
    Axis up = panel.up();
    y += up.hasNames() ? 0 : LINE;
    text(svg, up.title(), left, y, "start", FAINT);
    int from =
        left + MARGIN + LETTER * up.labels().stream().mapToInt(String::length).max().orElse(0);
    Area area =
        new Area(
            panel,
            from,
            y + LINE,
            right - from,
            up.hasNames() ? LINE * up.ticks().size() : PANEL_HEIGHT);
    axes(svg, area);
    for (int i = panel.traces().size() - 1; i >= 0; i--) {
      trace(svg, area, panel.traces().get(i), color(i));
    }
    return area.top() + area.height() + 3 * LINE;
  }

  private static void axes(Markup svg, Area area) {
    Axis up = area.panel().up();
    for (int i = 0; i < up.ticks().size(); i++) {
      int y = (int) area.y(up.ticks().get(i));
      svg.element(
          "path", "", "d", "M" + area.left() + " " + y + "h" + area.width(), "stroke", "#e4e8ec");
      text(svg, up.labels().get(i), area.left() - MARGIN / 2 - 2, y + 4, "end", FAINT);
    }
    Axis across = area.panel().across();
    int bottom = area.top() + area.height();
    for (int i = 0; i < across.ticks().size(); i++) {
      int x = (int) area.x(across.ticks().get(i));
      svg.element("path", "", "d", "M" + x + " " + area.top() + "V" + bottom, "stroke", "#e4e8ec");
      text(svg, across.labels().get(i), x, bottom + LINE, "middle", FAINT);
    }
    text(svg, across.title(), area.left() + area.width() / 2, bottom + 2 * LINE, "middle", FAINT);
  }

  private static void trace(Markup svg, Area area, Trace trace, String color) {
    StringBuilder path = new StringBuilder();
    boolean drawing = false;
    for (Point point : trace.points()) {
      boolean known = !Double.isNaN(area.x(point.x()) + area.y(point.y()));
      int x = (int) area.x(point.x());
      int y = (int) area.y(point.y());
      path.append(known ? (drawing ? "L" : "M") + x + " " + y : "");
      drawing = known;
      if (known && point.mark() == Mark.DOT) {
        svg.element("circle", "", "cx", x, "cy", y, "r", 5, "fill", color);
      } else if (known && point.mark() == Mark.CROSS) {
        svg.element(
            "path",
            "",
            "d",
            "M" + (x - 5) + " " + (y - 5) + "l10 10m0 -10l-10 10",
            "stroke",
            "#cf222e",
            "stroke-width",
            2.5);
      }
    }
    if (trace.joined()) {
      svg.element("path", "", "d", path, "stroke", color, "stroke-width", 1.5, "fill", "none")
          .raw("\n");
    }
  }

  private static String color(int trace) {
    return COLORS.get(trace % COLORS.size());
  }

  private static void text(Markup svg, String text, int x, int y, String anchor, String color) {
    if (text.isEmpty()) {
      return;
    }
    svg.element("text", text, "x", x, "y", y, "text-anchor", anchor, "fill", color).raw("\n");
  }

  /**
   * Latencies on a logarithmic scale: a line for each label, with a dot for each system.
   *
   * @param millis of a system and a label's index
   */
  public static Plot latencies(
      String file,
      String title,
      List<String> systems,
      List<String> labels,
      BiFunction<Integer, Integer, Cell> millis) {
    List<Trace> traces = new ArrayList<>();
    for (String system : systems) {
      int index = traces.size();
      traces.add(
          new Trace(
              system,
              false,
              IntStream.range(0, labels.size())
                  .mapToObj(line -> new Point(millis.apply(index, line).value(), line, Mark.DOT))
                  .toList()));
    }
    Axis across = Axis.decades("Milliseconds; lower is better", values(traces, Point::x));
    return new Plot(file, title, 1, List.of(new Panel(across, Axis.names(labels), traces)));
  }

  /** One coordinate of all points, to fit an axis to. */
  public static DoubleStream values(List<Trace> traces, ToDoubleFunction<Point> coordinate) {
    return traces.stream().flatMap(trace -> trace.points().stream()).mapToDouble(coordinate);
  }
}
