package io.silkkv.raftsm.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * The keys that were lately written while changes that commute were pending on them.
 *
 * <p>Such a value belongs to no serial order: another shard may commit the same changes the other
 * way round, and the pending one may have been acknowledged first. So a reader takes a {@link
 * #mark}, finds no commuting lock on its keys, reads, and then asks {@link #since}.
 *
 * <p>Thread-safe. The monitor is a leaf.
 */
public final class Overtakes {
  /** Of the keys that are kept, each with its overhead. */
  private static final int MAX_BYTES = 256 << 10;

  private static final int ITEM_BYTES = 64;

  @GuardedBy("this")
  private final Deque<Slice> newestFirst = new ArrayDeque<>();

  @GuardedBy("this")
  private int bytes;

  /** Written under the monitor. */
  private volatile long count;

  Overtakes() {}

  /** Before the engine shows the key's new value. */
  synchronized void add(Slice key) {
    newestFirst.addFirst(key.copy());
    bytes += ITEM_BYTES + key.length();
    while (bytes > MAX_BYTES) {
      bytes -= ITEM_BYTES + newestFirst.removeLast().length();
    }
    count = count + 1;
  }

  /** Stands for the present. */
  public long mark() {
    return count;
  }

  /** Whether one of the keys that were read may have been overtaken after a mark. */
  public boolean since(long mark, Supplier<Access> read) {
    if (count == mark) {
      return false;
    }
    List<Access.Keys> overtaken;
    synchronized (this) {
      if (count - mark > newestFirst.size()) {
        return true;
      }
      overtaken =
          newestFirst.stream()
              .limit(count - mark)
              .map(key -> new Access.Keys(key, null, true))
              .toList();
    }
    return new Access(overtaken).wouldBlock().test(read.get());
  }
}
