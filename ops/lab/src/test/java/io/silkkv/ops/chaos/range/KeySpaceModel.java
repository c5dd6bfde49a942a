package io.silkkv.ops.chaos.range;

import io.silkkv.ops.chaos.range.Action.Change;
import io.silkkv.ops.chaos.range.Action.Read;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import io.silkkv.raftsm.sim.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The design of node/docs/key-space.md, without replicas and faults: shards with sequences of their
 * own, intents, splits, merges and expiry. Each visit to a shard is atomic, and takes its time.
 */
final class KeySpaceModel {
  /** What the design demands. */
  enum Rule {
    EVERY_RUN_SEES_ONE_MOMENT,
    RANGE_CONDITIONS,
    RANGE_LOCKS,
    MERGE_KEEPS_THE_HIGHER_SEQUENCE,
    STRETCH_ENDS_AT_THE_LIMIT,
    VERSIONS_COME_FROM_THE_COMMIT,
    LOOK_SEES_WRITES,
    LOOK_SEES_KEYS_THAT_CAME_AND_WENT,
    LOOK_SEES_EXPIRIES,
    PIN_SEES_LOCKS,
    LOOK_SEES_LOCKS
  }

  private static final long NEVER = Long.MAX_VALUE;

  private record Stored(long value, long version, long expiresAt) {}

  /** What a page has shown of a slot; the row is null for an absent key. */
  private record Shown(Stored row, long sequence, long writes) {}

  /** A slot in a view, and how often it had been written. */
  private record Pin(Stored row, long writes) {}

  /** From {@code lapsesAt} on it blocks readers too. */
  private record Lock(Object holder, int slot, long lapsesAt) {}

  private final World world;
  private final Set<Rule> rules;
  private final int slots;

  /** The sequence of each shard, by its first slot. */
  private final NavigableMap<Integer, Long> shards = new TreeMap<>(Map.of(0, 0L));

  private final Map<Integer, Stored> stored = new HashMap<>();
  private final Map<Integer, Long> writes = new HashMap<>();
  private final List<Lock> locks = new ArrayList<>();

  KeySpaceModel(World world, Slots slots, Set<Rule> rules) {
    this.world = world;
    this.slots = slots.count();
    this.rules = rules;
    world.every(() -> world.between(1, 60), this::reshape);
  }

  private void reshape() {
    int at = world.random().nextInt(1, slots);
    Long right = shards.remove(at);
    if (right == null) {
      shards.put(at, sequence(at));
    } else if (rules.contains(Rule.MERGE_KEEPS_THE_HIGHER_SEQUENCE)) {
      shards.merge(shards.floorKey(at), right, Math::max);
    }
  }

  void carryOut(Ranges.Open call, Runnable done) {
    Consumer<Map<Integer, Long>> end =
        versions -> {
          call.end(WriteOutcome.COMMITTED, versions);
          done.run();
        };
    switch (call.plan.way()) {
      case VIEW, SNAPSHOT_SCAN -> new Opening(call, () -> end.accept(Map.of())).run();
      case GET, WRITE, TRANSACT -> new Run(call, end).read(0);
    }
  }

  /** One run of a transaction, and its commit. */
  private final class Run {
    private final Ranges.Open call;
    private final Consumer<Map<Integer, Long>> end;
    private final Consumer<Sight> sights;
    private final Map<Integer, Shown> shown = new HashMap<>();
    private final Set<Integer> conditions = new TreeSet<>();
    private final Map<Integer, Stored> draft = new HashMap<>();
    private final Map<Integer, Long> versions = new TreeMap<>();
    private boolean failed;

    Run(Ranges.Open call, Consumer<Map<Integer, Long>> end) {
      this.call = call;
      this.end = end;
      this.sights = call.run();
    }

    void read(int next) {
      List<Action> actions = call.plan.actions();
      if (next == actions.size()) {
        prepare();
      } else if (actions.get(next) instanceof Read read) {
        visit(
            slotsOf(List.of(read)),
            slot -> !isLocked(slot, false),
            slot ->
                shown.putIfAbsent(
                    slot, new Shown(live(slot), sequence(slot), writes.getOrDefault(slot, 0L))),
            () ->
                ifOneMoment(() -> {
                  see(read, actions.subList(0, next));
                  read(next + 1);
                }));
      } else {
        read(next + 1);
      }
    }

