package io.silkkv.ops.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * What all pages have in common: one file that needs nothing else, with style and script inside,
 * for light and dark screens and for paper.
 */
public final class PageFrame {
  private PageFrame() {}

  /** A page up to where its content begins. */
  public static Markup begin(String title) {
    Markup page = new Markup().raw("<!DOCTYPE html>\n");
    page.open("html", "lang", "en").open("head").raw("<meta charset=\"utf-8\">");
    page.raw("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">");
    page.raw("<meta name=\"color-scheme\" content=\"light dark\">");
    page.element("title", title);
    page.raw("<style>\n" + uplot("dist/uPlot.min.css") + resource("page.css") + "</style>")
        .close("head")
        .open("body");
    return page.open("main");
  }

  /** The whole page, after its content. */
  public static String end(Markup page) {
    page.close("main")
        .raw(
            "\n<script>/*\n"
                + uplot("LICENSE")
                + "*/\n"
                + uplot("dist/uPlot.iife.min.js")
                + "</script>");
    page.raw("\n<script>\n" + resource("page.js") + "</script>\n");
    return page.close("body").close("html").raw("\n").toString();
  }

  /** A file of the chart library, which the console has too. */
  private static String uplot(String file) {
    String version =
        resource("/META-INF/maven/org.webjars.npm/uplot/pom.properties")
            .replaceFirst("(?s).*\\bversion=(\\S+).*", "$1");
    return resource("/META-INF/resources/webjars/uplot/" + version + "/" + file);
  }

  /** A part of the page that lies beside this class. */
  public static String resource(String name) {
    try (InputStream in = PageFrame.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the program was built without " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
