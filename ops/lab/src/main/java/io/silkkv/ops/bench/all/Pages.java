package io.silkkv.ops.bench.all;

import io.silkkv.ops.bench.frame.Flags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files of a checkout that show figures. The blocks, plots and {@link Headline}s of a section
 * with results are written anew. Those of the other sections stay as they are.
 *
 * <pre>
 * block := "&lt;!-- bench all: " label " --&gt;" text "&lt;!-- end --&gt;"
 * </pre>
 */
public record Pages(Path checkout) {
  private static final String README = "README.md";
  private static final String MANUAL = "docs/benchmarks.md";
  private static final String END = "<!-- end -->";

  /**
   * The new text of each file, by its path in the checkout.
   *
   * @throws OpsException when a page or a marker is missing, or a result cannot be read
   */
  public Map<String, String> filled(Results results) throws IOException {
    Map<String, String> files = new TreeMap<>();
    StringBuilder readme = read(README);
    StringBuilder manual = read(MANUAL);
    for (Section section : Section.values()) {
      Optional<Figures> figures =
          results.run(section).map(run -> new Figures(section, run, results.report(section)));
      fill(manual, section, figures.map(Figures::manual));
      figures
          .map(own -> own.document().plots())
          .orElse(List.of())
          .forEach(plot -> files.put("docs/" + plot.file(), plot.svg()));
    }
    for (Headline headline : Headline.ALL) {
      fill(readme, headline, results);
    }
    files.put(README, readme.toString());
    files.put(MANUAL, manual.toString());
    return files;
  }

  private StringBuilder read(String page) throws IOException {
    Path file = checkout.resolve(page);
    if (!Files.exists(file)) {
      throw Flags.bad(
          "there is no " + file + ": run this in a checkout, or name one by --checkout");
    }
    return new StringBuilder(Files.readString(file));
  }

  private void fill(StringBuilder text, Headline headline, Results results) {
    int to = text.indexOf(headline.marker());
    int from = text.lastIndexOf("\n", to) + 1;
    if (to < 0 || text.charAt(from) != '|') {
      throw Flags.bad(
          checkout.resolve(README) + " needs a table row that ends in " + headline.marker());
    }
    text.replace(from, to, headline.filled(text.substring(from, to), results));
  }

  private void fill(StringBuilder text, Section section, Optional<String> block) {
    String marker = "<!-- bench all: " + section.label() + " -->";
    int from = text.indexOf(marker);
    int to = text.indexOf("<!--", from + 1);
    if (from < 0 || to < 0 || to != text.indexOf(END, from)) {
      throw Flags.bad(
          checkout.resolve(MANUAL) + " needs the line " + marker + ", followed by " + END);
    }
    block.ifPresent(lines -> text.replace(from + marker.length(), to, "\n\n" + lines + "\n"));
  }
}
