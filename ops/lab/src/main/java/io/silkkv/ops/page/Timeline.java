package io.silkkv.ops.page;

import java.util.List;
import java.util.Locale;

/**
 * Lanes with bars, on the time axis of the charts.
 *
 * @param seconds length of the axis
 */
public record Timeline(int seconds, List<Lane> lanes) {
  /**
   * @param note stands beside the name
   */
  public record Lane(String name, String note, List<Bar> bars) {}

  /**
   * From and to a second.
   *
   * @param css classes that give its color
   * @param text shows under the pointer
   */
  public record Bar(double from, double to, String css, String text) {}

  /** The figure element. */
  public String figure(String title, String explanation) {
    Markup figure = Markup.figure("timeline", title, explanation);
    for (Lane lane : lanes) {
      figure.open("p").element("b", lane.name()).text(" " + lane.note()).close("p");
      figure.open("div", "class", "lane");
      for (Bar bar : lane.bars()) {
        String place =
            String.format(
                Locale.ROOT,
                "left:%.2f%%;right:%.2f%%",
                percent(bar.from()),
                100 - percent(bar.to()));
        figure.element("i", "", "class", bar.css(), "style", place, "title", bar.text());
      }
      figure.close("div");
    }
    return figure.close("figure").toString();
  }

  private double percent(double second) {
    return 100 * Math.max(0, Math.min(1, second / seconds));
  }
}
