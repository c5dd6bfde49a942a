package io.silkkv.ops.bench.all;

import io.silkkv.ops.page.Figure;
import io.silkkv.ops.page.Unit;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/**
 * A figure as tables and plots show it.
 *
 * @param value NaN when it was not measured
 * @param invalid why it must not be quoted; with any reason, the value is withheld
 */
record Cell(double value, String text, List<String> invalid) {
  static final String MARK = "†";
  static final Cell NONE = of(Double.NaN, List.of());

  Cell {
    if (!invalid.isEmpty()) {
      value = Double.NaN;
      text = MARK;
    }
  }

  static Cell of(double value, List<String> invalid) {
    return new Cell(value, number(value), invalid);
  }

  /** Two digits below 100, and three from there on. */
  static String number(double value) {
    if (!Double.isFinite(value)) {
      return "–";
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(value < 100 ? 2 : 3));
    return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
  }

  static Cell range(Figure figure, List<String> invalid) {
    Cell median = of(figure.value(), invalid);
    return figure.min() < figure.max()
        ? median.with(" (" + number(figure.min()) + "–" + number(figure.max()) + ")")
        : median;
  }

  static Cell count(double value) {
    return Double.isNaN(value) ? NONE : new Cell(value, Unit.COUNT.text(value), List.of());
  }

  boolean isKnown() {
    return !Double.isNaN(value);
  }

  /** For a sentence, which has no footnote. */
  String inWords() {
    return isKnown() ? text : "without a valid run";
  }

  Cell with(String more) {
    return isKnown() ? new Cell(value, text + more, invalid) : this;
  }

  @Override
  public String toString() {
    return text;
  }
}
