package io.silkkv.ops.page;

import com.google.common.xml.XmlEscapers;

/** Builds the text of an SVG drawing; what comes from outside is escaped on the way in. */
final class Markup {
  private final StringBuilder text = new StringBuilder();

  /** Markup as it is. */
  Markup raw(String markup) {
    text.append(markup);
    return this;
  }

  /** Text, escaped. */
  Markup text(String plain) {
    text.append(XmlEscapers.xmlAttributeEscaper().escape(plain));
    return this;
  }

  /** Opens an element; attributes come as name, value, name, value. */
  Markup open(String element, Object... attributes) {
    tag(element, attributes);
    text.append('>');
    return this;
  }

  Markup close(String element) {
    text.append("</").append(element).append('>');
    return this;
  }

  /** An element with nothing but text. */
  Markup element(String element, String content, Object... attributes) {
    return open(element, attributes).text(content).close(element);
  }

  private void tag(String element, Object... attributes) {
    text.append('<').append(element);
    for (int i = 0; i < attributes.length; i += 2) {
      Object value = attributes[i + 1];
      text.append(' ')
          .append(attributes[i])
          .append("=\"")
          .append(XmlEscapers.xmlAttributeEscaper().escape(String.valueOf(value)))
          .append('"');
    }
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
