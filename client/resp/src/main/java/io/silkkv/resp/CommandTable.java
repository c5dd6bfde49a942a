package io.silkkv.resp;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All commands that the gateway knows. */
final class CommandTable {
  private static final Map<String, RedisCommand> BY_NAME =
      Stream.of(
              ConnectionCommands.ALL,
              ServerCommands.ALL,
              StringCommands.ALL,
              KeyCommands.ALL,
              HashCommands.ALL,
              ScriptCommands.ALL,
              Scans.ALL)
          .flatMap(List::stream)
          .collect(Collectors.toUnmodifiableMap(RedisCommand::name, command -> command));

  private static final Set<String> CONTAINERS =
      BY_NAME.keySet().stream()
          .filter(name -> name.contains("|"))
          .map(name -> name.substring(0, name.indexOf('|')))
          .collect(Collectors.toUnmodifiableSet());

  private CommandTable() {}

  /** By name, with subcommands. */
  static List<RedisCommand> all() {
    return BY_NAME.values().stream().sorted(Comparator.comparing(RedisCommand::name)).toList();
  }

  static @Nullable RedisCommand named(String name) {
    return BY_NAME.get(name);
  }

  static @Nullable RedisCommand find(Args args) {
    String name = args.name();
    if (name.contains("|")) {
      return null;
    }
    return named(fullName(name, args));
  }

  /** The name of a request's command, with its subcommand if the gateway knows of any. */
  static String fullName(String name, Args args) {
    return args.size() > 1 && CONTAINERS.contains(name) ? name + "|" + args.option(1) : name;
  }

  /** Why {@link #find} found nothing. */
  static Refusal unknown(Args args) {
    if (CONTAINERS.contains(args.name())) {
      return args.size() == 1
          ? Refusal.arity(args.name())
          : new Refusal("ERR unknown subcommand '" + args.shown(1) + "'. Try COMMAND LIST.");
    }
    var first = new StringBuilder();
    for (int i = 1; i < args.size() && first.length() < Args.SHOWN; i++) {
      String word = args.shown(i).split("\0", 2)[0];
      first.append(
          "'" + word.substring(0, Math.min(word.length(), Args.SHOWN - first.length())) + "' ");
    }
    return new Refusal(
        "ERR unknown command '" + args.shown(0) + "', with args beginning with: " + first);
  }
}
