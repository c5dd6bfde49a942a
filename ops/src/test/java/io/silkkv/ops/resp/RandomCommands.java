package io.silkkv.ops.resp;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * Commands, right and wrong, on a few keys of one connection, in three databases. TTLs are over at
 * once, or differ by half an hour at least, so that time decides no reply.
 */
final class RandomCommands {
  /** A capital letter stands for a random word, and a question mark for half of the time. */
  private static final List<String> ANYWHERE =
      forms(
          """
          get K, get K, strlen K, getrange K I I, mget K K? K?, set K V, set K N, set K D, set K V O O? O?,
          set K V ex S O?, set K V O? px M, set K V exat A, set K V pxat P O?, set K V ex S px M, setnx K V,
          setex K S V, psetex K M V, getset K V, getdel K, getex K O?, getex K ex S, getex K pxat P,
          mset K V, mset K N K V, msetnx K V K N, append K V, setrange K I V, incr K, decr K, incrby K N,
          decrby K N, incrbyfloat K D, del K, del K K? K?, unlink K K?, exists K K? K?, type K, rename K K,
          renamenx K K, persist K, expire K S C? C?, pexpire K M C?, expireat K A C?, pexpireat K P C?,
          hset K F V, hset K F N F D, hmset K F V F N, hsetnx K F V, hget K F, hmget K F F?, hgetall K,
          hdel K F F?, hexists K F, hlen K, hkeys K, hvals K, hstrlen K F, hincrby K F N, hincrbyfloat K F D,
          hscan K 0, hscan K 0 match G, hscan K x, hscan K 0 count I, ping V?, echo V, select B,
          unwatch, client getname, nosuch V? V?\
          """);

  private static final List<String> OUTSIDE =
      forms(
          """
          ttl K, pttl K, expiretime K, pexpiretime K, watch K K?, multi, multi, exec, discard, keys W,
          client setname F\
          """);

  private static final List<String> INSIDE =
      forms("exec, exec, exec, exec, exec, exec, discard, multi, watch K");
  private static final List<String> NUMBERS =
      List.of(
          "0",
          "1",
          "-1",
          "7",
          "-30",
          "1000",
          "007",
          "+1",
          "-0",
          " 1",
          "",
          "9223372036854775807",
          "-9223372036854775808",
          "9223372036854775808");
  private static final List<String> FLOATS =
      List.of(
          "0.1", "-0.3", "10.5", "5.0e3", "1e-9", ".5", "3.", "1e17", "inf", "nan", "1e", "1e5000",
          "0x1.8p1", "1 ");
  private static final List<String> TEXTS =
      List.of("", "a", "some text", "\r\n", "\377RESP\0", "\377RESP\0h", "\377RESP", "\303\251");
  private static final List<String> GLOBS =
      List.of("*", "?", "f*", "[a-f]*", "[^f]*", "*[12]", "f\\1", "[f", "*?*1", "[2-1f]?", "\\");
  private static final long HOUR = 3600;

  private final RandomGenerator random;
  private final String suffix;
  private final long startSeconds;
  private long ttls;
  private boolean inTransaction;

  RandomCommands(RandomGenerator random, int connection, long startSeconds) {
    this.random = random;
    this.suffix = connection + ":";
    this.startSeconds = startSeconds;
  }

  private static List<String> forms(String list) {
    return List.of(list.split(",\\s+", -1));
  }

  List<String> next() {
    boolean special = random.nextInt(6) == 0;
    List<String> words = new ArrayList<>();
    for (String part : any(!special ? ANYWHERE : inTransaction ? INSIDE : OUTSIDE).split(" ", -1)) {
      if (!part.endsWith("?") || random.nextBoolean()) {
        words.add(Character.isUpperCase(part.charAt(0)) ? word(part.charAt(0)) : part);
      }
    }
    if (special) {
      inTransaction =
          words.get(0).equals("multi") || (inTransaction && words.get(0).equals("watch"));
    } else if (words.get(0).equals("select")) {
      // Always valid: after a refused one, the gateway deliberately differs from Redis.
      return words;
    } else if (random.nextInt(40) == 0 && words.size() > 1) {
      words.remove(words.size() - 1);
    } else if (random.nextInt(40) == 0) {
      words.add(word('K'));
    }
    if (random.nextBoolean()) {
      words.set(0, words.get(0).toUpperCase(Locale.ROOT));
    }
    return special || random.nextInt(10) > 0 ? words : script(words);
  }

  private List<String> script(List<String> command) {
    List<String> keys = command.stream().filter(word -> word.contains(suffix)).toList();
    // An unknown command aborts a script, which deliberately differs from Redis.
    return keys.isEmpty() || command.get(0).equalsIgnoreCase("nosuch") || random.nextInt(8) == 0
        ? RandomScripts.pure(random)
        : RandomScripts.around(command, keys, random);
  }

  private String word(char kind) {
    return switch (kind) {
      case 'K' -> any(List.of("a", "h", "p", "z")) + suffix + random.nextInt(3);
      case 'W' -> any(List.of("a", "z")) + suffix + any(GLOBS);
      case 'B' -> any(List.of("0", "0", "1", "15"));
      case 'F' -> any(List.of("f1", "f2", "g1", "f", "a b"));
      case 'V' -> any(random.nextInt(3) == 0 ? NUMBERS : TEXTS);
      case 'N' -> any(NUMBERS);
      case 'D' ->
          random.nextBoolean() ? any(FLOATS) : Double.toString(random.nextDouble(-1000, 1000));
      case 'I' -> random.nextInt(20) == 0 ? "x" : Integer.toString(random.nextInt(-12, 12));
      case 'O' -> any(List.of("nx", "XX", "get", "keepttl", "persist"));
      case 'C' -> any(List.of("nx", "xx", "GT", "lt"));
      case 'G' -> any(GLOBS);
      case 'S' -> time(0, 1);
      case 'M' -> time(0, 1000);
      case 'A' -> time(startSeconds + HOUR / 2, 1);
      case 'P' -> time(startSeconds + HOUR / 2, 1000);
      default -> throw new IllegalArgumentException("no kind of word: " + kind);
    };
  }

  private String time(long baseSeconds, int unitsPerSecond) {
    if (random.nextInt(8) == 0) {
      return any(List.of("0", "-5", "x", "9223372036854775808"));
    }
    long hours = 1 + ++ttls * 7919 % 100_003;
    return Long.toString((baseSeconds + hours * HOUR) * unitsPerSecond);
  }

  private String any(List<String> words) {
    return words.get(random.nextInt(words.size()));
  }
}
