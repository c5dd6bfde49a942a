package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.range.Action.Change;
import io.silkkv.ops.chaos.range.Action.Read;
import io.silkkv.ops.chaos.range.CallPlan.Way;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Draws the calls of one round. Not thread-safe. */
final class Plans {
  /** Each slot that may expire doubles the states of the search. */
  private static final int EXPIRING_SLOTS = 3;

  /** Increments do not reach the value of the next put. */
  private static final int VALUE_STEP = 1_000;

  private static final int MAX_TTL_MILLIS = 60;

  /** About as long as a view takes to open. */
  private static final int CASCADE_MILLIS = 10;

  /** The narrow ones aim at anomalies that calls drawn by chance rarely show. */
  private enum Theme {
    /** An expiry excuses a conflict, so this one finds those without a cause. */
    ANYTHING_BUT_TTLS,
    ANYTHING,
    /** Two transactions each write into the range that the other has found empty. */
    SKEW,
    /** A key moves back and forth, so a slot changes and looks as it did before. */
    TOKEN,
    /** One slot is written once the other has expired, which is a change that nobody writes. */
    LEASE,
    /** Slots expire in quick succession, and all readers must agree on the order. */
    CASCADE
  }

  private final int slots;
  private final RandomGenerator random;

  private final Theme theme;
  private final List<Integer> expiring;

  /** The two slots of a narrow theme. */
  private final int one;

  private final int other;

  private long value;

  Plans(Slots slots, RandomGenerator random) {
    this.slots = slots.count();
    this.random = random;
    this.theme = Theme.values()[random.nextInt(Theme.values().length)];
    this.one = random.nextInt(slots.count());
    this.other = (one + random.nextInt(1, slots.count())) % slots.count();
    this.expiring =
        switch (theme) {
          case ANYTHING_BUT_TTLS, SKEW, TOKEN -> List.of();
          case ANYTHING, CASCADE ->
              random
                  .ints(0, slots.count())
                  .distinct()
                  .limit(Math.min(EXPIRING_SLOTS, slots.count()))
                  .boxed()
                  .toList();
          case LEASE -> List.of(one);
        };
  }

  CallPlan readAll() {
    return new CallPlan(Way.VIEW, List.of(new Read(Read.Kind.SCAN, 0, slots, false, 0)));
  }

  CallPlan deleteAll() {
    return new CallPlan(Way.WRITE, List.of(Change.deleteRange(0, slots)));
  }

  CallPlan next() {
    return switch (theme) {
      case ANYTHING_BUT_TTLS, ANYTHING -> anything();
      case SKEW -> random.nextInt(3) == 0 ? deleteAll() : skew();
      case TOKEN -> random.nextBoolean() ? readBoth() : moveToken();
      case LEASE -> random.nextBoolean() ? readBoth() : useLease();
      case CASCADE -> random.nextInt(12) > 0 ? readExpiring() : putExpiring();
    };
  }

  private CallPlan readBoth() {
    Read both = new Read(Read.Kind.SCAN, Math.min(one, other), Math.max(one, other) + 1, false, 0);
    return switch (random.nextInt(4)) {
      case 0 -> new CallPlan(Way.SNAPSHOT_SCAN, List.of(both));
      case 1 -> new CallPlan(Way.VIEW, List.of(both));
      default -> new CallPlan(Way.VIEW, List.of(Read.get(one), Read.get(other)));
    };
  }

  private CallPlan skew() {
    int read = random.nextBoolean() ? one : other;
    Read scan = new Read(Read.Kind.SCAN, read, read + 1, random.nextBoolean(), 0);
    return new CallPlan(Way.TRANSACT, List.of(scan, put(one + other - read)));
  }

  private CallPlan moveToken() {
    int to = random.nextBoolean() ? one : other;
    return new CallPlan(
        Way.WRITE, List.of(Change.of(Change.Kind.DELETE, one + other - to, 0, 0), put(to)));
  }

