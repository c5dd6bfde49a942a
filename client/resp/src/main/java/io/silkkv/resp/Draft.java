package io.silkkv.resp;

import io.silkkv.client.KvBatch;
import io.silkkv.resp.Databases.Database;
import io.silkkv.router.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A working copy of some keys at one moment, which commands read and change. It notes what they
 * have learnt of each key, and so yields the weakest conditions under which their replies are true.
 * A command checks all before it changes anything.
 *
 * <p>Commands name keys as their client does, within the database of the last {@link #in}. All
 * other keys here are stored keys. Not thread-safe.
 */
final class Draft {
  /** As a time left: the key has no TTL. */
  static final long NO_TTL = 0;

  /** As a version. */
  static final long ABSENT = -2;

  /** The version of every present key in a cluster that keeps no versions. */
  static final long UNVERSIONED = 0;

  /**
   * Short commands can build large values, so an execution must stop once its changes exceed this.
   */
  static final long MAX_CHANGED_BYTES = 2L * Limits.TRANSACTION_BYTES;

  private static final long CHANGED = -1;

  private enum Seen {
    NOTHING,
    PRESENCE,
    VERSION
  }

  private static final class Slot {
    final @Nullable FoundKey found;
    boolean present;

    /** Null while absent, and until somebody needs what was found. */
    @Nullable Value value;

    long changedBytes;
    long millisLeft;
    boolean newValue;
    boolean newTtl;

    /** Whether the new TTL ends at a given time, however late it is written. */
    boolean fixedEnd;

    Seen seen = Seen.NOTHING;

    /**
     * Whether the key was not read, and commands have only added to it and set its TTL. The cluster
     * can do both without a condition.
     */
    boolean counter;

    /** What was added to a {@link #counter}. */
    long sum;

    Slot(@Nullable FoundKey found) {
      this.found = found;
      this.present = found != null;
      this.millisLeft = found == null ? NO_TTL : found.millisLeft();
    }

    Duration ttl(long ageMillis) {
      return Duration.ofMillis(fixedEnd ? Math.max(1, millisLeft - ageMillis) : millisLeft);
    }

    boolean isChanged() {
      return newValue || newTtl;
    }
  }

  private final Map<String, Optional<FoundKey>> read;
  private final long now;
  private final WorkBudget effort;
  private final Map<String, Slot> slots = new LinkedHashMap<>();
  private Database database;
  private long changedBytes;
  private boolean changed;
  private boolean watched;
  private @Nullable Refusal refusal;

  /**
   * @param read the keys that were read; all others seem absent
   * @param now of the wall clock, in milliseconds
   */
  Draft(Map<String, Optional<FoundKey>> read, long now, Database database, WorkBudget effort) {
    this.effort = effort;
    this.read = read;
    this.now = now;
    this.database = database;
  }

  /** Selects the database of the commands that follow, and returns this draft. */
  Draft in(Database selected) {
    database = selected;
    return this;
  }

  long now() {
    return now;
  }

  WorkBudget effort() {
    return effort;
  }

  /** Copies a value, or a part of one, into a reply. */
  Reply bulk(@Nullable CharSequence chars) {
    if (chars == null) {
      return Reply.NIL;
    }
    effort.spend(WorkBudget.ITEM);
    effort.copy(chars.length());
    return Reply.bulk(chars.toString());
  }

  /** Whether the round has got the key's value without fetching it. */
  boolean isCached(String key) {
    FoundKey found = slot(database.stored(key)).found;
    return found != null && found.cached();
  }

  boolean exists(String key) {
    return observe(key, Seen.PRESENCE).present;
  }

  @Nullable Value get(String key) {
    Slot slot = observe(key, Seen.VERSION);
    if (slot.present && slot.value == null) {
      slot.value = Objects.requireNonNull(slot.found).value().decode(effort);
    }
    return slot.value;
  }

  /** Valid until the key changes. */
  @Nullable CharSequence string(String key) {
    StringValue text = text(key);
    return text == null ? null : text.chars();
  }

  /** Whoever changes it must {@link #update} the key. */
  @Nullable StringValue text(String key) {
    Value value = get(key);
    if (value instanceof HashValue) {
      throw Refusal.wrongType();
    }
    return (StringValue) value;
  }

  /** Empty when the key is absent. Whoever changes it must {@link #update} the key. */
  HashValue hash(String key) {
    Value value = get(key);
    if (value instanceof StringValue) {
      throw Refusal.wrongType();
    }
    return value instanceof HashValue hash ? hash : new HashValue(Fields.NONE, effort);
  }

  long millisLeft(String key) {
    return observe(key, Seen.VERSION).millisLeft;
  }

  /** Once the key has changed here, none that the cluster gives. */
  long version(String storedKey) {
    watched = true;
    Slot slot = observe(slot(storedKey), Seen.VERSION);
    return slot.isChanged() ? CHANGED : slot.found == null ? ABSENT : slot.found.version();
  }

  /** Replaces value and TTL. */
  void put(String key, Value value, long millisLeft) {
    replace(key, value).millisLeft = millisLeft;
  }

  void delete(String key) {
    replace(key, null).millisLeft = NO_TTL;
  }

  /** Replaces the value and keeps the TTL. */
  void update(String key, Value value) {
    setValue(observe(key, Seen.VERSION), value);
  }

  /**
   * Makes a present key expire at a time of the wall clock, which may have passed.
   *
   * @param form in which the client gave the time
   */
  void expireAt(String key, long time, ExpiryOption form) {
    if (time <= now) {
      delete(key);
    } else {
      Slot slot = observe(key, Seen.PRESENCE);
      slot.millisLeft = time - now;
      slot.newTtl = true;
      slot.fixedEnd = !form.isRelative();
      changed = true;
    }
  }

  /** Returns whether the key had a TTL. */
  boolean persist(String key) {
    boolean mortal = millisLeft(key) != NO_TTL;
    if (mortal) {
      put(key, Objects.requireNonNull(get(key)), NO_TTL);
    }
    return mortal;
  }

  /** Adds to a counter, and returns its new value. */
  long add(String key, long delta) {
    String stored = database.stored(key);
    boolean untouched = !slots.containsKey(stored) && !read.containsKey(stored);
    Slot slot = slot(stored);
    boolean counter = untouched || slot.counter;
    CharSequence text = string(key);
    long before = text == null ? 0 : Args.integer(text, Args.NO_INTEGER);
    slot.sum = sum(before, delta);
    update(key, new StringValue(Long.toString(slot.sum)));
    // With mixed signs, one addition could overflow although their sum does not.
    slot.counter = counter && Long.signum(before) * Long.signum(delta) >= 0;
    return slot.sum;
  }

  static long sum(long number, long delta) {
    try {
      return Math.addExact(number, delta);
    } catch (ArithmeticException overflow) {
      throw new Refusal("ERR increment or decrement would overflow");
    }
  }

  /** The draft holds half of a transaction, and must not be written. */
  void refuse(Refusal why) {
    refusal = why;
  }

  /** Ask only when no key is left to read: what was read may avoid the refusal. */
  void checkNotRefused() {
    if (refusal != null) {
      throw refusal;
    }
  }

  /** The size of all new values. */
  long changedBytes() {
    return changedBytes;
  }

  boolean hasRead() {
    return !read.isEmpty();
  }

  /** The keys on which a reply or a change depends, although they were not read. */
  List<String> keysToRead() {
    // Counters need a second execution after the write, and by then a watch may have broken.
    boolean clusterAdds = !watched && keys(slot -> slot.counter).size() <= Limits.MAX_INCREMENTS;
    List<String> keys = keys(slot -> slot.seen != Seen.NOTHING && !(slot.counter && clusterAdds));
    keys.removeIf(read::containsKey);
    return keys;
  }

  boolean hasChanged() {
    return changed;
  }

  List<String> changedKeys() {
    return keys(Slot::isChanged);
  }

  private List<String> keys(Predicate<Slot> wanted) {
    List<String> keys = new ArrayList<>();
    slots.forEach((key, slot) -> {
      if (wanted.test(slot)) {
        keys.add(key);
      }
    });
    return keys;
  }

  /**
   * All changes, on the condition that what was seen still holds. No key may be left to read.
   *
   * @param ageMillis the time since {@link #now}, which scripts have taken
   */
  KvBatch batch(long ageMillis) {
    effort.copy(2 * changedBytes);
    KvBatch batch = KvBatch.create();
    slots.forEach((key, slot) -> {
      byte[] stored = Bytes.of(key);
      if (slot.counter) {
        batch.increment(stored, slot.sum);
        if (slot.newTtl) {
          batch.touch(stored, slot.ttl(ageMillis));
        }
      } else {
        condition(batch, stored, slot);
        if (slot.isChanged()) {
          change(batch, stored, slot, ageMillis);
        }
      }
    });
    return batch;
  }

  /**
   * A new draft of the keys as they were just before the {@link #batch} was applied.
   *
   * @param counters the results of the batch's increments
   */
  Draft rewound(List<Long> counters, WorkBudget fresh) {
    Map<String, Optional<FoundKey>> before = new HashMap<>(read);
    fresh.spend(WorkBudget.ITEM * slots.size());
    List<String> keys = keys(slot -> slot.counter);
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      byte[] value = Bytes.of(Long.toString(counters.get(i) - slot(key).sum));
      before.put(
          key, Optional.of(new FoundKey(new StoredValue(value), UNVERSIONED, NO_TTL, false)));
    }
    return new Draft(before, now, database, fresh);
  }

  private static void condition(KvBatch batch, byte[] key, Slot slot) {
    if (slot.seen == Seen.NOTHING) {
      return;
    } else if (slot.found == null) {
      batch.ifAbsent(key);
    } else if (slot.seen == Seen.PRESENCE) {
      batch.ifPresent(key);
    } else if (slot.found.version() == UNVERSIONED) {
      throw Refusal.noVersions();
    } else {
      batch.ifVersion(key, slot.found.version());
    }
  }

  private static void change(KvBatch batch, byte[] key, Slot slot, long ageMillis) {
    if (!slot.newValue) {
      batch.touch(key, slot.ttl(ageMillis));
    } else if (slot.value == null) {
      batch.delete(key);
    } else if (slot.millisLeft == NO_TTL) {
      batch.put(key, slot.value.encode());
    } else if (slot.newTtl) {
      batch.put(key, slot.value.encode(), slot.ttl(ageMillis));
    } else {
      batch.putKeepingTtl(key, slot.value.encode());
    }
  }

  private Slot replace(String key, @Nullable Value value) {
    Slot slot = slot(database.stored(key));
    slot.counter = false;
    slot.fixedEnd = false;
    setValue(slot, value);
    slot.newTtl = true;
    return slot;
  }

  private void setValue(Slot slot, @Nullable Value value) {
    slot.present = value != null;
    slot.value = value;
    slot.newValue = true;
    changed = true;
    changedBytes -= slot.changedBytes;
    slot.changedBytes = value == null ? 0 : value.bytes();
    changedBytes += slot.changedBytes;
  }

  private Slot observe(String key, Seen depth) {
    return observe(slot(database.stored(key)), depth);
  }

  private static Slot observe(Slot slot, Seen depth) {
    // A counter is present after an addition, whatever it was before.
    slot.counter &= depth == Seen.PRESENCE;
    if (!(slot.newValue && slot.newTtl) && slot.seen != Seen.VERSION) {
      slot.seen = depth;
    }
    return slot;
  }

  private Slot slot(String stored) {
    Slot slot = slots.get(stored);
    if (slot == null) {
      effort.spend(4 * WorkBudget.ITEM + stored.length());
      slot = new Slot(read.getOrDefault(stored, Optional.empty()).orElse(null));
      slots.put(stored, slot);
    }
    return slot;
  }
}
