package io.silkkv.resp;

import static io.silkkv.resp.RedisCommand.onKeys;
import static io.silkkv.resp.RedisCommand.reads;
import static io.silkkv.resp.RedisCommand.writes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

/** Commands on strings and counters. Each checks in Redis' order, so that the same error wins. */
final class StringCommands {
  static final List<RedisCommand> ALL =
      List.of(
          reads("get", 2, (keys, args) -> keys.bulk(keys.string(args.get(1)))),
          reads("strlen", 2, (keys, args) -> Reply.of(orEmpty(keys, args).length())),
          reads("getrange", 4, StringCommands::getRange),
          onKeys("mget", -2, Job.Kind.READ, RedisCommand.Keys.ALL, StringCommands::getAll),
          writes("set", -3, StringCommands::set),
          writes("setnx", 3, StringCommands::setAllIfAbsent),
          writes("setex", 4, (keys, args) -> setFor(keys, args, ExpiryOption.EX)),
          writes("psetex", 4, (keys, args) -> setFor(keys, args, ExpiryOption.PX)),
          writes("getset", 3, StringCommands::getAndSet),
          writes("getdel", 2, StringCommands::getAndDelete),
          writes("getex", -2, StringCommands::getAndExpire),
          onKeys("mset", -3, Job.Kind.WRITE, RedisCommand.Keys.PAIRS, StringCommands::setAll),
          onKeys(
              "msetnx",
              -3,
              Job.Kind.WRITE,
              RedisCommand.Keys.PAIRS,
              StringCommands::setAllIfAbsent),
          writes(
              "append",
              3,
              (keys, args) -> write(keys, args, orEmpty(keys, args).length(), args.get(2))),
          writes("setrange", 4, StringCommands::setRange),
          writes("incr", 2, (keys, args) -> Reply.of(keys.add(args.get(1), 1))),
          writes("decr", 2, (keys, args) -> Reply.of(keys.add(args.get(1), -1))),
          writes("incrby", 3, (keys, args) -> Reply.of(keys.add(args.get(1), args.integer(2)))),
          writes("decrby", 3, StringCommands::subtract),
          writes("incrbyfloat", 3, StringCommands::addFloat));

  /** The options of {@code SET} and {@code GETEX}. One may be repeated, but not contradicted. */
  private static final class Options {
    String condition = "";
    String ttlOption = "";
    boolean get;
    int timeIndex;

    Options(Args args, int from, Set<String> flags) {
      int i = from;
      while (i < args.size()) {
        String option = args.option(i++);
        if (ExpiryOption.named(option) != null && i < args.size()) {
          ttlOption = only(ttlOption, option);
          timeIndex = i++;
        } else if (!flags.contains(option)) {
          throw Refusal.syntax();
        } else if (option.equals("get")) {
          get = true;
        } else if (option.equals("nx") || option.equals("xx")) {
          condition = only(condition, option);
        } else {
          ttlOption = only(ttlOption, option);
        }
      }
    }

    private static String only(String earlier, String option) {
      if (!earlier.isEmpty() && !earlier.equals(option)) {
        throw Refusal.syntax();
      }
      return option;
    }

    OptionalLong time(Args args, long now) {
      ExpiryOption form = ExpiryOption.named(ttlOption);
      return form == null
          ? OptionalLong.empty()
          : OptionalLong.of(form.positiveTime(args, timeIndex, now));
    }

    /** Only if there is a {@link #time}. */
    ExpiryOption form() {
      return Objects.requireNonNull(ExpiryOption.named(ttlOption));
    }
  }

  private static final Set<String> SET_FLAGS = Set.of("nx", "xx", "get", "keepttl");

  private StringCommands() {}

  private static Reply set(Draft keys, Args args) {
    String key = args.get(1);
    var options = new Options(args, 3, SET_FLAGS);
    OptionalLong time = options.time(args, keys.now());
    Reply reply = options.get ? keys.bulk(keys.string(key)) : Reply.OK;
    if (!options.condition.isEmpty() && keys.exists(key) != options.condition.equals("xx")) {
      return options.get ? reply : Reply.NIL;
    }
    Value value = new StringValue(args.get(2));
    if (options.ttlOption.equals("keepttl")) {
      keys.update(key, value);
    } else {
      keys.put(key, value, Draft.NO_TTL);
      time.ifPresent(end -> keys.expireAt(key, end, options.form()));
    }
    return reply;
  }

