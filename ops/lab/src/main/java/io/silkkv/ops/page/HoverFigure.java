package io.silkkv.ops.page;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A picture over time, with a title that says what is shown, and the values that the page's script
 * shows beside the pointer.
 *
 * @param picture markup
 * @param unit of all values; one of those that page.js knows
 * @param hovers empty when there is nothing to point at
 */
public record HoverFigure(
    String title, String explanation, String picture, String unit, List<Hover> hovers) {
  private static final Gson GSON = new Gson();

  /**
   * A set of values, one of each bucket; NaN where there is none.
   *
   * @param cssClass what gives the name its colour
   */
  public record Hover(String name, String cssClass, List<Double> values) {
    /** Of a line, in its colour. */
    public static Hover of(Line line) {
      return new Hover(line.system(), Palette.color(line.color()), line.value());
    }
  }

  /**
   * The figure element.
   *
   * @param seconds the time axis of the picture
   */
  public String markup(Seconds seconds) {
    return new Markup()
        .open("figure", "class", hovers.isEmpty() ? "" : "chart")
        .open("figcaption")
        .element("h3", title)
        .element("p", explanation)
        .close("figcaption")
        .raw(picture)
        // Gson writes < and > as escapes, so no name can end the element.
        .open("script", "type", "application/json")
        .raw(GSON.toJson(data(seconds)))
        .close("script")
        .close("figure")
        .toString();
  }

  private JsonObject data(Seconds seconds) {
    JsonObject data = new JsonObject();
    data.addProperty("unit", unit);
    data.addProperty("left", Plot.LEFT);
    data.addProperty("right", Plot.RIGHT);
    data.addProperty("total", seconds.total());
    data.addProperty("per", seconds.perBucket());
    JsonArray lines = new JsonArray();
    for (Hover hover : hovers) {
      JsonObject line = new JsonObject();
      line.addProperty("name", hover.name());
      line.addProperty("class", hover.cssClass());
      JsonArray values = new JsonArray();
      hover.values().forEach(value -> values.add(rounded(value)));
      line.add("values", values);
      lines.add(line);
    }
    data.add("lines", lines);
    return data;
  }

  private static @Nullable Number rounded(double value) {
    return Double.isNaN(value) ? null : Math.rint(value * 10) / 10;
  }
}
