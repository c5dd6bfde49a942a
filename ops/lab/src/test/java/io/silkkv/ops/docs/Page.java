package io.silkkv.ops.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/** A Markdown file, as GitHub reads it. */
record Page(Path file, Node document) {
  private static final Parser PARSER =
      Parser.builder().extensions(List.of(TablesExtension.create())).build();

  static Page read(Path file) throws IOException {
    return new Page(file, PARSER.parse(Files.readString(file)));
  }

  /** The pages in all folders of a tree's manual, in the order of their file names. */
  static List<Path> manual(Path root) throws IOException {
    return DocsCheck.files(root.resolve("docs")).stream()
        .filter(file -> file.toString().endsWith(".md"))
        .sorted(Comparator.comparing(Path::getFileName))
        .toList();
  }

  /** Targets of links and images, except those with a scheme. */
  List<String> relativeLinks() {
    return Stream.concat(
            all(Link.class).map(Link::getDestination), all(Image.class).map(Image::getDestination))
        .filter(target -> !target.matches("[a-z]+:.*"))
        .toList();
  }

  Set<String> anchors() {
    Set<String> anchors = new HashSet<>();
    for (Heading heading : all(Heading.class).toList()) {
      String slug = slug(title(heading));
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  /** The anchor of the first heading with this title. */
  static String slug(String title) {
    return title.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
  }

  List<String> codeSpans() {
    return all(Code.class).map(Code::getLiteral).toList();
  }

  /**
   * A line that a reader would type.
   *
   * @param output what the page shows as its answer; may be empty
   */
  record Example(Block block, String line, String output) {
    String section() {
      return block.section();
    }
  }

  /** A block of code. Diagrams and output are marked as {@code text}. */
  record Block(String page, String heading, String language, String text) {
    String section() {
      return page + "#" + heading;
    }

    boolean isShell() {
      return language.matches("sh|console");
    }

    List<Example> examples() {
      return typed().stream()
          .map(typed -> (typed + "\n").split("\n", 2))
          .map(parts -> new Example(this, parts[0], parts[1].strip()))
          .toList();
    }

    /** Each line, followed by the lines of its answer. */
    private List<String> typed() {
      String joined = text.replace("\\\n", " ");
      return switch (language) {
        case "text", "java", "xml", "yaml" -> List.of();
        case "console" -> Stream.of(joined.split("(?m)^\\$ ", -1)).skip(1).toList();
        default -> joined.lines().toList();
      };
    }
  }

  List<Block> blocks() {
    List<Block> blocks = new ArrayList<>();
    String heading = "";
    for (Node node : tree(document).toList()) {
      if (node instanceof Heading) {
        heading = title(node);
      } else if (node instanceof FencedCodeBlock code) {
        blocks.add(
            new Block(file.getFileName().toString(), heading, code.getInfo(), code.getLiteral()));
      }
    }
    return blocks;
  }

  List<Example> examples() {
    return blocks().stream().flatMap(block -> block.examples().stream()).toList();
  }

  private static String title(Node heading) {
    return tree(heading).map(Page::text).collect(Collectors.joining());
  }

  private static String text(Node node) {
    if (node instanceof Code code) {
      return code.getLiteral();
    }
    return node instanceof Text text ? text.getLiteral() : "";
  }

  private <T extends Node> Stream<T> all(Class<T> type) {
    return tree(document).filter(type::isInstance).map(type::cast);
  }

  private static Stream<Node> tree(Node node) {
    return Stream.concat(
        Stream.of(node),
        Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNext).flatMap(Page::tree));
  }
}
