package io.silkkv.ops.page;

import com.google.gson.Gson;
import java.util.List;

/**
 * Lines over time, as data that the page's script draws with uPlot.
 *
 * @param unit of all values; latencies get a logarithmic scale
 * @param shade grey behind the lines, the darker the larger; empty for none
 */
public record Chart(Unit unit, Seconds seconds, List<Line> lines, List<Double> shade) {
  private static final Gson GSON = JsonNumbers.gson().create();

  /** The figure element; empty when no line has a value. */
  public String figure(String title, String explanation) {
    if (lines.stream().noneMatch(Line::isKnown)) {
      return "";
    }
    return Markup.figure("chart", title, explanation)
        // Gson writes < and > as escapes, so no name can end the element.
        .open("script", "type", "application/json")
        .raw(GSON.toJson(this))
        .close("script")
        .close("figure")
        .toString();
  }
}
