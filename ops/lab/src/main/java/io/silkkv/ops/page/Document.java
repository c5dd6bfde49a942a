package io.silkkv.ops.page;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Headings, paragraphs, tables and plots, which can be written as text, as Markdown or as a page.
 * For one thread.
 */
public final class Document {
  /** One part in each form. An empty text stands for a form that leaves the part out. */
  private record Block(IntFunction<String> text, String markdown, Supplier<String> html) {}

  private final List<Block> blocks = new ArrayList<>();
  private final List<Plot> plots = new ArrayList<>();

  /** The complaints that stand below a table since the last heading. */
  private final Set<String> told = new HashSet<>();

  private Supplier<String> lead = () -> "";
  private Supplier<String> appendix = () -> "";

  @CanIgnoreReturnValue
  public Document heading(String text) {
    told.clear();
    Markup html = new Markup().close("section").open("section").element("h2", text);
    return add(width -> text + "\n", "### " + text + "\n", html::toString);
  }

  /** Adds nothing for an empty text. */
  @CanIgnoreReturnValue
  public Document paragraph(String text) {
    Markup html = new Markup().element("p", text);
    return text.isEmpty()
        ? this
        : add(width -> Sheet.ascii(text) + "\n", Prose.paragraph(text), html::toString);
  }

  /** Adds a finished table, unless it has no figure, and says why rows of it are invalid. */
  @CanIgnoreReturnValue
  public Document table(Sheet sheet) {
    if (sheet.isEmpty()) {
      return this;
    }
    add(sheet::text, sheet.markdown(), sheet::html);
    List<String> complaints = sheet.complaints().stream().filter(told::add).toList();
    String text =
        complaints.stream().map(line -> "INVALID " + line + "\n").collect(Collectors.joining());
    return add(width -> text, "", () -> new Markup().complaints(complaints).toString());
  }

  @CanIgnoreReturnValue
  public Document plot(Plot plot) {
    plots.add(plot);
    return add(
        width -> "",
        "![" + plot.title() + "](" + plot.file() + ")\n",
        () -> "<figure>" + plot.svg() + "</figure>");
  }

  /** Adds markup that only the page shows. */
  @CanIgnoreReturnValue
  public Document onPage(Supplier<String> html) {
    return add(width -> "", "", html);
  }

  /** Adds the parts of another document. */
  @CanIgnoreReturnValue
  public Document append(Document other) {
    blocks.addAll(other.blocks);
    plots.addAll(other.plots);
    return this;
  }

  /** Adds the parts of another document to the page alone. */
  @CanIgnoreReturnValue
  public Document appendToPage(Document other) {
    other.blocks.forEach(block -> onPage(block.html()));
    return this;
  }

  /** Sets the markup that the page has below its title, and at its end. */
  @CanIgnoreReturnValue
  public Document framed(Supplier<String> first, Supplier<String> last) {
    lead = first;
    appendix = last;
    return this;
  }

  @CanIgnoreReturnValue
  private Document add(IntFunction<String> text, String markdown, Supplier<String> html) {
    blocks.add(new Block(text, markdown, html));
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

  /** One file that fetches nothing. */
  public String html(String title) {
    Markup page = PageFrame.begin(title).open("header").element("h1", title).raw(lead.get());
    page.close("header").open("section");
    blocks.forEach(block -> page.raw(block.html().get()));
    return PageFrame.end(
        page.close("section").open("section").raw(appendix.get()).close("section"));
  }
}
