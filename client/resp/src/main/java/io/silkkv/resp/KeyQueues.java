package io.silkkv.resp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the batches of all {@link Pipeline}s run. Each key has a queue, and a batch starts
 * when it is first in all of its own. It takes along the batches that wait for it, so a hot key
 * costs one round for all who wait. Reads queue for no key.
 *
 * <p>The queues of writes only avoid conflicts: {@link Rounds} is atomic without them, as it must
 * be beside other gateways. They are bounded by {@link Connections}. Confined to the event loop.
 */
final class KeyQueues {
  /** No round starts while those of its {@link Gate} may have this many calls to the cluster. */
  static final int MAX_CALLS = 2048;

  /** A batch that names more keys is wide. */
  private static final int NARROW_KEYS = 64;

  /** A few wide rounds use up all calls of their gate, so the narrow ones have another. */
  private static final class Gate {
    final Deque<Batch> ready = new ArrayDeque<>();
    int calls;

    boolean isIdle() {
      return ready.isEmpty() && calls == 0;
    }
  }

  private static final class Batch {
    final List<Job> jobs;
    final Runnable ended;

    /** The keys for which it queues. */
    final List<String> queues;

    // Its direct neighbours in those queues.
    final List<Batch> ahead = new ArrayList<>();
    final List<Batch> behind = new ArrayList<>();

    /** The first batch of its round; null until it starts. */
    @Nullable Batch leader;

    Batch(List<Job> jobs, Runnable ended) {
      this.jobs = jobs;
      this.ended = ended;
      this.queues = jobs.get(0).kind == Job.Kind.READ ? List.of() : JobBatch.keysOf(jobs);
    }

    boolean isReady() {
      return leader == null && ahead.isEmpty();
    }
  }

  private final Function<List<Job>, CompletableFuture<Void>> rounds;
  private final Executor loop;
  private final LongSupplier nanos;
  private final Map<String, Batch> lastInQueue = new HashMap<>();
  private final Gate narrow = new Gate();
  private final Gate wide = new Gate();
  private boolean scheduled;

  /**
   * @param rounds answers jobs as if they ran in the order of the list
   */
  KeyQueues(
      Function<List<Job>, CompletableFuture<Void>> rounds, Executor loop, LongSupplier nanos) {
    this.rounds = rounds;
    this.loop = loop;
    this.nanos = nanos;
  }

  /**
   * @param jobs a {@link JobBatch} of reads, or one that begins with another kind of job
   * @param ended runs when they all have their replies, and never within this call
   */
  void submit(List<Job> jobs, Runnable ended) {
    var batch = new Batch(jobs, ended);
    for (String key : batch.queues) {
      Batch last = lastInQueue.put(key, batch);
      if (last != null && !batch.ahead.contains(last)) {
        batch.ahead.add(last);
        last.behind.add(batch);
      }
    }
    if (batch.isReady()) {
      gateOf(batch).ready.add(batch);
      schedule();
    }
  }

  boolean isIdle() {
    return lastInQueue.isEmpty() && narrow.isIdle() && wide.isIdle();
  }

  private Gate gateOf(Batch batch) {
    int keys = 0;
    for (Job job : batch.jobs) {
      keys += job.keys.size();
    }
    return keys > NARROW_KEYS ? wide : narrow;
  }

  /** Not at once: other batches may join the round. */
  private void schedule() {
    if (!scheduled && !(narrow.ready.isEmpty() && wide.ready.isEmpty())) {
      scheduled = true;
      loop.execute(this::startReady);
    }
  }

  private void startReady() {
    long now = nanos.getAsLong();
    boolean started = true;
    while (started) {
      started = startNext(narrow, now) || startNext(wide, now);
    }
    scheduled = false;
  }

  /** Returns whether a batch has passed the gate. */
  private boolean startNext(Gate gate, long now) {
    Batch first = gate.calls < MAX_CALLS ? gate.ready.poll() : null;
    if (first != null && first.isReady()) {
      first.leader = first;
      start(first.behind.isEmpty() ? List.of(first) : gather(first), gate, now);
    }
    return first != null;
  }

  /**
   * A batch joins the round once all batches ahead of it have. Those that are ready join for it.
   */
  private static List<Batch> gather(Batch first) {
    var coalesced = new JobBatch();
    List<Batch> round = new ArrayList<>();
    Consumer<Batch> join =
        batch -> {
          if (batch.ahead.stream().allMatch(other -> other.leader == first)
              && coalesced.add(batch.jobs)) {
            batch.leader = first;
            round.add(batch);
          }
        };
    join.accept(first);
    for (int i = 0; i < round.size(); i++) {
      for (Batch next : round.get(i).behind) {
        if (next.leader == null
            && next.ahead.stream().allMatch(other -> other.leader == first || other.isReady())) {
          next.ahead.stream().filter(Batch::isReady).forEach(join);
          join.accept(next);
        }
      }
    }
    return round;
  }

  private void start(List<Batch> round, Gate gate, long now) {
    List<Job> jobs = new ArrayList<>(round.size());
    for (Batch batch : round) {
      for (Job job : batch.jobs) {
        if (now - job.waitingSinceNanos > Rounds.MAX_WAIT_NANOS) {
          job.reply.complete(Rounds.WAITED_TOO_LONG);
        } else {
          jobs.add(job);
        }
      }
    }
    if (jobs.isEmpty()) {
      round.forEach(this::leave);
      return;
    }
    int weight = Math.min(JobBatch.keysOf(jobs).size(), JobBatch.MAX_KEYS);
    gate.calls += weight;
    var _ =
        rounds
            .apply(jobs)
            .whenComplete((done, failure) -> {
              gate.calls -= weight;
              round.forEach(this::leave);
              schedule();
            });
  }

  private void leave(Batch batch) {
    batch.queues.forEach(queue -> lastInQueue.remove(queue, batch));
    for (Batch next : batch.behind) {
      next.ahead.remove(batch);
      if (next.isReady()) {
        gateOf(next).ready.add(next);
      }
    }
    batch.ended.run();
  }
}
