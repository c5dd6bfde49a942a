package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.RangeTree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a shard's intents: exclusive on what they write, shared on what they have read. Each
 * is on a key or on a range. Changes that commute share a <em>commuting</em> lock, which keeps out
 * readers and all other writers.
 *
 * <p>A reader asks <em>before</em> it reads the engine, and waits for the locks that it found then.
 * For readers a lock ends only once the engine has its commit. So they never miss a commit that was
 * acknowledged while it was still votes. Commuting locks ask more of a reader; see {@link
 * Overtakes}.
 *
 * <p>An intent <em>lapses</em> when a key that it has read expires. Its commit must seem to come
 * before that, so all its locks are exclusive from then on.
 *
 * <p>Changed under the mutex of the shard's store. The public methods are for any thread, unless
 * they say otherwise.
 */
public final class Locks {
  private final ConcurrentNavigableMap<Slice, List<Lock>> byKey = new ConcurrentSkipListMap<>();
  private volatile RangeTree<Slice, Lock> byRange = new RangeTree<>(Slice::compareTo);

  /** How many locks on ranges there have been. */
  private long rangeNumber;

  private final AtomicInteger rangeCount = new AtomicInteger();
  private final Map<TransactionAttempt, Holder> holders = new HashMap<>();

  /** Those that the present entry has freed. */
  private final List<Holder> freed = new ArrayList<>();

  private final Overtakes overtakes = new Overtakes();

  /** How many holders have commuting locks. */
  private int commuters;

  private volatile long lapsedAt;

  /** No holder lapses until the clock has passed this; 0 when none ever will. */
  private long nextLapse;

  /**
   * A lock that is in the way.
   *
   * @param key the first one at which it is in the way
   * @param end behind the last such key; null when there is only one
   * @param spans see {@link Intent#spans}
   * @param released opens when it ends
   * @param commuting whether changes that commute may share it
   */
  public record Held(
      Slice key,
      @Nullable Slice end,
      TransactionAttempt attempt,
      List<PartSpan> spans,
      Latch released,
      boolean commuting) {

    /** The first key behind it. */
    public Slice behind() {
      return end == null ? KeyInterval.next(key) : end;
    }
  }

  /**
   * @param end null for one key
   * @param change of a commuting lock; else null
   */
  private record Lock(
      Slice key,
      @Nullable Slice end,
      Holder holder,
      boolean exclusive,
      @Nullable Arithmetic change) {
    /** Together with another lock of its holder on the same key. */
    Lock and(Lock other) {
      return new Lock(key, end, holder, exclusive || other.exclusive, null);
    }

    /** As far as it overlaps the keys. */
    Held against(Access.Keys keys) {
      Slice first = key.compareTo(keys.first()) >= 0 ? key : keys.first();
      Slice theirs = keys.end();
      Slice behind =
          end == null || theirs == null ? null : end.compareTo(theirs) <= 0 ? end : theirs;
      return new Held(first, behind, holder.attempt, holder.spans, holder.released, change != null);
    }

    boolean blocks(Access.Keys keys) {
      boolean commutes = change != null && change.operator() == keys.commuting();
      return holder.lapsed || (!commutes && (exclusive || keys.written()));
    }
  }

  /** Stays the same while a split or a further part changes its intent. */
  private static final class Holder {
    private final TransactionAttempt attempt;
    private final List<PartSpan> spans;
    private final Latch released = new Latch();
    private Set<Slice> keys = Set.of();
    private List<RangeTree.Item<Slice, Lock>> ranges = List.of();
    private @Nullable SessionStamp session;
    private long expiresAt;
    private boolean commutes;
    private boolean free;
    private volatile boolean lapsed;

    Holder(Intent intent) {
      this.attempt = intent.attempt();
      this.spans = intent.spans();
    }
  }

  Locks() {}

  public boolean isEmpty() {
    return byKey.isEmpty() && byRange.isEmpty();
  }

  /** How many keys and ranges are locked. */
  public int size() {
    return byKey.size() + rangeCount.get();
  }

  /** Changes before the engine hides a key that an intent has read. Reads across that are void. */
  public long lapsedAt() {
    return lapsedAt;
  }

  public Overtakes overtakes() {
    return overtakes;
  }

  /** The changes that share the lock on a key; for the thread that applies. */
  public List<Arithmetic> pendingOn(Slice key) {
    List<Arithmetic> changes = new ArrayList<>();
    for (Lock lock : byKey.getOrDefault(key, List.of())) {
      if (lock.change != null && !lock.holder.free) {
        changes.add(lock.change);
      }
    }
    return changes;
  }

