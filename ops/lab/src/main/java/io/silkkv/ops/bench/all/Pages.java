package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.scenario.ScenarioFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The files of a checkout that show statistics. The pages of benchmarks have a block for each
 * section, which names its scenario.
 *
 * <pre>
 * block := "&lt;!-- bench all: " scenario " --&gt;" text "&lt;!-- end --&gt;"
 * </pre>
 *
 * @param results has a directory for each section that was measured, with its {@link #BLOCK}, its
 *     plots and its {@link #REPORT}
 */
public record Pages(Path checkout, Path results) {
  static final String BLOCK = "block.md";
  static final String REPORT = "report.json";
  private static final String README = "README.md";
  private static final List<String> BENCHMARKS =
      List.of("docs/reference/benchmarks.md", "engine/docs/benchmarks.md");
  private static final String END = "<!-- end -->";
  private static final Pattern MARKER = Pattern.compile("<!-- bench all: ([\\w-]+) -->");

  /** The names of the sections, in the pages' order. */
  public List<String> sections() throws IOException {
    List<String> all = new ArrayList<>();
    for (String page : BENCHMARKS) {
      all.addAll(sectionsOf(read(page)));
    }
    return all;
  }

  private static List<String> sectionsOf(CharSequence text) {
    return MARKER.matcher(text).results().map(marker -> marker.group(1)).toList();
  }

  /**
   * The new text of each file, by its path in the checkout. A section without results keeps its
   * statistics.
   *
   * @throws OpsException when a page or a marker is missing, or a report cannot be read
   */
  Map<String, String> filled() throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String page : BENCHMARKS) {
      fill(page, files);
    }

    StringBuilder readme = read(README);
    for (Headline headline : Headline.ALL) {
      int to = readme.indexOf(headline.marker());
      int from = readme.lastIndexOf("\n", to) + 1;
      if (to < 0 || readme.charAt(from) != '|') {
        throw ScenarioFile.refused(
            checkout.resolve(README) + " needs a table row that ends in " + headline.marker());
      }
      readme.replace(from, to, headline.filled(readme.substring(from, to), results));
    }
    files.put(README, readme.toString());

    return files;
  }

  /** Adds a page of benchmarks, and the plots beside it. */
  private void fill(String page, Map<String, String> files) throws IOException {
    StringBuilder text = read(page);
    for (String section : sectionsOf(text)) {
      String marker = "<!-- bench all: " + section + " -->";
      int from = text.indexOf(marker) + marker.length();
      int to = text.indexOf("<!--", from);
      if (to < 0 || to != text.indexOf(END, from)) {
        throw ScenarioFile.refused(checkout.resolve(page) + " needs " + END + " after " + marker);
      }
      Path own = results.resolve(section);
      if (Files.exists(own.resolve(BLOCK))) {
        text.replace(from, to, "\n\n" + Files.readString(own.resolve(BLOCK)) + "\n");
        try (DirectoryStream<Path> plots = Files.newDirectoryStream(own, "*.svg")) {
          for (Path plot : plots) {
            files.put(
                Path.of(page).resolveSibling(plot.getFileName()).toString(),
                Files.readString(plot));
          }
        }
      }
    }
    files.put(page, text.toString());
  }

  private StringBuilder read(String page) throws IOException {
    Path file = checkout.resolve(page);
    if (!Files.exists(file)) {
      throw ScenarioFile.refused(
          "there is no " + file + ": run this in a checkout, or name one by --checkout");
    }
    return new StringBuilder(Files.readString(file));
  }
}
