package io.silkkv.ops.page;

import java.util.List;

/** Builds the text of a page; what comes from outside is escaped on the way in. */
public final class Markup {
  private final StringBuilder text = new StringBuilder();

  /** Markup as it is. */
  public Markup raw(String markup) {
    text.append(markup);
    return this;
  }

  /** Text, escaped. */
  public Markup text(String plain) {
    text.append(escape(plain));
    return this;
  }

  /** Opens an element; attributes come as name, value, name, value. */
  public Markup open(String element, Object... attributes) {
    tag(element, attributes);
    text.append('>');
    return this;
  }

  public Markup close(String element) {
    text.append("</").append(element).append('>');
    return this;
  }

  /** An element with nothing but text. */
  public Markup element(String element, String content, Object... attributes) {
    return open(element, attributes).text(content).close(element);
  }

  /** A table in a frame that scrolls. The first columns name a row. */
  public Markup table(int names, List<String> titles, List<List<String>> rows) {
    head(titles.subList(0, names), titles.subList(names, titles.size()));
    for (List<String> cells : rows) {
      open("tr");
      for (int i = 0; i < cells.size(); i++) {
        element(i < names ? "th" : "td", cells.get(i));
      }
      close("tr");
    }
    return endTable();
  }

  /** Opens such a table, up to its rows. */
  public Markup head(List<String> names, List<String> figures) {
    open("div", "class", "scroll").open("table").open("thead").open("tr");
    names.forEach(name -> element("th", name, "class", "left", "scope", "col"));
    figures.forEach(title -> element("th", title, "scope", "col"));
    return close("tr").close("thead").open("tbody");
  }

  public Markup endTable() {
    return close("tbody").close("table").close("div");
  }

  /** Opens a figure element with its caption. */
  static Markup figure(String css, String title, String explanation) {
    return new Markup()
        .open("figure", "class", css)
        .open("figcaption")
        .element("h3", title)
        .element("p", explanation)
        .close("figcaption");
  }

  private void tag(String element, Object... attributes) {
    text.append('<').append(element);
    for (int i = 0; i < attributes.length; i += 2) {
      Object value = attributes[i + 1];
      text.append(' ')
          .append(attributes[i])
          .append("=\"")
          .append(escape(String.valueOf(value)))
          .append('"');
    }
  }

  private static String escape(String plain) {
    return plain
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
