package io.silkkv.ops.page;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A line of a chart, with one value per bucket of seconds; NaN breaks it.
 *
 * @param css classes that give its color
 * @param value the median round's
 * @param min the smallest round's
 * @param max the largest round's
 * @param marks buckets that get a dot
 */
public record Line(
    String name,
    String css,
    Style style,
    List<Double> value,
    List<Double> min,
    List<Double> max,
    Set<Integer> marks) {

  /** How it is drawn. */
  public enum Style {
    SOLID,
    DASHED,
    /** Filled, on top of the stacked lines before it. */
    STACKED
  }

  public static Line of(String name, String css, Style style, List<Double> values) {
    return new Line(name, css, style, values, values, values, Set.of());
  }

  /** Joins rounds of equal length. */
  public static Line over(String name, String css, List<List<Double>> rounds, Set<Integer> marks) {
    List<Figure> buckets =
        IntStream.range(0, rounds.get(0).size())
            .mapToObj(at -> Figure.median(rounds.stream().map(round -> round.get(at)).toList()))
            .toList();
    return new Line(
        name,
        css,
        Style.SOLID,
        buckets.stream().map(Figure::value).toList(),
        buckets.stream().map(Figure::min).toList(),
        buckets.stream().map(Figure::max).toList(),
        marks);
  }

  public boolean isKnown() {
    return value.stream().anyMatch(each -> !each.isNaN());
  }
}
