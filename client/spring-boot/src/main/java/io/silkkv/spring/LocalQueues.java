package io.silkkv.spring;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A FIFO queue of this process's threads for each lock name. Only its head asks the cluster, since
 * among threads that poll, the one that has waited longest polls least. Thread-safe.
 */
final class LocalQueues {
  /** A name has an entry only while a thread holds or awaits it. Changed only by compute. */
  private final Map<String, Queue> queues = new ConcurrentHashMap<>();

  /** A semaphore and no lock, because another thread ends the turn of a lost lock's holder. */
  private record Queue(Semaphore head, int threads) {
    Queue plus(int more) {
      return new Queue(head, threads + more);
    }
  }

  /** A thread's time at the head of a queue. */
  final class Turn {
    private final String name;
    private final Semaphore head;
    private final AtomicBoolean ended = new AtomicBoolean();

    private Turn(String name, Semaphore head) {
      this.name = name;
      this.head = head;
    }

    /** Lets the next thread in. Idempotent. */
    void end() {
      if (!ended.getAndSet(true)) {
        head.release();
        leave(name);
      }
    }
  }

  /** Empty if other threads are still ahead after so long. */
  Optional<Turn> await(String name, long nanos) throws InterruptedException {
    Queue queue =
        queues.compute(
            name, (key, old) -> old == null ? new Queue(new Semaphore(1, true), 1) : old.plus(1));
    boolean first = false;
    try {
      first = queue.head.tryAcquire(nanos, TimeUnit.NANOSECONDS);
      return first ? Optional.of(new Turn(name, queue.head)) : Optional.empty();
    } finally {
      if (!first) {
        leave(name);
      }
    }
  }

  private void leave(String name) {
    queues.computeIfPresent(name, (key, old) -> old.threads == 1 ? null : old.plus(-1));
  }
}