  private CallPlan useLease() {
    return random.nextInt(4) == 0
        ? new CallPlan(Way.WRITE, List.of(put(one)))
        : new CallPlan(Way.TRANSACT, List.of(Read.get(one), put(other)));
  }

  private CallPlan readExpiring() {
    Read all =
        new Read(
            Read.Kind.SCAN, Collections.min(expiring), Collections.max(expiring) + 1, false, 0);
    return new CallPlan(random.nextBoolean() ? Way.VIEW : Way.SNAPSHOT_SCAN, List.of(all));
  }

  private CallPlan putExpiring() {
    int ttl = ttl();
    return new CallPlan(
        Way.WRITE,
        expiring.stream()
            .<Action>map(slot -> put(slot, ttl + random.nextInt(CASCADE_MILLIS)))
            .toList());
  }

  private CallPlan anything() {
    return switch (random.nextInt(20)) {
      case 0, 1 -> new CallPlan(Way.GET, List.of(Read.get(slot())));
      case 2, 3 -> new CallPlan(Way.SNAPSHOT_SCAN, List.of(range(Read.Kind.SCAN)));
      case 4, 5, 6 -> new CallPlan(Way.VIEW, some(3, this::read));
      case 7 -> new CallPlan(Way.TRANSACT, some(2, this::read));
      case 8, 9, 10 -> new CallPlan(Way.WRITE, some(1, this::change));
      case 11, 12 ->
          new CallPlan(Way.WRITE, random.nextInt(8) == 0 ? fill() : some(4, this::change));
      default -> new CallPlan(Way.TRANSACT, mixed());
    };
  }

  /** A change that comes before a read must show in it. */
  private List<Action> mixed() {
    List<Action> actions = some(2, this::read);
    for (Action change : some(2, this::change)) {
      actions.add(random.nextInt(actions.size() + 1), change);
    }
    return actions;
  }

  private List<Action> fill() {
    return IntStream.range(0, slots).<Action>mapToObj(this::put).toList();
  }

  private List<Action> some(int most, Supplier<Action> draw) {
    List<Action> actions = new ArrayList<>();
    for (int left = random.nextInt(most); left >= 0; left--) {
      actions.add(draw.get());
    }
    return actions;
  }

  private Read read() {
    return switch (random.nextInt(6)) {
      case 0 -> Read.get(slot());
      case 1 -> range(Read.Kind.COUNT);
      default -> range(Read.Kind.SCAN);
    };
  }

  private Read range(Read.Kind kind) {
    boolean all = random.nextInt(4) == 0;
    int from = all ? 0 : random.nextInt(slots);
    int to = all ? slots : random.nextInt(from, slots) + 1;
    int limit = random.nextInt(3) == 0 ? random.nextInt(1, 4) : 0;
    return new Read(kind, from, to, random.nextBoolean(), limit);
  }

  private Change change() {
    int slot = slot();
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> Change.of(Change.Kind.DELETE, slot, 0, 0);
      case 3 -> Change.deleteRange(slot, random.nextInt(slot, slots) + 1);
      case 4 -> Change.of(Change.Kind.INCREMENT, slot, 0, 0);
      case 5 -> expiring.contains(slot) ? Change.of(Change.Kind.TOUCH, slot, 0, ttl()) : put(slot);
      default -> put(slot);
    };
  }

  private Change put(int slot) {
    return put(slot, expiring.contains(slot) ? ttl() : 0);
  }

  private Change put(int slot, int ttlMillis) {
    value += VALUE_STEP;
    return Change.of(Change.Kind.PUT, slot, value, ttlMillis);
  }

  private int slot() {
    return expiring.isEmpty() || random.nextInt(4) > 0
        ? random.nextInt(slots)
        : expiring.get(random.nextInt(expiring.size()));
  }

  private int ttl() {
    return random.nextInt(MAX_TTL_MILLIS) + 1;
  }
}
