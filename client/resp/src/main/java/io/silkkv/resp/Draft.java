package io.silkkv.resp;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Some keys as commands see and change them, at one moment. It notes what they have learnt of each
 * key, and so yields the weakest conditions under which their replies are true. A command checks
 * all before it changes anything. Not thread-safe.
 */
final class Draft {
  /** As a time left: the key has no lifetime. */
  static final long FOR_EVER = 0;

  /** As a version. */
  static final long ABSENT = -2;

  /** The version of every present key in a cluster that keeps no versions. */
  static final long UNVERSIONED = 0;

  private static final long CHANGED = -1;

  private enum Seen {
    NOTHING,
    PRESENCE,
    VERSION
  }

  private static final class Slot {
    final @Nullable KvEntry found;
    boolean present;

    /** Null while absent, and until somebody needs what was found. */
    @Nullable Value value;

    long millisLeft;
    boolean newValue;
    boolean newLifetime;
    Seen seen = Seen.NOTHING;

    Slot(@Nullable KvEntry found) {
      this.found = found;
      this.present = found != null;
      this.millisLeft =
          found == null ? FOR_EVER : found.timeLeft().map(Duration::toMillis).orElse(FOR_EVER);
    }

    boolean isChanged() {
      return newValue || newLifetime;
    }
  }

  private final Map<String, KvEntry> found;
  private final long now;
  private final Map<String, Slot> slots = new LinkedHashMap<>();
  private boolean looked;
  private boolean onlyAdds = true;
  private long sum;

  /**
   * @param found the keys that are present
   * @param now of the wall clock, in milliseconds
   */
  Draft(Map<String, KvEntry> found, long now) {
    this.found = found;
    this.now = now;
  }

  long now() {
    return now;
  }

  boolean exists(String key) {
    return look(key, Seen.PRESENCE).present;
  }

  @Nullable Value get(String key) {
    Slot slot = look(key, Seen.VERSION);
    if (slot.present && slot.value == null) {
      slot.value = Value.decode(Objects.requireNonNull(slot.found).value());
    }
    return slot.value;
  }

  @Nullable String string(String key) {
    Value value = get(key);
    if (value instanceof Hash) {
      throw Refusal.wrongType();
    }
    return value instanceof Value.Text string ? string.text() : null;
  }

  /** Empty when the key is absent. Whoever changes it must {@link #update} the key. */
  Hash hash(String key) {
    Value value = get(key);
    if (value instanceof Value.Text) {
      throw Refusal.wrongType();
    }
    return value instanceof Hash hash ? hash : new Hash();
  }

  long millisLeft(String key) {
    return look(key, Seen.VERSION).millisLeft;
  }

  /** Once the key has changed here, none that the cluster gives. */
  long version(String key) {
    Slot slot = look(key, Seen.VERSION);
    return slot.isChanged() ? CHANGED : slot.found == null ? ABSENT : slot.found.version();
  }

  /** Replaces value and lifetime. */
  void put(String key, Value value, long millisLeft) {
    replace(key, value).millisLeft = millisLeft;
  }

  void delete(String key) {
    replace(key, null).millisLeft = FOR_EVER;
  }

  /** Replaces the value and keeps the lifetime. */
  void update(String key, Value value) {
    Slot slot = look(key, Seen.VERSION);
    slot.present = true;
    slot.value = value;
    slot.newValue = true;
  }

  /** Ends the life of a present key at a time of the wall clock, which may have passed. */
  void expireAt(String key, long time) {
    if (time <= now) {
      delete(key);
    } else {
      Slot slot = look(key, Seen.PRESENCE);
      slot.millisLeft = time - now;
      slot.newLifetime = true;
    }
  }

  /** Returns whether the key had a lifetime. */
  boolean persist(String key) {
    boolean mortal = millisLeft(key) != FOR_EVER;
    if (mortal) {
      put(key, Objects.requireNonNull(get(key)), FOR_EVER);
    }
    return mortal;
  }

  /** Adds to a counter, and returns its new value. */
  long add(String key, long delta) {
    boolean only = onlyAdds;
    String text = string(key);
    long before = text == null ? 0 : Args.integer(text, Args.NO_INTEGER);
    sum = sum(before, delta);
    update(key, new Value.Text(Long.toString(sum)));
    // With mixed signs, one addition could overflow although their sum does not.
    onlyAdds = only && slots.size() == 1 && Long.signum(before) * Long.signum(delta) >= 0;
    return sum;
  }

  static long sum(long number, long delta) {
    try {
      return Math.addExact(number, delta);
    } catch (ArithmeticException overflow) {
      throw new Refusal("ERR increment or decrement would overflow");
    }
  }

  /** Whether any reply or change depends on what was found. */
  boolean hasLooked() {
    return looked;
  }

  /**
   * Of a draft that found nothing: the sum, if commands did nothing but {@link #add} to one key.
   */
  OptionalLong onlyAdded() {
    return onlyAdds && looked ? OptionalLong.of(sum) : OptionalLong.empty();
  }

  List<String> changedKeys() {
    List<String> keys = new ArrayList<>();
    slots.forEach(
        (key, slot) -> {
          if (slot.isChanged()) {
            keys.add(key);
          }
        });
    return keys;
  }

  /** All changes, on the condition that what was seen still holds. */
  KvBatch batch(String prefix) {
    KvBatch batch = KvBatch.create();
    slots.forEach(
        (key, slot) -> {
          byte[] stored = Bytes.of(prefix + key);
          condition(batch, stored, slot);
          if (slot.isChanged()) {
            change(batch, stored, slot);
          }
        });
    return batch;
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

  private static void change(KvBatch batch, byte[] key, Slot slot) {
    if (!slot.newValue) {
      batch.touch(key, Duration.ofMillis(slot.millisLeft));
    } else if (slot.value == null) {
      batch.delete(key);
    } else if (slot.millisLeft == FOR_EVER) {
      batch.put(key, slot.value.encode());
    } else if (slot.newLifetime) {
      batch.put(key, slot.value.encode(), Duration.ofMillis(slot.millisLeft));
    } else {
      batch.putKeepingTtl(key, slot.value.encode());
    }
  }

  private Slot replace(String key, @Nullable Value value) {
    Slot slot = slot(key);
    slot.present = value != null;
    slot.value = value;
    slot.newValue = true;
    slot.newLifetime = true;
    return slot;
  }

  private Slot look(String key, Seen depth) {
    Slot slot = slot(key);
    if (!(slot.newValue && slot.newLifetime) && slot.seen != Seen.VERSION) {
      slot.seen = depth;
      looked = true;
    }
    return slot;
  }

  private Slot slot(String key) {
    onlyAdds = false;
    return slots.computeIfAbsent(key, unused -> new Slot(found.get(key)));
  }
}