    /** A run goes on only if all that it was shown has held together. */
    private void ifOneMoment(Runnable then) {
      boolean looks =
          rules.contains(Rule.EVERY_RUN_SEES_ONE_MOMENT) && call.plan.way() != CallPlan.Way.GET;
      Set<Integer> changed = new TreeSet<>();
      visit(
          looks ? List.copyOf(new TreeSet<>(shown.keySet())) : List.of(),
          slot -> true,
          slot -> {
            Shown seen = shown.get(slot);
            if (writes.getOrDefault(slot, 0L) > seen.writes
                || isLocked(slot, false)
                || expiresAt(seen.row) <= world.now()) {
              changed.add(slot);
            }
          },
          () -> {
            if (changed.isEmpty()) {
              then.run();
            } else {
              new Run(call, end).read(0);
            }
          });
    }

    private void see(Read read, List<Action> before) {
      Map<Integer, Stored> rows = new HashMap<>();
      shown.forEach((slot, page) -> rows.put(slot, page.row));
      SequentialMap table = table(rows);
      for (Change change : new CallPlan(call.plan.way(), before).changes()) {
        table = table.with(change);
      }
      Sight sight = Sight.of(table.rows(read));
      boolean cut = rules.contains(Rule.STRETCH_ENDS_AT_THE_LIMIT);
      conditions.addAll(slotsOf(List.of(cut ? read.covered(sight) : read)));
      shown.keySet().retainAll(conditions);
      sights.accept(read.kind() == Read.Kind.COUNT ? Sight.counted(sight.count()) : sight);
    }

    private void prepare() {
      if (call.plan.way() == CallPlan.Way.GET) {
        end.accept(Map.of());
        return;
      }
      List<Integer> written = slotsOf(call.plan.changes());
      Set<Integer> all = new TreeSet<>(conditions);
      all.addAll(written);
      visit(
          List.copyOf(all),
          slot -> !isLocked(slot, written.contains(slot)),
          slot -> vote(slot, written.contains(slot)),
          () -> decide(List.copyOf(all)));
    }

    private void vote(int slot, boolean written) {
      Stored row = live(slot);
      Shown seen = shown.get(slot);
      boolean inRange = seen != null && seen.row == null && !isGot(slot);
      if (inRange) {
        failed |= rules.contains(Rule.RANGE_CONDITIONS) && version(row) > seen.sequence;
      } else if (seen != null) {
        failed |= version(row) != version(seen.row);
      }
      if (written) {
        locks.add(new Lock(this, slot, 0));
        for (Change change : call.plan.changes()) {
          row = change.overlaps(slot, slot + 1) ? changed(row, change) : row;
        }
        draft.put(slot, row);
        versions.put(slot, row == null ? 0 : sequence(slot) + 1);
      } else if (!inRange || rules.contains(Rule.RANGE_LOCKS)) {
        locks.add(new Lock(this, slot, expiresAt(row)));
      }
    }

    private boolean isGot(int slot) {
      return call.plan.reads().contains(Read.get(slot));
    }

    /** A transaction is acknowledged while it is still intents; a batch waits for its versions. */
    private void decide(List<Integer> all) {
      boolean batch = call.plan.way() == CallPlan.Way.WRITE;
      visit(all, slot -> true, this::finish, batch ? () -> end.accept(versions) : () -> {});
      if (failed) {
        world.after(world.between(0, 20), () -> new Run(call, end).read(0));
      } else if (!batch) {
        end.accept(Map.of());
      }
    }

    private void finish(int slot) {
      locks.removeIf(lock -> lock.holder == this && lock.slot == slot);
      if (!failed && draft.containsKey(slot)) {
        long version = shards.merge(shards.floorKey(slot), 1L, Long::sum);
        Stored row = draft.get(slot);
        stored.put(slot, row == null ? null : new Stored(row.value, version, row.expiresAt));
        writes.merge(slot, 1L, Long::sum);
        if (rules.contains(Rule.VERSIONS_COME_FROM_THE_COMMIT)) {
          versions.put(slot, row == null ? 0 : version);
        }
      }
    }
  }

  /** One attempt to open a view. No write is held back, since that only saves attempts. */
  private final class Opening {
    private final Ranges.Open call;
    private final Runnable end;
    private final List<Integer> range;
    private final Map<Integer, Pin> pins = new HashMap<>();
    private boolean changed;

