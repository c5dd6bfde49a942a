package io.silkkv.ops.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the calls of the launcher in a line of shell. */
final class ShellLine {
  private static final String OPERATOR = "[0-9]?[<>]+|[|;&()]";
  private static final Pattern TOKEN =
      Pattern.compile("#.*|" + OPERATOR + "|(?:'[^']*'|\"[^\"]*\"|[^\\s|;&()<>'\"])+");

  /** What may stand before a program. Elsewhere "silkkv" is a user, a unit or a namespace. */
  private static final Pattern BEFORE_PROGRAM =
      Pattern.compile("(\\w+=\\S* )*(sudo (-u \\S+ )?|docker .*exec \\S+ |kubectl .* -- )?");

  private ShellLine() {}

  /** The arguments of each call, without quotes. */
  static List<List<String>> launcherCalls(String line) {
    List<List<String>> calls = new ArrayList<>();
    for (List<String> words : commands(line)) {
      StringBuilder before = new StringBuilder();
      for (int i = 0; i < words.size() - 1; i++) {
        if (words.get(i).matches("(.*/)?silkkv") && BEFORE_PROGRAM.matcher(before).matches()) {
          calls.add(words.subList(i + 1, words.size()));
        }
        before.append(words.get(i).replace(' ', '_')).append(' ');
      }
    }
    return calls;
  }

  private static List<List<String>> commands(String line) {
    List<List<String>> commands = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (String token : TOKEN.matcher(line).results().map(MatchResult::group).toList()) {
      if (token.matches(OPERATOR)) {
        commands.add(words);
        words = new ArrayList<>();
      } else if (!token.startsWith("#")) {
        words.add(token.replaceAll("'([^']*)'|\"([^\"]*)\"", "$1$2"));
      }
    }
    commands.add(words);
    return commands;
  }
}
