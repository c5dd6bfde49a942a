package io.silkkv.resp;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Where the keys of Redis' numbered databases are stored in the cluster.
 *
 * <pre>
 * stored   := prefix key                      database 0, unless the key begins with reserved
 *           | prefix reserved "00/" key       database 0, if it does
 *           | prefix reserved number "/" key  number: "01" to "15"
 *           | prefix reserved name            the gateways' own data; name begins with a letter
 * reserved := "~silkkv/"
 * </pre>
 *
 * <p>So a grant or a backup of the prefix covers all databases. Within a database, stored keys have
 * the same order as the client's keys. All strings are {@link Bytes}. Immutable.
 */
final class Databases {
  static final int COUNT = 16;

  private static final String RESERVED = "~silkkv/";

  private final String prefix;
  private final String reserved;
  private final List<Database> all;

  Databases(String prefix) {
    this.prefix = prefix;
    this.reserved = prefix + RESERVED;
    this.all = IntStream.range(0, COUNT).mapToObj(number -> new Database(number)).toList();
  }

  Database first() {
    return all.get(0);
  }

  /** The database that an argument of {@code SELECT} names; null if there is none. */
  @Nullable Database named(String number) {
    long index = Args.parse(number).orElse(-1);
    return index >= 0 && index < COUNT ? all.get((int) index) : null;
  }

  /** The database of a stored key within {@link #ranges}. */
  Database of(String stored) {
    return stored.startsWith(reserved)
        ? all.stream().filter(each -> stored.startsWith(each.start)).findAny().orElse(first())
        : first();
  }

  /** A stored key that belongs to no database, and that no flush deletes. */
  String internal(String name) {
    return reserved + name;
  }

  /** The stored keys of all databases, in order. */
  List<KeyRange> ranges() {
    return rangesBelow(COUNT);
  }

  private List<KeyRange> rangesBelow(int number) {
    return List.of(
        new KeyRange(prefix, startOf(number)),
        new KeyRange(KeyRange.ofPrefix(reserved).end(), KeyRange.ofPrefix(prefix).end()));
  }

  private String startOf(int number) {
    return reserved + (number < 10 ? "0" : "") + number + "/";
  }

  /** Translates between a client's keys and stored keys. */
  final class Database {
    final int number;
    private final String start;

    private Database(int number) {
      this.number = number;
      this.start = startOf(number);
    }

    String stored(String key) {
      return (number == 0 && !key.startsWith(RESERVED) ? prefix : start) + key;
    }

    List<String> stored(List<String> keys) {
      return keys.size() == 1
          ? List.of(stored(keys.get(0)))
          : keys.stream().map(this::stored).toList();
    }

    String key(String stored) {
      return stored.substring((stored.startsWith(start) ? start : prefix).length());
    }

    /** Where the keys are stored that begin with {@code common} and are not below {@code from}. */
    List<KeyRange> ranges(String common, String from) {
      return (number == 0 ? rangesBelow(1) : List.of(KeyRange.ofPrefix(start)))
          .stream()
              .map(range -> range.within(KeyRange.ofPrefix(stored(common))).from(stored(from)))
              .filter(range -> !range.isEmpty())
              .toList();
    }
  }
}