    Opening(Ranges.Open call, Runnable end) {
      this.call = call;
      this.end = end;
      this.range = slotsOf(call.plan.reads());
    }

    void run() {
      visit(
          shuffled(range),
          slot -> !(isLocked(slot, false) && rules.contains(Rule.PIN_SEES_LOCKS)),
          slot -> pins.put(slot, new Pin(live(slot), writes.getOrDefault(slot, 0L))),
          () -> visit(shuffled(range), slot -> true, this::look, this::answer));
    }

    private void look(int slot) {
      Pin pin = pins.get(slot);
      boolean cameAndWent = pin.row == null && live(slot) == null;
      Rule rule = cameAndWent ? Rule.LOOK_SEES_KEYS_THAT_CAME_AND_WENT : Rule.LOOK_SEES_WRITES;
      changed |= writes.getOrDefault(slot, 0L) > pin.writes && rules.contains(rule);
      changed |= isLocked(slot, false) && rules.contains(Rule.LOOK_SEES_LOCKS);
      changed |= expiresAt(pin.row) <= world.now() && rules.contains(Rule.LOOK_SEES_EXPIRIES);
    }

    private void answer() {
      if (changed) {
        new Opening(call, end).run();
        return;
      }
      Map<Integer, Stored> rows = new HashMap<>();
      pins.forEach((slot, pin) -> rows.put(slot, pin.row));
      Consumer<Sight> sights = call.run();
      call.plan.reads().forEach(read -> sights.accept(Sight.of(table(rows).rows(read))));
      end.run();
    }
  }

  /**
   * Takes a step on slots, shard by shard, in each as soon as all of them are ready. Locks are
   * taken in the order of the slots, so nobody waits in a circle.
   */
  private void visit(
      List<Integer> left, IntPredicate ready, Consumer<Integer> step, Runnable then) {
    if (left.isEmpty()) {
      then.run();
      return;
    }
    world.after(
        world.between(0, world.random().nextInt(16) == 0 ? 60 : 2),
        () -> {
          int shard = shards.floorKey(left.get(0));
          List<Integer> here = left.stream().filter(s -> shards.floorKey(s) == shard).toList();
          List<Integer> rest = new ArrayList<>(left);
          if (here.stream().allMatch(ready::test)) {
            here.forEach(step);
            rest.removeAll(here);
          }
          visit(rest, ready, step, then);
        });
  }

  private List<Integer> shuffled(List<Integer> some) {
    List<Integer> mixed = new ArrayList<>();
    some.forEach(slot -> mixed.add(world.random().nextInt(mixed.size() + 1), slot));
    return mixed;
  }

  private List<Integer> slotsOf(List<? extends Action> actions) {
    return IntStream.range(0, slots)
        .filter(slot -> actions.stream().anyMatch(action -> action.overlaps(slot, slot + 1)))
        .boxed()
        .toList();
  }

  private boolean isLocked(int slot, boolean forWriter) {
    return locks.stream()
        .anyMatch(lock -> lock.slot == slot && (forWriter || lock.lapsesAt <= world.now()));
  }

  private Stored changed(Stored row, Change change) {
    long end = change.ttlMillis() == 0 ? NEVER : world.now() + change.ttlMillis() * 1_000_000L;
    return switch (change.kind()) {
      case PUT -> new Stored(change.value(), 0, end);
      case DELETE, DELETE_RANGE -> null;
      case INCREMENT -> new Stored(row == null ? 1 : row.value + 1, 0, expiresAt(row));
      case TOUCH -> row == null ? null : new Stored(row.value, 0, end);
    };
  }

  private Stored live(int slot) {
    return expiresAt(stored.get(slot)) > world.now() ? stored.get(slot) : null;
  }

  private long sequence(int slot) {
    return shards.floorEntry(slot).getValue();
  }

  private static long version(Stored row) {
    return row == null ? 0 : row.version;
  }

  private static long expiresAt(Stored row) {
    return row == null ? NEVER : row.expiresAt;
  }

  private static SequentialMap table(Map<Integer, Stored> rows) {
    SequentialMap table = SequentialMap.empty();
    rows.forEach((slot, row) -> {
      if (row != null) {
        table.cells().put(slot, new SequentialMap.Cell(row.value, row.version, false));
      }
    });
    return table;
  }
}
