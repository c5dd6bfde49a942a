package io.silkkv.engine.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The numbers by which the cache knows files. Hard links of one file share a number while any of
 * them is open, so a new shard finds the blocks that its parents have read. No number is given to a
 * second file. Holds one entry for each open file. Thread-safe; the monitor is a leaf.
 */
final class CacheIds {
  private record Shared(Object identity, int readers, @Nullable Object value) {}

  @GuardedBy("this")
  private final Map<Object, Long> byIdentity = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, Shared> shared = new HashMap<>();

  @GuardedBy("this")
  private long last;

  synchronized long next() {
    return ++last;
  }

  synchronized long acquire(Object identity) {
    long id = byIdentity.computeIfAbsent(identity, unknown -> next());
    Shared before = shared.get(id);
    shared.put(
        id,
        before == null
            ? new Shared(identity, 1, null)
            : new Shared(identity, before.readers() + 1, before.value()));
    return id;
  }

  /** The first value that was passed for a file, as long as it is open. */
  synchronized Object share(long id, Object own) {
    Shared before = shared.get(id);
    if (before == null) {
      return own;
    }
    Object first = before.value() == null ? own : before.value();
    shared.put(id, new Shared(before.identity(), before.readers(), first));
    return first;
  }

  /** Returns whether that was the file's last reader. */
  synchronized boolean release(long id) {
    Shared before = shared.remove(id);
    if (before == null) {
      return true;
    }
    if (before.readers() == 1) {
      byIdentity.remove(before.identity());
      return true;
    }
    shared.put(id, new Shared(before.identity(), before.readers() - 1, before.value()));
    return false;
  }
}
