package io.silkkv.ops.page;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A figure as tables and plots show it.
 *
 * @param value NaN when it was not measured, or must not be quoted
 * @param detail small print, which only a page has room for
 * @param invalid why it must not be quoted; with any reason, Markdown withholds it
 */
public record Cell(double value, String text, String detail, List<String> invalid) {
  public static final Cell NONE = of(Double.NaN, List.of());

  static final String MARK = "†";

  public Cell {
    value = invalid.isEmpty() ? value : Double.NaN;
  }

  /** A bare number, for a column whose title has the unit. */
  public static Cell of(double value, List<String> invalid) {
    return new Cell(value, number(value), "", invalid);
  }

  /** A figure with its unit, and the range of its rounds as the detail. */
  public static Cell of(Unit unit, Figure figure, List<String> invalid) {
    String least = unit.text(figure.min());
    String most = unit.text(figure.max());
    String suffix = most.replaceFirst("[-\\d.,]+", "");
    String range = least.replaceFirst("(?<=\\d)" + Pattern.quote(suffix) + "$", "") + "–" + most;
    return new Cell(
        figure.value(),
        unit.text(figure.value()),
        figure.min() < figure.max() ? range : "",
        invalid);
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
  public static Cell range(Figure figure, List<String> invalid) {
    Cell median = of(figure.value(), invalid);
    return figure.min() < figure.max()
        ? median.with(" (" + number(figure.min()) + "–" + number(figure.max()) + ")")
        : median;
  }

  public static Cell count(double value) {
    return Double.isNaN(value) ? NONE : new Cell(value, Unit.COUNT.text(value), "", List.of());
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
    return isKnown() ? new Cell(value, text + more, detail, invalid) : this;
  }

  /** Moves the detail into the text, so that every form has it. */
  public Cell spelledOut() {
    return detail.isEmpty() ? this : new Cell(value, text + " (" + detail + ")", "", invalid);
  }
}
