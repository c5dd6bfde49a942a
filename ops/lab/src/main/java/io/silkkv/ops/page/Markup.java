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

  /** A list of what went wrong; nothing without a line. */
  public Markup complaints(List<String> lines) {
    if (lines.isEmpty()) {
      return this;
    }
    open("ul", "class", "complaints");
    lines.forEach(line -> element("li", line));
    return close("ul");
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
