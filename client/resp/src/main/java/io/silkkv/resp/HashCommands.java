package io.silkkv.resp;

import static io.silkkv.resp.RedisCommand.reads;
import static io.silkkv.resp.RedisCommand.writes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Commands on hashes. Each checks in Redis' order, so that the same error wins. */
final class HashCommands {
  static final List<RedisCommand> ALL =
      List.of(
          writes("hset", -4, (keys, args) -> Reply.of(set(keys, args))),
          writes(
              "hmset",
              -4,
              (keys, args) -> {
                set(keys, args);
                return Reply.OK;
              }),
          writes(
              "hsetnx",
              4,
              (keys, args) -> Reply.of(field(keys, args) == null && set(keys, args) > 0)),
          writes("hdel", -3, HashCommands::delete),
          writes("hincrby", 4, HashCommands::add),
          writes("hincrbyfloat", 4, HashCommands::addFloat),
          reads("hget", 3, (keys, args) -> keys.bulk(field(keys, args))),
          reads("hexists", 3, (keys, args) -> Reply.of(field(keys, args) != null)),
          reads(
              "hstrlen",
              3,
              (keys, args) -> Reply.of(Objects.requireNonNullElse(field(keys, args), "").length())),
          reads("hmget", -3, HashCommands::getAll),
          reads("hgetall", 2, (keys, args) -> Reply.map(all(keys, args, true, true))),
          reads("hlen", 2, (keys, args) -> Reply.of(keys.hash(args.get(1)).size())),
          reads("hkeys", 2, (keys, args) -> Reply.array(all(keys, args, true, false))),
          reads("hvals", 2, (keys, args) -> Reply.array(all(keys, args, false, true))),
          reads("hscan", -3, HashCommands::scan));

  /** Up to so many fields, a scan returns all at once, as in Redis. */
  private static final int FEW_FIELDS = 512;

  /** A whole scan fetches its hash about so often at most. */
  private static final int MAX_FETCHES = 16;

  private HashCommands() {}

  private static int set(Draft keys, Args args) {
    if (args.size() % 2 == 1) {
      throw Refusal.arity(args.name());
    }
    Map<String, String> changes = new LinkedHashMap<>();
    for (int i = 2; i < args.size(); i += 2) {
      changes.put(args.get(i), args.get(i + 1));
    }
    return put(keys, args.get(1), changes);
  }

  private static int put(Draft keys, String key, Map<String, String> changes) {
    HashValue hash = keys.hash(key);
    int added = hash.putAll(changes);
    keys.update(key, hash);
    return added;
  }

  private static Reply delete(Draft keys, Args args) {
    HashValue hash = keys.hash(args.get(1));
    int removed = 0;
    for (String field : args.from(2)) {
      removed += hash.remove(field) ? 1 : 0;
    }
    if (removed > 0 && hash.size() == 0) {
      keys.delete(args.get(1));
    } else if (removed > 0) {
      keys.update(args.get(1), hash);
    }
    return Reply.of(removed);
  }

  private static Reply add(Draft keys, Args args) {
    long delta = args.integer(3);
    long sum =
        Draft.sum(Args.integer(number(keys, args), "ERR hash value is not an integer"), delta);
    put(keys, args.get(1), Map.of(args.get(2), Long.toString(sum)));
    return Reply.of(sum);
  }

  private static Reply addFloat(Draft keys, Args args) {
    LongDouble delta = LongDouble.parse(args.get(3), LongDouble.NO_FLOAT, keys.effort());
    if (delta.value() == null) {
      throw new Refusal("ERR value is NaN or Infinity");
    }
    String sum =
        LongDouble.parse(number(keys, args), "ERR hash value is not a float", keys.effort())
            .plus(delta);
    put(keys, args.get(1), Map.of(args.get(2), sum));
    return Reply.bulk(sum);
  }

  private static Reply getAll(Draft keys, Args args) {
    HashValue hash = keys.hash(args.get(1));
    return Reply.array(args.from(2), field -> keys.bulk(hash.get(field)));
  }

  private static List<Reply> all(Draft keys, Args args, boolean fields, boolean values) {
    List<Reply> found = new ArrayList<>();
    keys.hash(args.get(1))
        .forEach((field, value) -> {
          if (fields) {
            found.add(keys.bulk(field));
          }
          if (values) {
            found.add(keys.bulk(value));
          }
        });
    return found;
  }

  private static Reply scan(Draft keys, Args args) {
    long cursor = Scans.cursor(args.get(2));
    HashValue hash = keys.hash(args.get(1));
    List<Reply> found = new ArrayList<>();
    long next = 0;
    if (hash.size() > 0) {
      Scans.Filter filter = Scans.Filter.parse(args, 3);
      keys.effort().spend(filter.glob().setupSteps());
      BiConsumer<CharSequence, CharSequence> matching =
          (field, value) -> {
            keys.effort().spend(filter.glob().steps(field));
            if (filter.glob().matches(field)) {
              found.add(keys.bulk(field));
              found.add(keys.bulk(value));
            }
          };
      if (hash.size() <= FEW_FIELDS) {
        hash.forEach(matching);
      } else {
        int least = keys.isCached(args.get(1)) ? 0 : hash.size() / MAX_FETCHES;
        next = hash.scan(cursor, Math.max(least, filter.count()), matching);
      }
    }
    return Reply.array(Reply.bulk(Long.toString(next)), Reply.array(found));
  }

  private static @Nullable CharSequence field(Draft keys, Args args) {
    return keys.hash(args.get(1)).get(args.get(2));
  }

  private static CharSequence number(Draft keys, Args args) {
    return Objects.requireNonNullElse(field(keys, args), "0");
  }
}
