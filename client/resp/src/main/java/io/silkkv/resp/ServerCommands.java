package io.silkkv.resp;

import static io.silkkv.resp.Command.local;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Commands with which clients and tools ask about the server. */
final class ServerCommands {
  /** Whose behaviour the commands have. Clients choose their commands by it. */
  static final String REDIS_VERSION = "7.0.15";

  static final List<Command> ALL =
      List.of(
          local("time", 1, (session, args) -> time(session.around().clock().instant())),
          local("info", -1, Info::reply),
          local("config|get", -3, ServerCommands::config),
          local("command", -1, (session, args) -> describeAll()),
          local("command|count", 2, (session, args) -> Reply.of(topNames().size())),
          local(
              "command|list",
              2,
              (session, args) -> Reply.bulks(Commands.all().stream().map(Command::name).toList())),
          local(
              "command|info",
              -2,
              (session, args) -> args.size() == 2 ? describeAll() : describe(args)),
          local("command|docs", -2, (session, args) -> Reply.map(List.of())));

  /** Names or patterns of one command. */
  private static final int MAX_ASKED = 256;

  private ServerCommands() {}

  private static Reply time(Instant now) {
    return Reply.bulks(
        List.of(
            Long.toString(now.getEpochSecond()),
            Integer.toString(now.get(ChronoField.MICRO_OF_SECOND))));
  }

  private static Reply config(Session session, Args args) {
    var settings =
        new TreeMap<>(
            Map.of(
                "appendonly",
                "yes",
                "appendfsync",
                "always",
                "save",
                "",
                "databases",
                Integer.toString(session.around().settings().databases().all().size()),
                "maxmemory",
                "0",
                "maxmemory-policy",
                "noeviction",
                "notify-keyspace-events",
                "",
                "timeout",
                "0",
                "maxclients",
                Integer.toString(session.around().settings().maxConnections()),
                "proto-max-bulk-len",
                Integer.toString(RequestParser.MAX_WORD_BYTES)));
    List<Glob> patterns = asked(args, 2).stream().map(Glob::new).toList();
    settings
        .keySet()
        .removeIf(name -> patterns.stream().noneMatch(pattern -> pattern.matches(name)));
    return Reply.map(
        settings.entrySet().stream()
            .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
            .map(Reply::bulk)
            .toList());
  }

  static List<String> asked(Args args, int from) {
    if (args.size() - from > MAX_ASKED) {
      throw new Refusal("ERR ask for at most " + MAX_ASKED + " names at a time");
    }
    return IntStream.range(from, args.size()).mapToObj(args::option).toList();
  }

  private static List<String> topNames() {
    return Commands.all().stream()
        .map(command -> command.name().replaceFirst("\\|.*", ""))
        .distinct()
        .toList();
  }

  private static Reply describeAll() {
    return Reply.array(topNames().stream().map(ServerCommands::describe).toList());
  }

  private static Reply describe(Args args) {
    return Reply.array(asked(args, 2).stream().map(ServerCommands::describe).toList());
  }

  /** Name, arity, flags, first key, last key, step, categories, tips, key specs, subcommands. */
  private static Reply describe(String name) {
    Command command = Commands.named(name);
    String parent = name + "|";
    List<Reply> subcommands =
        Commands.all().stream()
            .map(Command::name)
            .filter(other -> other.startsWith(parent))
            .map(ServerCommands::describe)
            .toList();
    if (command == null && subcommands.isEmpty()) {
      return Reply.NIL;
    }
    Command.OnKeys data =
        command != null && command.action() instanceof Command.OnKeys keys ? keys : null;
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
