package io.silkkv.ops.bench.all;

import io.silkkv.ops.page.Markup;
import io.silkkv.ops.page.Unit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Latencies as SVG: a line for each label, with a dot for each system on a logarithmic scale, and
 * the figures beside it. It has a ground of its own, so that it can be read on a dark page.
 *
 * @param systems at most three
 * @param lines milliseconds of each system, by label
 */
record DotPlot(String title, List<String> systems, Map<String, List<Cell>> lines) {
  private static final List<String> COLORS = List.of("#0969da", "#bc4c00", "#57606a");
  private static final String FAINT = "#59636e";
  private static final int WIDTH = 820;
  private static final int MARGIN = 16;
  private static final int LEFT = 240;
  private static final int TOP = 66;
  private static final int LINE = 22;

  Plot as(String file) {
    return new Plot(file, title, svg());
  }

  private String svg() {
    int bottom = TOP + LINE * lines.size();
    int height = bottom + 46;
    Markup svg = new Markup();
    svg.raw(
        String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%1$d\" height=\"%2$d\""
                + " viewBox=\"0 0 %1$d %2$d\" role=\"img\" font-family=\"Helvetica, Arial, sans-serif\""
                + " font-size=\"13\">%n<rect width=\"%1$d\" height=\"%2$d\" rx=\"6\" fill=\"#fff\"/>%n",
            WIDTH,
            height));
    svg.element("title", title);
    svg.element("text", title, "x", MARGIN, "y", 26, "font-size", 15, "font-weight", "bold");
    for (int i = 0; i < systems.size(); i++) {
      text(svg, Sheet.name(systems.get(i)), column(i), TOP - 8, "end", COLORS.get(i));
    }
    for (int power = lowest(); power <= highest(); power++) {
      double millis = Math.pow(10, power);
      line(svg, "M" + x(millis) + " " + TOP + "V" + bottom);
      String tick = power < 0 ? String.valueOf(millis) : Unit.COUNT.text(millis);
      text(svg, tick, x(millis), bottom + 16, "middle", FAINT);
    }
    int y = TOP + LINE / 2;
    for (Map.Entry<String, List<Cell>> line : lines.entrySet()) {
      dots(svg, line.getKey(), line.getValue(), y);
      y += LINE;
    }
    boolean valid = cells().allMatch(cell -> cell.invalid().isEmpty());
    String key =
        "Milliseconds; lower is better." + (valid ? "" : " " + Cell.MARK + " No valid run.");
    text(svg, key, LEFT, bottom + 36, "start", FAINT);
    return svg.close("svg") + "\n";
  }

  private void dots(Markup svg, String label, List<Cell> cells, int y) {
    text(svg, label, LEFT - MARGIN, y + 4, "end", "#1f2328");
    line(svg, "M" + LEFT + " " + y + "H" + right());
    for (int i = cells.size() - 1; i >= 0; i--) {
      Cell cell = cells.get(i);
      if (cell.value() > 0) {
        svg.element("circle", "", "cx", x(cell.value()), "cy", y, "r", 5, "fill", COLORS.get(i));
      }
      text(svg, cell.toString(), column(i), y + 4, "end", COLORS.get(i));
    }
  }

  private static void text(Markup svg, String text, int x, int y, String anchor, String color) {
    svg.element("text", text, "x", x, "y", y, "text-anchor", anchor, "fill", color).raw("\n");
  }

  private static void line(Markup svg, String path) {
    svg.element("path", "", "d", path, "stroke", "#e4e8ec");
  }

  /** The right edge of a system's figures. */
  private int column(int system) {
    return WIDTH
        - MARGIN
        - systems.stream()
            .skip(system + 1L)
            .mapToInt(name -> Math.max(70, 20 + 7 * Sheet.name(name).length()))
            .sum();
  }

  private int right() {
    return column(0) - 80;
  }

  private int x(double millis) {
    return LEFT
        + (int) ((right() - LEFT) * (Math.log10(millis) - lowest()) / (highest() - lowest()));
  }

  private int lowest() {
    return (int) Math.floor(powers().min().orElse(0));
  }

  private int highest() {
    return Math.max(lowest() + 1, (int) Math.ceil(powers().max().orElse(0)));
  }

  private DoubleStream powers() {
    return cells().mapToDouble(Cell::value).filter(value -> value > 0).map(Math::log10);
  }

  private Stream<Cell> cells() {
    return lines.values().stream().flatMap(List::stream);
  }
}