  /** Before the engine gets the mutations of an entry. */
  void noteOvertakes(List<WriteBatch.Mutation> mutations) {
    if (commuters > 0) {
      mutations.stream()
          .map(WriteBatch.Mutation::key)
          .distinct()
          .filter(key -> !pendingOn(key).isEmpty())
          .forEach(overtakes::add);
    }
  }

  /** What opens when the locks end that are in the way now. */
  public List<Latch> inTheWayOf(Access access) {
    return heldAgainst(access).stream().map(Held::released).distinct().toList();
  }

  /**
   * The locks that are in the way now, one for each key or range and holder. Those against a range
   * are in the order of their first keys.
   */
  public List<Held> heldAgainst(Access access) {
    Set<Lock> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Held> found = new ArrayList<>();
    for (Access.Keys keys : access.keys()) {
      int from = found.size();
      var _ =
          anyInTheWay(
              keys,
              lock -> {
                if (seen.add(lock)) {
                  found.add(lock.against(keys));
                }
                return false;
              });
      found.subList(from, found.size()).sort(Comparator.comparing(Held::key));
    }
    return Collections.unmodifiableList(found);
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
      if (anyInTheWay(keys, test)) {
        return true;
      }
    }
    return false;
  }

  private boolean anyInTheWay(Access.Keys keys, Predicate<Lock> test) {
    for (List<Lock> locks : keys.in(byKey)) {
      for (Lock lock : locks) {
        if (lock.blocks(keys) && test.test(lock)) {
          return true;
        }
      }
    }
    RangeTree<Slice, Lock> ranges = byRange;
    return !ranges.isEmpty() && keys.overlaps(ranges, lock -> lock.blocks(keys) && test.test(lock));
  }

  /** Makes the locks of an attempt those of its intent. Those that stay are never missing. */
  void hold(Intent intent) {
    Holder holder = holders.computeIfAbsent(intent.attempt(), attempt -> new Holder(intent));
    Map<Slice, Lock> wanted = new HashMap<>();
    intent.reads().forEach(key -> wanted.put(key, new Lock(key, null, holder, false, null)));
    List<RangeTree.Item<Slice, Lock>> ranges = new ArrayList<>();
    intent.ranges().forEach(range -> ranges.add(lock(range, holder, false)));
    for (PreparedWrite write : intent.writes()) {
      KeyInterval range = write.range();
      if (range == null) {
        wanted.merge(
            write.key(), new Lock(write.key(), null, holder, true, write.arithmetic()), Lock::and);
      } else {
        ranges.add(lock(range, holder, true));
      }
    }
    replaceRanges(holder, ranges);
    for (Slice key : holder.keys) {
      if (!wanted.containsKey(key)) {
        replace(key, holder, null);
      }
    }
    wanted.forEach((key, lock) -> replace(key, holder, lock));
    setCommutes(holder, intent.commutes());
    holder.keys = wanted.keySet();
    holder.session = intent.session();
    holder.expiresAt = intent.expiresAt();
    nextLapse = Intent.earlier(nextLapse, holder.expiresAt);
  }

  private void setCommutes(Holder holder, boolean commutes) {
    commuters += Boolean.compare(commutes, holder.commutes);
    holder.commutes = commutes;
  }

  private RangeTree.Item<Slice, Lock> lock(KeyInterval range, Holder holder, boolean exclusive) {
    return new RangeTree.Item<>(
        range.start(),
        range.end(),
        ++rangeNumber,
        new Lock(range.start(), range.end(), holder, exclusive, null));
  }

  private void replaceRanges(Holder holder, List<RangeTree.Item<Slice, Lock>> ranges) {
    RangeTree<Slice, Lock> tree = byRange;
    for (RangeTree.Item<Slice, Lock> old : holder.ranges) {
      tree = tree.without(old);
    }
    for (RangeTree.Item<Slice, Lock> wanted : ranges) {
      tree = tree.with(wanted);
    }
    byRange = tree;
    rangeCount.addAndGet(ranges.size() - holder.ranges.size());
    holder.ranges = ranges;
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
  void free(TransactionAttempt attempt) {
    Holder holder = holders.remove(attempt);
    if (holder != null) {
      holder.free = true;
      setCommutes(holder, false);
      freed.add(holder);
    }
  }

  void release() {
    for (Holder holder : freed) {
      holder.keys.forEach(key -> replace(key, holder, null));
      replaceRanges(holder, List.of());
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
