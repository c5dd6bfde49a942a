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
 * Jobs that wait in lanes. A worker locks a lane and does its first jobs, so workers meet at no
 * head. Jobs of different lanes are in no order. Thread-safe.
 *
 * <pre>
 * queue, NAME, LANE, job, NUMBER    a job
 * queue, NAME, LANE, head           the number of the lane's first job
 * queue, NAME, LANE, tail           the number that its next job gets
 * queue, NAME, LANE, lock           held by its worker; expires if that dies
 * </pre>
 */
final class JobQueue {
  /** Well above the number of workers. Lowering it strands the jobs of the other lanes. */
  private static final int LANES = 64;

  /** The most jobs for one taking of a lock. */
  private static final int TURN = 32;

  private final KvClient client;
  private final Duration lockTtl;
  private final List<Key> lanes = new ArrayList<>();
  private final List<byte[]> stateKeys = new ArrayList<>();
  private final Random random;

  /** A lane with jobs, none of which lies before the head. */
  private record Waiting(Key lane, long head) {}

  /**
   * @param lockTtl how long the jobs of a dead worker wait. A living one may take any time.
   */
  JobQueue(KvClient client, String name, Duration lockTtl, Random random) {
    this.client = client;
    this.lockTtl = lockTtl;
    this.random = random;
    for (int i = 0; i < LANES; i++) {
      Key lane = Key.of("queue", name, i);
      lanes.add(lane);
      for (String part : List.of("head", "tail", "lock")) {
        stateKeys.add(lane.and(part).bytes());
      }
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
    for (Waiting waiting : waitingLanes()) {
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

  /** In random order, so that workers which look at the same moment choose different lanes. */
  private List<Waiting> waitingLanes() {
    List<Optional<KvEntry>> state = client.batchGet(stateKeys);
    List<Waiting> waiting = new ArrayList<>();
    for (int i = 0; i < LANES; i++) {
      long head = number(state.get(3 * i));
      if (head < number(state.get(3 * i + 1)) && state.get(3 * i + 2).isEmpty()) {
        waiting.add(new Waiting(lanes.get(i), head));
      }
    }
    Collections.shuffle(waiting, random);
    return waiting;
  }

  private int turn(Waiting waiting, KvLock lock, BiConsumer<KvTransaction, String> handler) {
    Key lane = waiting.lane();
    // From the head on, the scan meets no tombstones of the jobs that are done.
    ScanOptions jobs = ScanOptions.prefix(lane.and("job")).from(lane.and("job", waiting.head()));
    int done = 0;
    try {
      for (KvEntry job : client.page(jobs, TURN).entries()) {
        if (!lock.isHeld()) {
          break;
        }
        run(lane, lock, job, handler);
        done++;
      }
    } catch (KvException.LockLost lost) {
      // The job stays, for the lane's next worker.
    }
    return done;
  }

  private void run(Key lane, KvLock lock, KvEntry job, BiConsumer<KvTransaction, String> handler) {
    try {
      remove(lane, lock, job, handler);
    } catch (RuntimeException failed) {
      // A job that always fails must not block those behind it. An outage is not the job's fault.
      if (failed instanceof KvException.InvalidRequest || !(failed instanceof KvException)) {
        remove(lane, lock, job, this::add);
      }
      throw failed;
    }
  }

  private void remove(Key lane, KvLock lock, KvEntry job, BiConsumer<KvTransaction, String> then) {
    Key key = Key.parse(job.key());
    client.transact(
        tx -> {
          tx.ifHeld(lock);
          then.accept(tx, job.valueText());
          tx.delete(key);
          tx.put(lane.and("head"), Long.toString(key.number(4) + 1));
          return true;
        });
  }

  private static long number(Optional<KvEntry> found) {
    return found.map(entry -> Long.parseLong(entry.valueText())).orElse(0L);
  }
}
