package io.silkkv.ops.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
      String title = tree(heading).map(Page::text).collect(Collectors.joining());
      String slug =
          title.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  List<String> codeSpans() {
    return all(Code.class).map(Code::getLiteral).toList();
  }

  /** What a reader would type of the code blocks. Diagrams are marked as {@code text}. */
  List<String> shellLines() {
    return all(FencedCodeBlock.class).flatMap(Page::typed).toList();
  }

  private static Stream<String> typed(FencedCodeBlock block) {
    Stream<String> lines = block.getLiteral().replace("\\\n", " ").lines();
    return switch (block.getInfo()) {
      case "text", "java", "xml", "yaml" -> Stream.empty();
      case "console" -> lines.filter(line -> line.startsWith("$ "));
      default -> lines;
    };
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
