package io.silkkv.engine;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Operations that mean the same whatever the engine is like. Each can be left out without making
 * the others impossible: one that refers to a view that is not open does nothing.
 */
final class MetamorphicHistory {
  private static final int KEYS = 60;
  private static final int VIEWS = 4;
  private static final TieredLoad LOAD = new TieredLoad(2 * KEYS, MetamorphicHistory::key);
  private static final List<JobPool> POOLS = List.of(JobPool.values());
  private static final List<Operation> FAULTS =
      List.of(
          Operation.CREATE,
          Operation.WRITE,
          Operation.SYNC,
          Operation.SYNC_DIRECTORY,
          Operation.RENAME,
          Operation.OPEN,
          Operation.READ);

  /** One operation. */
  sealed interface Step {}

  record Write(WriteBatch batch) implements Step {
    @Override
    public String toString() {
      return batch.mutations().stream()
          .map(Write::brief)
          .collect(Collectors.joining(", ", "Write ", ""));
    }

    /** Values are chance: their size says enough. */
    private static String brief(WriteBatch.Mutation mutation) {
      return mutation instanceof WriteBatch.Put put
          ? "Put " + put.key() + " of " + put.value().length() + " bytes"
          : mutation.toString();
    }
  }

  /** The model takes the write, the engine does not: to test the test. */
  record LostWrite(Slice key) implements Step {}

  record Rotate() implements Step {}

  record RunJob(JobPool pool) implements Step {}

  record RunAllJobs() implements Step {}

  record Get(Slice key) implements Step {}

  record GetAll(List<Slice> keys) implements Step {}

  /** What is in memory, which must be right when it is known. */
  record Probe(Slice key) implements Step {}

  /**
   * A job of a deeper level; when it begins its nth table, flushes and jobs of level 0 run, for
   * which it may have to give up.
   */
  record InterruptedJob(int nth) implements Step {}

  /** Moves of one cursor, both ways, from a key on; of a view or of the newest state. */
  record Zigzag(int view, Slice start, boolean fromAbove, List<Boolean> forward) implements Step {}

  record OpenView(int view) implements Step {}

  record CloseView(int view) implements Step {}

  record ReadView(int view) implements Step {}

  /** A walk over a range, of a view, or of the newest state when the view is not open. */
  record Scan(int view, Slice lower, Slice upper, boolean forward, int limit) implements Step {}

  record Checkpoint() implements Step {}

  record Reopen() implements Step {}

  record Crash(long seed) implements Step {}

  /** The nth operation of a kind from now on fails, if background work gets there. */
  record Fault(Operation operation, int nth) implements Step {}

  record Seconds(int seconds) implements Step {}

  /** Options change while the engine is open; by a seed, because each engine has its own. */
  record Reconfigure(long seed) implements Step {}

  /**
   * Fills a new engine that has the default compaction, and adds runs until many have gathered and
   * been merged; by a seed, because engines differ in how many that takes.
   */
  record GatherRuns(long seed) implements Step {}

  private MetamorphicHistory() {}

  static Slice key(int number) {
    byte[] key = new byte[1 + number % 4];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) ((number * 37) >> i);
    }
    return Slice.wrap(key);
  }

  static List<Step> random(RandomGenerator random, int count) {
    List<Step> steps = new ArrayList<>();
    while (steps.size() < count) {
      steps.add(step(random));
    }
    return List.copyOf(steps);
  }

  /** A history that begins with a tree of many runs, and whose writes mostly keep it so. */
  static List<Step> onManyRuns(RandomGenerator random, int count) {
    List<Step> steps = new ArrayList<>(List.of(new GatherRuns(random.nextLong())));
    for (Step step : random(random, count)) {
      boolean small = step instanceof Write && random.nextInt(8) > 0;
      steps.add(small ? new Write(LOAD.change(random)) : step);
    }
    return List.copyOf(steps);
  }

  static Step fill(RandomGenerator random) {
    return new Write(LOAD.fill(random));
  }

  /** Steps that flush a small run, and one that neither writes nor disturbs the compaction. */
  static List<Step> oneMoreRun(RandomGenerator random) {
    Step other;
    do {
      other = step(random);
    } while (other instanceof Write
        || other instanceof Fault
        || other instanceof Seconds
        || other instanceof Reconfigure);
    return List.of(
        new Write(LOAD.change(random)),
        new Rotate(),
        new RunJob(JobPool.FLUSH),
        other,
        new RunAllJobs());
  }

  private static Step step(RandomGenerator random) {
    int choice = random.nextInt(100);
    int view = random.nextInt(VIEWS);
    if (choice < 34) {
      return new Write(batch(random));
    } else if (choice < 42) {
      return new Rotate();
    } else if (choice < 45) {
      return new InterruptedJob(1 + random.nextInt(5));
    } else if (choice < 60) {
      return new RunJob(POOLS.get(random.nextInt(POOLS.size())));
    } else if (choice < 64) {
      return new RunAllJobs();
    } else if (choice < 66) {
      List<Slice> keys = new ArrayList<>();
      for (int i = random.nextInt(12); i > 0; i--) {
        keys.add(key(random.nextInt(KEYS)));
      }
      return new GetAll(keys);
    } else if (choice < 67) {
      return new Probe(key(random.nextInt(KEYS)));
    } else if (choice < 70) {
      return new Get(key(random.nextInt(KEYS)));
    } else if (choice < 75) {
      return new OpenView(view);
    } else if (choice < 78) {
      return new CloseView(view);
    } else if (choice < 81) {
      return new ReadView(view);
    } else if (choice < 84) {
      List<Boolean> forward = new ArrayList<>();
      for (int i = random.nextInt(30); i > 0; i--) {
        forward.add(random.nextBoolean());
      }
      return new Zigzag(view, key(random.nextInt(KEYS)), random.nextBoolean(), forward);
    } else if (choice < 90) {
      Slice one = key(random.nextInt(KEYS));
      Slice other = key(random.nextInt(KEYS));
      boolean ordered = one.compareTo(other) <= 0;
      return new Scan(
          view,
          ordered ? one : other,
          ordered ? other : one,
          random.nextBoolean(),
          1 + random.nextInt(40));
    } else if (choice < 92) {
      return new Checkpoint();
    } else if (choice < 94) {
      return new Reopen();
    } else if (choice < 96) {
      return new Crash(random.nextLong());
    } else if (choice < 98) {
      return new Fault(FAULTS.get(random.nextInt(FAULTS.size())), 1 + random.nextInt(20));
    }
    return random.nextInt(4) == 0
        ? new Reconfigure(random.nextLong())
        : new Seconds(1 + random.nextInt(20));
  }

  private static WriteBatch batch(RandomGenerator random) {
    WriteBatch batch = new WriteBatch();
    for (int i = random.nextInt(8); i > 0; i--) {
      Slice key = key(random.nextInt(KEYS));
      int choice = random.nextInt(12);
      if (choice == 0) {
        Slice other = key(random.nextInt(KEYS));
        int order = key.compareTo(other);
        if (order != 0) {
          batch.deleteRange(order < 0 ? key : other, order < 0 ? other : key);
        }
      } else if (choice < 4) {
        batch.delete(key);
      } else {
        byte[] value = new byte[random.nextInt(6) == 0 ? 900 : random.nextInt(60)];
        random.nextBytes(value);
        batch.put(key, Slice.wrap(value));
      }
    }
    return batch;
  }
}
