package io.silkkv.ops.page;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/**
 * A statistic as tables and plots show it.
 *
 * @param value NaN when it was not measured, or must not be quoted
 * @param invalid why it must not be quoted; with any reason, Markdown withholds it
 */
public record Cell(double value, String text, List<String> invalid) {
  public static final Cell NONE = of(Double.NaN, List.of());

  static final String MARK = "†";

  public Cell {
    value = invalid.isEmpty() ? value : Double.NaN;
  }

  /** A bare number, for a column whose title has the unit. */
  public static Cell of(double value, List<String> invalid) {
    return new Cell(value, number(value), invalid);
  }

  /** A statistic with its unit. */
  public static Cell of(Unit unit, double value, List<String> invalid) {
    return new Cell(value, unit.text(value), invalid);
  }

  /** Two digits below 100, and three from there on. */
  public static String number(double value) {
    if (!Double.isFinite(value)) {
      return "–";
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(value < 100 ? 2 : 3));
    return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
  }

  /** A bare number, followed by the range of its rounds. */
  public static Cell range(Statistic statistic, List<String> invalid) {
    Cell median = of(statistic.value(), invalid);
    return statistic.min() < statistic.max()
        ? median.with(" (" + number(statistic.min()) + "–" + number(statistic.max()) + ")")
        : median;
  }

  public static Cell count(double value) {
    return Double.isNaN(value) ? NONE : new Cell(value, Unit.COUNT.text(value), List.of());
  }

  public boolean isKnown() {
    return !Double.isNaN(value);
  }

  /** For a sentence, which has no footnote. */
  public String inWords() {
    return isKnown() ? text : "without a valid run";
  }

  /** Appends to the text of a known figure. */
  public Cell with(String more) {
    return isKnown() ? new Cell(value, text + more, invalid) : this;
  }
}
