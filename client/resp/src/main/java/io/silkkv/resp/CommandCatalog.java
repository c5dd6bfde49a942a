package io.silkkv.resp;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The replies of {@code COMMAND}, which never change. */
final class CommandCatalog {
  private static final List<String> ALL =
      CommandTable.all().stream().map(RedisCommand::name).toList();
  private static final List<String> TOP =
      ALL.stream().map(name -> name.replaceFirst("\\|.*", "")).distinct().toList();
  private static final Map<String, Reply> BY_NAME =
      Stream.concat(ALL.stream(), TOP.stream())
          .distinct()
          .collect(Collectors.toUnmodifiableMap(name -> name, CommandCatalog::description));

  static final int COUNT = TOP.size();
  static final Reply NAMES = Reply.bulks(ALL);
  static final Reply DESCRIBED = describe(TOP);

  private CommandCatalog() {}

  static Reply describe(List<String> names) {
    return Reply.array(names, name -> BY_NAME.getOrDefault(name, Reply.NIL));
  }

  /** Name, arity, flags, first key, last key, step, categories, tips, key specs, subcommands. */
  private static Reply description(String name) {
    RedisCommand command = CommandTable.named(name);
    String parent = name + "|";
    List<Reply> subcommands =
        ALL.stream()
            .filter(other -> other.startsWith(parent))
            .map(CommandCatalog::description)
            .toList();

    RedisCommand.OnKeys data =
        command != null && command.action() instanceof RedisCommand.OnKeys keys ? keys : null;
    Reply none = Reply.set(List.of());
    return Reply.array(
        Reply.bulk(name),
        Reply.of(command == null ? -2 : command.arity()),
        data == null
            ? none
            : Reply.set(List.of(Reply.status(data.kind() == Job.Kind.READ ? "readonly" : "write"))),
        Reply.of(data != null),
        Reply.of(data == null ? 0 : data.keys().last()),
        Reply.of(data == null ? 0 : data.keys().step()),
        none,
        none,
        none,
        Reply.array(subcommands));
  }
}
