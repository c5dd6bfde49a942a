package io.silkkv.engine.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of objects that are costly to derive from a block, such as zstd dictionaries; one
 * for each table. Thread-safe.
 */
final class DerivedObjects {
  private final int max;

  @GuardedBy("this")
  private final Map<Long, Object> byTable = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * @param max to keep
   */
  DerivedObjects(int max) {
    this.max = max;
  }

  Object get(long cacheId, Supplier<?> make) {
    Object ready = find(cacheId);
    if (ready == null) {
      // Not under a lock: two that come at once make it twice.
      ready = make.get();
      put(cacheId, ready);
    }
    return ready;
  }

  private synchronized @Nullable Object find(long cacheId) {
    return byTable.get(cacheId);
  }

  private synchronized void put(long cacheId, Object derived) {
    byTable.put(cacheId, derived);
    if (byTable.size() > max) {
      byTable.remove(byTable.keySet().iterator().next());
    }
  }

  synchronized void forget(long cacheId) {
    byTable.remove(cacheId);
  }
}
