package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.raftsm.command.Attempt;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a shard's intents: exclusive on what they write, shared on what they have read.
 *
 * <p>A reader asks <em>before</em> it reads the engine, and waits for the locks that it found then.
 * For readers a lock ends only once the engine has its commit. So they never miss a commit that was
 * acknowledged while it was still votes.
 *
 * <p>An intent <em>lapses</em> when a key that it has read expires. Its commit must seem to come
 * before that, so all its locks are exclusive from then on.
 *
 * <p>Changed under the mutex of the shard's store. The public methods are for any thread, unless
 * they say otherwise.
 */
public final class Locks {
  private final ConcurrentNavigableMap<Slice, List<Lock>> byKey = new ConcurrentSkipListMap<>();
  private final Map<Attempt, Holder> holders = new HashMap<>();

  /** Those that the present entry has freed. */
  private final List<Holder> freed = new ArrayList<>();

  private volatile long lapsedAt;

  /** No holder lapses until the clock has passed this; 0 when none ever will. */
  private long nextLapse;

  /**
   * A lock that is in the way.
   *
   * @param spans of all parts of its attempt
   * @param released opens when it ends
   */
  public record Held(Slice key, Attempt attempt, List<Span> spans, Latch released) {}

  private record Lock(Slice key, Holder holder, boolean exclusive) {
    boolean blocks(Access.Keys keys) {
      return exclusive || keys.written() || holder.lapsed;
    }
  }

  /** Stays the same while a split or a further part changes its intent. */
  private static final class Holder {
    private final Attempt attempt;
    private final List<Span> spans;
    private final Latch released = new Latch();
    private Set<Slice> keys = Set.of();
    private @Nullable SessionStamp session;
    private long expiresAt;
    private boolean free;
    private volatile boolean lapsed;

    Holder(Intent intent) {
      this.attempt = intent.attempt();
      this.spans = intent.spans();
    }
  }

  Locks() {}

  public boolean isEmpty() {
    return byKey.isEmpty();
  }

  /** How many keys are locked. */
  public int size() {
    return byKey.size();
  }

  /** Changes before the engine hides a key that an intent has read. Reads across that are void. */
  public long lapsedAt() {
    return lapsedAt;
  }

  /** What opens when the locks end that are in the way now. */
  public List<Latch> inTheWayOf(Access access) {
    return heldAgainst(access).stream().map(Held::released).distinct().toList();
  }

  /**
   * The locks that are in the way now, one for each key and holder. Those of a range are in key
   * order.
   */
  public List<Held> heldAgainst(Access access) {
    Set<Lock> found = new LinkedHashSet<>();
    var unused =
        anyInTheWay(
            access,
            lock -> {
              found.add(lock);
              return false;
            });
    return found.stream()
        .map(
            lock ->
                new Held(lock.key, lock.holder.attempt, lock.holder.spans, lock.holder.released))
        .toList();
  }

  /** For the thread that applies, which sees locks end at once. */
  public boolean block(Access access) {
    return anyInTheWay(access, lock -> !lock.holder.free);
  }

  /** Whether a key is locked under a session number; for the thread that applies. */
  public boolean heldBy(SessionStamp call, Slice key) {
    return anyInTheWay(
        Access.writing(key),
        lock -> {
          SessionStamp session = lock.holder.session;
          return !lock.holder.free
              && session != null
              && session.clientId().equals(call.clientId())
              && session.sequence() == call.sequence();
        });
  }

  private boolean anyInTheWay(Access access, Predicate<Lock> test) {
    for (Access.Keys keys : access.keys()) {
      for (List<Lock> locks : keys.in(byKey)) {
        for (Lock lock : locks) {
          if (lock.blocks(keys) && test.test(lock)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Makes the locks of an attempt those of its intent. Those that stay are never missing. */
  void hold(Intent intent) {
    Holder holder = holders.computeIfAbsent(intent.attempt(), attempt -> new Holder(intent));
    Map<Slice, Boolean> wanted = new HashMap<>();
    intent.reads().forEach(key -> wanted.put(key, false));
    intent.writes().forEach(write -> wanted.put(write.key(), true));
    for (Slice key : holder.keys) {
      if (!wanted.containsKey(key)) {
        replace(key, holder, null);
      }
    }
    wanted.forEach((key, exclusive) -> replace(key, holder, new Lock(key, holder, exclusive)));
    holder.keys = wanted.keySet();
    holder.session = intent.session();
    holder.expiresAt = intent.expiresAt();
    nextLapse = Intent.earlier(nextLapse, holder.expiresAt);
  }

  private void replace(Slice key, Holder holder, @Nullable Lock lock) {
    List<Lock> locks = new ArrayList<>(byKey.getOrDefault(key, List.of()));
    locks.removeIf(each -> each.holder() == holder);
    if (lock != null) {
      locks.add(lock);
    }
    if (locks.isEmpty()) {
      byKey.remove(key);
    } else {
      byKey.put(key, locks);
    }
  }

  /** Ends the locks of an attempt for later commands; for readers at {@link #release}. */
  void free(Attempt attempt) {
    Holder holder = holders.remove(attempt);
    if (holder != null) {
      holder.free = true;
      freed.add(holder);
    }
  }

  void release() {
    for (Holder holder : freed) {
      holder.keys.forEach(key -> replace(key, holder, null));
      holder.released.open();
    }
    freed.clear();
  }

  void lapse(long clockMillis) {
    if (!VersionedValue.isOver(nextLapse, clockMillis)) {
      return;
    }
    nextLapse = 0;
    boolean any = false;
    for (Holder holder : Stream.concat(holders.values().stream(), freed.stream()).toList()) {
      if (!holder.lapsed && VersionedValue.isOver(holder.expiresAt, clockMillis)) {
        holder.lapsed = true;
        any = true;
      } else if (!holder.lapsed) {
        nextLapse = Intent.earlier(nextLapse, holder.expiresAt);
      }
    }
    if (any) {
      lapsedAt = clockMillis;
    }
  }
}
