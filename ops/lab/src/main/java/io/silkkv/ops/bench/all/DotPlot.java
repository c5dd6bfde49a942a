package io.silkkv.ops.bench.all;

import io.silkkv.ops.page.Unit;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Latencies as SVG: a line for each label, with a dot for each system on a logarithmic scale, and
 * the figures beside it.
 *
 * @param systems at most three
 * @param lines milliseconds of each system, by label
 */
record DotPlot(String title, List<String> systems, Map<String, List<Cell>> lines) {

  private static final int LEFT = 240;
  private static final int TOP = 66;
  private static final int LINE = 22;

  Plot as(String file) {
    return new Plot(file, title, svg());
  }

  private String svg() {
    int bottom = TOP + LINE * lines.size();
    int height = bottom + 46;
    Canvas canvas = new Canvas(title, height);
    for (int i = 0; i < systems.size(); i++) {
      canvas.text(Sheet.name(systems.get(i)), column(i), TOP - 8, "end", Canvas.COLORS.get(i));
    }
    for (int power = lowest(); power <= highest(); power++) {
      double millis = Math.pow(10, power);
      canvas.gridLine("M" + x(millis) + " " + TOP + "V" + bottom);
      String tick = power < 0 ? String.valueOf(millis) : Unit.COUNT.text(millis);
      canvas.text(tick, x(millis), bottom + 16, "middle", Canvas.FAINT);
    }
    int y = TOP + LINE / 2;
    for (Map.Entry<String, List<Cell>> line : lines.entrySet()) {
      dots(canvas, line.getKey(), line.getValue(), y);
      y += LINE;
    }
    boolean valid = cells().allMatch(cell -> cell.invalid().isEmpty());
    String key =
        "Milliseconds; lower is better." + (valid ? "" : " " + Cell.MARK + " No valid run.");
    canvas.text(key, LEFT, bottom + 36, "start", Canvas.FAINT);
    return canvas.svg();
  }

  private void dots(Canvas canvas, String label, List<Cell> cells, int y) {
    canvas.text(label, LEFT - Canvas.MARGIN, y + 4, "end", "#1f2328");
    canvas.gridLine("M" + LEFT + " " + y + "H" + right());
    for (int i = cells.size() - 1; i >= 0; i--) {
      Cell cell = cells.get(i);
      if (cell.value() > 0) {
        canvas.dot(x(cell.value()), y, Canvas.COLORS.get(i));
      }
      canvas.text(cell.toString(), column(i), y + 4, "end", Canvas.COLORS.get(i));
    }
  }

  /** The right edge of a system's figures. */
  private int column(int system) {
    return Canvas.WIDTH
        - Canvas.MARGIN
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
