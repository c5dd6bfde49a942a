package io.silkkv.resp;

import static io.silkkv.resp.RedisCommand.local;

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

  static final List<RedisCommand> ALL =
      List.of(
          local("time", 1, (session, args) -> time(session.shared().clock().instant())),
          local("info", -1, (session, args) -> Info.of(session).reply(args)),
          local("config|get", -3, ServerCommands::config),
          local("command", -1, (session, args) -> CommandCatalog.DESCRIBED),
          local("command|count", 2, (session, args) -> Reply.of(CommandCatalog.COUNT)),
          local("command|list", 2, (session, args) -> CommandCatalog.NAMES),
          local(
              "command|info",
              -2,
              (session, args) ->
                  args.size() == 2
                      ? CommandCatalog.DESCRIBED
                      : CommandCatalog.describe(asked(args, 2))),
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
                Integer.toString(session.shared().settings().databases().all().size()),
                "maxmemory",
                "0",
                "maxmemory-policy",
                "noeviction",
                "notify-keyspace-events",
                "",
                "timeout",
                "0",
                "maxclients",
                Integer.toString(session.shared().settings().maxConnections()),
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
}
