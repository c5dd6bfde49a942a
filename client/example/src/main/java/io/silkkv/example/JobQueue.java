package io.silkkv.example;

import io.silkkv.client.Key;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.LockOptions;
import io.silkkv.client.ScanOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * Jobs that wait in lanes. A worker locks a lane and does its first jobs, so workers do not contend
 * for one head. Jobs of different lanes are in no order. Thread-safe.
 *
 * <pre>
 * queue, NAME, LANE, job, NUMBER    a job
 * queue, NAME, LANE, head           no job of the lane has a lower number
 * queue, NAME, LANE, tail           the number that its next job gets
 * queue, NAME, LANE, lock           held by its worker; expires if that dies
 * </pre>
 */
final class JobQueue {
  /** Well above the number of workers. Lowering it strands the jobs of the other lanes. */
  private static final int LANES = 64;

  /** The most jobs for one taking of a lock. */
  private static final int TURN = 128;

  /** A worker first samples so many lanes: in a busy queue, one of them has work for it. */
  private static final int GLANCE = 4;

  private final KvClient client;
  private final Duration lockTtl;
  private final List<Key> lanes = new ArrayList<>();
  private final Random random;

  /** A lane with jobs, none of which lies before the head. */
  private record Waiting(Key lane, long head) {}

  /** Only the job that ends a turn moves the head. */
  private record Job(Key lane, KvEntry entry, boolean endsTurn) {}

  /**
   * @param lockTtl how long the jobs of a dead worker wait. A living one may take any time.
   */
  JobQueue(KvClient client, String name, Duration lockTtl, Random random) {
    this.client = client;
    this.lockTtl = lockTtl;
    this.random = random;
    for (int i = 0; i < LANES; i++) {
      lanes.add(Key.of("queue", name, i));
    }
  }

  /** Adds a job if the transaction commits. Only writers of the same lane can conflict. */
  void add(KvTransaction tx, String job) {
    Key lane = lanes.get(random.nextInt(LANES));
    long tail = number(tx.get(lane.and("tail")));
    tx.put(lane.and("job", tail), job);
    tx.put(lane.and("tail"), Long.toString(tail + 1));
  }

  /**
   * Does the first jobs of a free lane. A job leaves the queue in the transaction that its handler
   * writes to, so those writes happen exactly once; anything else that it does may be repeated. If
   * the handler throws, its job goes to the back, and this throws too.
   *
   * @return how many jobs it did; after 0, pause before the next call
   */
  int work(BiConsumer<KvTransaction, String> handler) {
    // In random order, so that workers which look at the same moment choose different lanes.
    List<Key> order = new ArrayList<>(lanes);
    Collections.shuffle(order, random);
    int done = work(order.subList(0, GLANCE), handler);
    return done > 0 ? done : work(order.subList(GLANCE, LANES), handler);
  }

  private int work(List<Key> some, BiConsumer<KvTransaction, String> handler) {
    for (Waiting waiting : waiting(some)) {
      LockOptions options = LockOptions.key(waiting.lane().and("lock")).ttl(lockTtl);
      Optional<KvLock> taken = client.tryLock(options, Duration.ZERO);
      if (taken.isPresent()) {
        try (KvLock lock = taken.get()) {
          int done = turn(waiting, lock, handler);
          if (done > 0) {
            return done;
          }
        }
      }
    }
    return 0;
  }

  private List<Waiting> waiting(List<Key> some) {
    List<byte[]> keys = new ArrayList<>();
    for (Key lane : some) {
      List.of("head", "tail", "lock").forEach(part -> keys.add(lane.and(part).bytes()));
    }
    List<Optional<KvEntry>> state = client.batchGet(keys);
    List<Waiting> waiting = new ArrayList<>();
    for (int i = 0; i < some.size(); i++) {
      long head = number(state.get(3 * i));
      if (head < number(state.get(3 * i + 1)) && state.get(3 * i + 2).isEmpty()) {
        waiting.add(new Waiting(some.get(i), head));
      }
    }
    return waiting;
  }

  private int turn(Waiting waiting, KvLock lock, BiConsumer<KvTransaction, String> handler) {
    Key lane = waiting.lane();
    // From the head on, the scan passes no tombstones but those of a turn whose worker died.
    ScanOptions rest = ScanOptions.prefix(lane.and("job")).from(lane.and("job", waiting.head()));
    List<KvEntry> jobs = client.page(rest, TURN).entries();
    int done = 0;
    try {
      for (; done < jobs.size() && lock.isHeld(); done++) {
        run(new Job(lane, jobs.get(done), done == jobs.size() - 1), lock, handler);
      }
    } catch (KvException.LockLost lost) {
      // The job stays, for the lane's next worker.
    }
    return done;
  }

  private void run(Job job, KvLock lock, BiConsumer<KvTransaction, String> handler) {
    try {
      remove(job, lock, handler);
    } catch (RuntimeException failed) {
      // A job that always fails must not block those behind it. An outage is not the job's fault.
      if (failed instanceof KvException.InvalidRequest || !(failed instanceof KvException)) {
        remove(new Job(job.lane(), job.entry(), true), lock, this::add);
      }
      throw failed;
    }
  }

  private void remove(Job job, KvLock lock, BiConsumer<KvTransaction, String> then) {
    byte[] key = job.entry().key();
    client.transact(tx -> {
      tx.ifHeld(lock);
      then.accept(tx, job.entry().valueText());
      tx.delete(key);
      if (job.endsTurn()) {
        tx.put(job.lane().and("head"), Long.toString(Key.parse(key).number(4) + 1));
      }
      return true;
    });
  }

  private static long number(Optional<KvEntry> found) {
    return found.map(entry -> Long.parseLong(entry.valueText())).orElse(0L);
  }
}
