package io.silkkv.resp;

import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the keys of Redis' numbered databases are stored in the cluster.
 *
 * <pre>
 * stored := prefix key              database 0
 *         | second number "/" key   number: "01" to "15"
 *         | second name             the gateways' own data; name begins with a letter
 * second := the prefix, with the byte 0xFF inserted before its last byte
 * </pre>
 *
 * <p>Database 0 can have any key under the prefix, so all else needs a <em>second prefix</em>.
 * Prefixes are UTF-8, which never contains 0xFF. So any other prefix that covers the second one
 * covers the first too, and gateways with disjoint prefixes share no key. The empty prefix allows
 * no second one, and has only database 0.
 *
 * <p>All strings are {@link Bytes}. Immutable.
 */
final class Databases {
  private static final int COUNT = 16;

  private final @Nullable String second;
  private final List<Database> all;

  Databases(String prefix) {
    List<Database> databases = new ArrayList<>(List.of(new Database(0, prefix)));
    int last = prefix.length() - 1;
    second = last < 0 ? null : prefix.substring(0, last) + '\377' + prefix.charAt(last);
    for (int number = 1; second != null && number < COUNT; number++) {
      databases.add(new Database(number, second + (number < 10 ? "0" : "") + number + "/"));
    }
    all = List.copyOf(databases);
  }

  List<Database> all() {
    return all;
  }

  Database first() {
    return all.get(0);
  }

  /** The database that an argument of {@code SELECT} names; null if there is none. */
  @Nullable Database named(String number) {
    long index = Args.parse(number).orElse(-1);
    return index >= 0 && index < all.size() ? all.get((int) index) : null;
  }

  /** The database that holds a stored key. */
  Database of(String stored) {
    return all.stream().filter(each -> stored.startsWith(each.start)).findAny().orElseThrow();
  }

  /** A stored key that belongs to no database; null if the prefix is empty. */
  @Nullable String internal(String name) {
    return second == null ? null : second + name;
  }

  /** The stored keys of all databases but 0; empty if there are no others. */
  List<StoredRange> otherRanges() {
    return all.size() == 1
        ? List.of()
        : List.of(new StoredRange(all.get(1).start, all.get(COUNT - 1).range("").end()));
  }

  /** Translates between a client's keys and stored keys. */
  static final class Database {
    final int number;
    private final String start;

    private Database(int number, String start) {
      this.number = number;
      this.start = start;
    }

    String stored(String key) {
      return start + key;
    }

    /** Distinct. It ends with the first key that exceeds a transaction. */
    Collection<String> stored(List<String> keys) {
      if (keys.size() == 1) {
        return List.of(stored(keys.get(0)));
      }
      Set<String> distinct = new LinkedHashSet<>();
      for (int i = 0; i < keys.size() && distinct.size() <= Limits.TRANSACTION_KEYS; i++) {
        distinct.add(stored(keys.get(i)));
      }
      return distinct;
    }

    String key(String stored) {
      return stored.substring(start.length());
    }

    /** Where the keys that begin with {@code common} are stored. */
    StoredRange range(String common) {
      return StoredRange.ofPrefix(stored(common));
    }
  }
}