  private static Reply setFor(Draft keys, Args args, ExpiryOption form) {
    long time = form.positiveTime(args, 2, keys.now());
    keys.put(args.get(1), new StringValue(args.get(3)), time - keys.now());
    return Reply.OK;
  }

  private static Reply getAndSet(Draft keys, Args args) {
    CharSequence old = keys.string(args.get(1));
    keys.put(args.get(1), new StringValue(args.get(2)), Draft.NO_TTL);
    return keys.bulk(old);
  }

  private static Reply getAndDelete(Draft keys, Args args) {
    CharSequence old = keys.string(args.get(1));
    if (old != null) {
      keys.delete(args.get(1));
    }
    return keys.bulk(old);
  }

  private static Reply getAndExpire(Draft keys, Args args) {
    String key = args.get(1);
    var options = new Options(args, 2, Set.of("persist"));
    CharSequence value = keys.string(key);
    if (value != null) {
      options.time(args, keys.now()).ifPresent(end -> keys.expireAt(key, end, options.form()));
      if (options.ttlOption.equals("persist")) {
        keys.persist(key);
      }
    }
    return keys.bulk(value);
  }

  private static Reply getAll(Draft keys, Args args) {
    return Reply.array(
        args.from(1),
        key -> keys.get(key) instanceof StringValue string ? keys.bulk(string.chars()) : Reply.NIL);
  }

  private static Reply setAll(Draft keys, Args args) {
    pairs(args).forEach((key, value) -> keys.put(key, value, Draft.NO_TTL));
    return Reply.OK;
  }

  private static Reply setAllIfAbsent(Draft keys, Args args) {
    Map<String, Value> pairs = pairs(args);
    boolean free = pairs.keySet().stream().noneMatch(keys::exists);
    if (free) {
      pairs.forEach((key, value) -> keys.put(key, value, Draft.NO_TTL));
    }
    return Reply.of(free);
  }

  private static Map<String, Value> pairs(Args args) {
    if (args.size() % 2 == 0) {
      throw Refusal.arity(args.name());
    }
    Map<String, Value> pairs = new LinkedHashMap<>();
    for (int i = 1; i < args.size(); i += 2) {
      pairs.put(args.get(i), new StringValue(args.get(i + 1)));
    }
    return pairs;
  }

  private static Reply getRange(Draft keys, Args args) {
    long start = args.integer(2);
    long end = args.integer(3);
    CharSequence text = orEmpty(keys, args);
    long first = Math.max(0, start < 0 ? start + text.length() : start);
    long last = Math.min(text.length() - 1L, Math.max(0, end < 0 ? end + text.length() : end));
    boolean empty = first > last || (start < 0 && end < start);
    return keys.bulk(empty ? "" : text.subSequence((int) first, (int) last + 1));
  }

  private static Reply setRange(Draft keys, Args args) {
    long offset = args.integer(2);
    if (offset < 0) {
      throw new Refusal("ERR offset is out of range");
    }
    String part = args.get(3);
    return part.isEmpty()
        ? Reply.of(orEmpty(keys, args).length())
        : write(keys, args, offset, part);
  }

  private static Reply subtract(Draft keys, Args args) {
    long delta = args.integer(2);
    if (delta == Long.MIN_VALUE) {
      throw new Refusal("ERR decrement would overflow");
    }
    return Reply.of(keys.add(args.get(1), -delta));
  }

  private static Reply addFloat(Draft keys, Args args) {
    CharSequence old = Objects.requireNonNullElse(keys.string(args.get(1)), "0");
    String sum =
        LongDouble.parse(old, LongDouble.NO_FLOAT, keys.effort())
            .plus(LongDouble.parse(args.get(2), LongDouble.NO_FLOAT, keys.effort()));
    keys.update(args.get(1), new StringValue(sum));
    return Reply.bulk(sum);
  }

  private static Reply write(Draft keys, Args args, long offset, String part) {
    StringValue text =
        Objects.requireNonNullElseGet(keys.text(args.get(1)), () -> new StringValue(""));
    text.write(offset, part, keys.effort());
    keys.update(args.get(1), text);
    return Reply.of(text.bytes());
  }

  private static CharSequence orEmpty(Draft keys, Args args) {
    return Objects.requireNonNullElse(keys.string(args.get(1)), "");
  }
}
