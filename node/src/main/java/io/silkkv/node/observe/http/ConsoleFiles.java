package io.silkkv.node.observe.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the web console, from the class path. They hold no data of the cluster. */
final class ConsoleFiles {
  /** Nothing from elsewhere, no inline code, and no text that becomes markup. */
  static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html",
          "css", "text/css",
          "js", "text/javascript",
          "svg", "image/svg+xml",
          "txt", "text/plain");

  private static final Pattern ASSET = Pattern.compile("/assets/([a-z-]+\\.(css|js|svg|txt))");

  /** Where the WebJar of the chart library has them. */
  private static final Map<String, String> UPLOT =
      Map.of(
          "uplot.js", "dist/uPlot.iife.min.js",
          "uplot.css", "dist/uPlot.min.css",
          "uplot-license.txt", "LICENSE");

  record File(String type, String text) {}

  private ConsoleFiles() {}

  /** Null when there is none at that path. */
  static @Nullable File find(String path) {
    if (path.equals("/")) {
      return file("html", "/silkkv-console/index.html");
    }
    Matcher asset = ASSET.matcher(path);
    if (!asset.matches()) {
      return null;
    }
    String inJar = UPLOT.get(asset.group(1));
    return file(
        asset.group(2),
        inJar == null
            ? "/silkkv-console/" + asset.group(1)
            : "/META-INF/resources/webjars/uplot/" + uplotVersion() + "/" + inJar);
  }

  private static @Nullable File file(String ending, String resource) {
    String text = read(resource);
    return text == null ? null : new File(TYPES.get(ending) + "; charset=utf-8", text);
  }

  private static String uplotVersion() {
    String text = read("/META-INF/maven/org.webjars.npm/uplot/pom.properties");
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text == null ? "" : text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties.getProperty("version", "");
  }

  private static @Nullable String read(String resource) {
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
      return in == null ? null : new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + resource, e);
    }
  }
}
