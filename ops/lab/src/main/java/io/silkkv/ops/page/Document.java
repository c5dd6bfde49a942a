package io.silkkv.ops.page;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Headings, paragraphs, tables and plots, which can be written as text or as Markdown. For one
 * thread.
 */
public final class Document {
  /** One part in each form. An empty text stands for a form that leaves the part out. */
  private record Block(IntFunction<String> text, String markdown) {}

  private final List<Block> blocks = new ArrayList<>();
  private final List<Plot> plots = new ArrayList<>();

  @CanIgnoreReturnValue
  public Document heading(String text) {
    return add(width -> text + "\n", "### " + text + "\n");
  }

  /** Adds nothing for an empty text. */
  @CanIgnoreReturnValue
  public Document paragraph(String text) {
    return text.isEmpty() ? this : add(width -> Sheet.ascii(text) + "\n", text + "\n");
  }

  /** Adds a finished table, unless it has no statistic, and says why rows of it are invalid. */
  @CanIgnoreReturnValue
  public Document table(Sheet sheet) {
    String complaints =
        sheet.complaints().stream()
            .map(line -> "INVALID " + line + "\n")
            .collect(Collectors.joining());
    return sheet.isEmpty() ? this : add(width -> sheet.text(width) + complaints, sheet.markdown());
  }

  /** Adds nothing for a plot without a file. */
  @CanIgnoreReturnValue
  public Document plot(Plot plot) {
    if (plot.file().isEmpty()) {
      return this;
    }
    plots.add(plot);
    return add(width -> "", "![" + plot.title() + "](" + plot.file() + ")\n");
  }

  /** Adds the parts of another document. */
  @CanIgnoreReturnValue
  public Document append(Document other) {
    blocks.addAll(other.blocks);
    plots.addAll(other.plots);
    return this;
  }

  /** A document with this one's text, of which Markdown shows nothing. */
  public Document textOnly() {
    return new Document().add(this::text, "");
  }

  /** A document with this one's Markdown, of which the text shows nothing. */
  public Document markdownOnly() {
    return new Document().add(width -> "", markdown());
  }

  @CanIgnoreReturnValue
  private Document add(IntFunction<String> text, String markdown) {
    blocks.add(new Block(text, markdown));
    return this;
  }

  /**
   * @param width characters per line of a table, when that is possible
   */
  public String text(int width) {
    return joined(block -> block.text().apply(width));
  }

  /** It refers to the files of the {@link #plots}, in the same directory. */
  public String markdown() {
    return joined(Block::markdown);
  }

  private String joined(Function<Block, String> form) {
    return blocks.stream()
        .map(form)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  public List<Plot> plots() {
    return List.copyOf(plots);
  }
}
