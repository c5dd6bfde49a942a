package io.silkkv.ops.docs;

import io.silkkv.node.platform.config.Setting;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** Finds broken links in a source tree, and what its pages name but the product does not have. */
final class DocsCheck {
  private static final Pattern BINARY = Pattern.compile(".*\\.(png|gz|zst|jar|bin|sst)");
  private static final long MAX_SOURCE_BYTES = 1 << 20;
  private static final Pattern PAGE_NAME =
      Pattern.compile("(?<![\\w./-])(?!//)[\\w./-]*\\w\\.md\\b(#[\\w-]+)?");

  /** A string that is just a file name is a file that the program handles, and no page. */
  private static final Pattern FILE_LITERAL = Pattern.compile("\"[\\w-]+\\.md\"");

  private static final Pattern HEADING_IN_PAGE =
      Pattern.compile("\"([^\"\\n]+)\" in ([\\w./-]+\\.md)\\b");
  private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(/?\\*|//).*");
  private static final Pattern TEST_NAME =
      Pattern.compile("\\b([A-Z]\\w*[a-z](?:Test|IT))\\b(?:[.#](\\w+))?");
  private static final Pattern SETTING = Pattern.compile("--set[ =]['\"]?(?!(?i:key)=)([\\w.-]+)=");

  private final Path root;
  private final List<Path> files;
  private final List<String> problems = new ArrayList<>();
  private final Set<String> settings =
      Arrays.stream(Setting.values()).map(Setting::key).collect(Collectors.toSet());
  private final CommandLine commands;

  private DocsCheck(Path root) throws IOException {
    this.root = root;
    this.files = files(root);
    PrintStream none =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    commands = OpsMain.commandLine(new Console(none, none, false, () -> 0, Map.of()));
  }

  /** One line for each problem, beginning with its file. */
  static List<String> problems(Path root) throws IOException {
    DocsCheck check = new DocsCheck(root);

    for (Path file : check.files) {
      String name = file.getFileName().toString();
      if (name.endsWith(".md")) {
        check.page(Page.read(file));
      } else if (!BINARY.matcher(name).matches() && Files.size(file) < MAX_SOURCE_BYTES) {
        check.source(file);
      }
    }
    return check.problems;
  }

  /** All files below a directory, except those of builds and tools. */
  static List<Path> files(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.sorted().toList()) {
        if (Files.isRegularFile(child)) {
          files.add(child);
        } else if (Files.isDirectory(child)
            && !child
                .getFileName()
                .toString()
                .matches("target|node_modules|\\.(?!ci$|config$|github$).*")) {
          files.addAll(files(child));
        }
      }
    }
    return files;
  }

  private void page(Page page) throws IOException {
    Path file = page.file();
    for (String link : page.relativeLinks()) {
      link(file, file.getParent(), link);
    }
    for (Page.Example example : page.examples()) {
      commands(file, example.line(), /* complete= */ true);
      names(file, example.line());
    }
    for (String span : page.codeSpans()) {
      commands(file, span, /* complete= */ false);
      names(file, span);
    }
  }

  /** Of a test, only the comments count: one that reads a missing page fails by itself. */
  private void source(Path file) throws IOException {
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    if (root.relativize(file).toString().contains("src/test/")) {
      text = find(COMMENT, text).stream().map(MatchResult::group).collect(Collectors.joining("\n"));
    }
    for (MatchResult name : find(PAGE_NAME, FILE_LITERAL.matcher(text).replaceAll(""))) {
      mention(file, name.group());
    }
    for (MatchResult heading : find(HEADING_IN_PAGE, text)) {
      mention(file, heading.group(2) + "#" + Page.slug(heading.group(1)));
    }
  }

  /** A source names a page from a directory above itself, or where an installation has it. */
  private void mention(Path file, String name) throws IOException {
    String link = name.replaceFirst("^/opt/silkkv/|^\\.?/", "");
    Path base = file.getParent();
    while (!base.equals(root) && !Files.exists(base.resolve(link.split("#", 2)[0]))) {
      base = base.getParent();
    }
    link(file, base, link);
  }

  private void link(Path file, Path base, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? file : base.resolve(parts[0]);
    if (!Files.exists(target)) {
      report(file, "no file " + link);
    } else if (parts.length == 2 && !Page.read(target).anchors().contains(parts[1])) {
      report(file, "no heading " + link);
    }
  }

  /** Parses and never executes. A sentence may name a command without its arguments. */
  private void commands(Path file, String line, boolean complete) {
    for (List<String> arguments : ShellLine.launcherCalls(line)) {
      try {
        commands.parseArgs(arguments.toArray(String[]::new));
      } catch (ParameterException refused) {
        boolean onlyShort =
            refused instanceof MissingParameterException
                && refused.getCommandLine().getUnmatchedArguments().isEmpty();
        if (complete || !onlyShort) {
          report(file, "silkkv " + String.join(" ", arguments) + ": " + refused.getMessage());
        }
      }
    }
  }

  private void names(Path file, String code) throws IOException {
    for (MatchResult setting : find(SETTING, code)) {
      // The --set of a benchmark names a key of its scenario, which need not have a dot.
      boolean ofNode =
          code.contains("silkkv ") ? !code.contains("bench ") : setting.group(1).contains(".");
      if (ofNode && !settings.contains(setting.group(1))) {
        report(file, "no setting " + setting.group(1));
      }
    }
    for (MatchResult test : find(TEST_NAME, code)) {
      if (!exists(test)) {
        report(file, "no test " + test.group());
      }
    }
  }

  private boolean exists(MatchResult test) throws IOException {
    String method = test.group(2);
    for (Path file : files) {
      if (file.endsWith(test.group(1) + ".java")
          && (method == null || Files.readString(file).contains("void " + method + "("))) {
        return true;
      }
    }
    return false;
  }

  private static List<MatchResult> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }

  private void report(Path file, String problem) {
    problems.add(root.relativize(file) + ": " + problem);
  }
}
