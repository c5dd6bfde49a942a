package io.silkkv.ops;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Suggests the commands that have a subcommand or option which a user gave to another one. picocli
 * suggests by spelling alone.
 */
final class Suggestions {
  private static final int MAX_SUGGESTIONS = 6;

  /** Our words for those of other stores and of the shell. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "set", "put", "delete", "del", "rm", "del", "ls", "scan", "list", "scan", "keys", "scan",
          "start", "up");

  private Suggestions() {}

  /** Lines about the first word that a command could not use; empty when no other has it. */
  static String after(CommandLine failed) {
    List<String> unmatched = failed.getUnmatchedArguments();
    if (unmatched.isEmpty()) {
      return "";
    }
    String word = unmatched.get(0).split("=", 2)[0];
    if (!word.startsWith("--")) {
      List<String> names = List.of(word, SYNONYMS.getOrDefault(word, word));
      return list(
          "'"
              + failed.getCommandSpec().qualifiedName()
              + "' has no command '"
              + word
              + "'. Did you mean:",
          below(failed).filter(command -> names.contains(command.getCommandName())));
    }
    CommandLine family = failed.getParent();
    if (family == null || family.getParent() == null) {
      return "";
    }
    return list(
        "Unknown option: '" + word + "'. These commands have it:",
        below(family).filter(command -> command.getCommandSpec().optionsMap().containsKey(word)));
  }

  private static Stream<CommandLine> below(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
  }

  private static String list(String title, Stream<CommandLine> commands) {
    String lines =
        commands
            .limit(MAX_SUGGESTIONS)
            .map(CommandLine::getCommandSpec)
            .map(spec ->
                "  "
                    + spec.qualifiedName()
                    + ": "
                    + String.join(" ", spec.usageMessage().description())
                    + "\n")
            .collect(Collectors.joining());
    return lines.isEmpty() ? "" : title + "\n" + lines;
  }
}
