package io.silkkv.resp;

import static io.silkkv.resp.RedisCommand.onKeys;
import static io.silkkv.resp.RedisCommand.reads;
import static io.silkkv.resp.RedisCommand.writes;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Commands on keys of any type, and on their TTLs. */
final class KeyCommands {
  static final List<RedisCommand> ALL =
      List.of(
          onKeys(
              "del",
              -2,
              Job.Kind.DELETE,
              RedisCommand.Keys.ALL,
              (keys, args) -> delete(keys, args.from(1))),
          onKeys(
              "unlink",
              -2,
              Job.Kind.DELETE,
              RedisCommand.Keys.ALL,
              (keys, args) -> delete(keys, args.from(1))),
          onKeys(
              "exists",
              -2,
              Job.Kind.READ,
              RedisCommand.Keys.ALL,
              (keys, args) -> Reply.of(args.from(1).stream().filter(keys::exists).count())),
          reads("type", 2, KeyCommands::type),
          onKeys(
              "rename",
              3,
              Job.Kind.WRITE,
              RedisCommand.Keys.TWO,
              (keys, args) -> rename(keys, args, true)),
          onKeys(
              "renamenx",
              3,
              Job.Kind.WRITE,
              RedisCommand.Keys.TWO,
              (keys, args) -> rename(keys, args, false)),
          writes("persist", 2, (keys, args) -> Reply.of(keys.persist(args.get(1)))),
          writes("expire", -3, (keys, args) -> expire(keys, args, ExpiryOption.EX)),
          writes("pexpire", -3, (keys, args) -> expire(keys, args, ExpiryOption.PX)),
          writes("expireat", -3, (keys, args) -> expire(keys, args, ExpiryOption.EXAT)),
          writes("pexpireat", -3, (keys, args) -> expire(keys, args, ExpiryOption.PXAT)),
          reads("ttl", 2, (keys, args) -> timeLeft(keys, args, ExpiryOption.EX)),
          reads("pttl", 2, (keys, args) -> timeLeft(keys, args, ExpiryOption.PX)),
          reads("expiretime", 2, (keys, args) -> timeLeft(keys, args, ExpiryOption.EXAT)),
          reads("pexpiretime", 2, (keys, args) -> timeLeft(keys, args, ExpiryOption.PXAT)));

  private static final Set<String> CONDITIONS = Set.of("nx", "xx", "gt", "lt");

  private KeyCommands() {}

  static Reply delete(Draft keys, List<String> names) {
    int deleted = 0;
    for (String key : names) {
      if (keys.exists(key)) {
        keys.delete(key);
        deleted++;
      }
    }
    return Reply.of(deleted);
  }

  private static Reply type(Draft keys, Args args) {
    Value value = keys.get(args.get(1));
    return Reply.status(value == null ? "none" : value instanceof HashValue ? "hash" : "string");
  }

  private static Reply rename(Draft keys, Args args, boolean replaces) {
    String from = args.get(1);
    String to = args.get(2);
    Value value = keys.get(from);
    if (value == null) {
      throw new Refusal("ERR no such key");
    }
    boolean moves = !from.equals(to) && (replaces || !keys.exists(to));
    if (moves) {
      long left = keys.millisLeft(from);
      keys.put(to, value, Draft.NO_TTL);
      if (left != Draft.NO_TTL) {
        keys.expireAt(to, keys.now() + left, ExpiryOption.PXAT);
      }
      keys.delete(from);
    }
    return replaces ? Reply.OK : Reply.of(moves);
  }

  private static Reply expire(Draft keys, Args args, ExpiryOption form) {
    String key = args.get(1);
    Set<String> conditions = conditions(args);
    long time = form.time(args, 2, keys.now());
    boolean applies =
        keys.exists(key)
            && conditions.stream()
                .allMatch(condition -> holds(condition, keys.millisLeft(key), time, keys.now()));
    if (applies) {
      keys.expireAt(key, time, form);
    }
    return Reply.of(applies);
  }

  private static Set<String> conditions(Args args) {
    Set<String> given = new HashSet<>();
    for (int i = 3; i < args.size(); i++) {
      if (!CONDITIONS.contains(args.option(i))) {
        throw new Refusal("ERR Unsupported option " + args.shown(i));
      }
      given.add(args.option(i));
    }
    if (given.contains("nx") && given.size() > 1) {
      throw new Refusal("ERR NX and XX, GT or LT options at the same time are not compatible");
    } else if (given.contains("gt") && given.contains("lt")) {
      throw new Refusal("ERR GT and LT options at the same time are not compatible");
    }
    return given;
  }

  private static boolean holds(String condition, long millisLeft, long time, long now) {
    boolean mortal = millisLeft != Draft.NO_TTL;
    return switch (condition) {
      case "nx" -> !mortal;
      case "xx" -> mortal;
      case "gt" -> mortal && time > now + millisLeft;
      default -> !mortal || time < now + millisLeft;
    };
  }

  private static Reply timeLeft(Draft keys, Args args, ExpiryOption form) {
    if (!keys.exists(args.get(1))) {
      return Reply.of(-2);
    }
    long left = keys.millisLeft(args.get(1));
    return Reply.of(left == Draft.NO_TTL ? -1 : form.show(left, keys.now()));
  }
}
