package io.silkkv.node.net.request;

import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.queue.FairQueue;
import io.silkkv.raftsm.queue.WaitEstimator;
import io.silkkv.raftsm.queue.WaitMeter;
import io.silkkv.raftsm.queue.Waits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queues of all workers, and who is busy: everything about {@link RequestQueues} that needs no
 * thread. In a queue, connections take turns. The requests of one are first come, first served by
 * the time since which a request waits: a read that was first tried in memory does not lose its
 * place to those that came after it, while the next page of a scan waits behind all that is there.
 *
 * <p>Not thread-safe: guarded by the lock of its owner. Times are given, so that tests have their
 * own.
 */
final class WorkerQueues {
  private static final Comparator<QueuedRequest> ORDER =
      (a, b) -> {
        // By difference: the clock may pass the largest number.
        int byTime = Long.signum(a.sinceNanos - b.sinceNanos);
        return byTime != 0 ? byTime : Long.compare(a.number, b.number);
      };

  private final RequestOptions options;
  private final QueueChoice choice;
  private final List<WorkerQueue> queues = new ArrayList<>();

  private final Map<RequestClass, Tally> tallies = new EnumMap<>(RequestClass.class);

  private long lastNumber;

  WorkerQueues(RequestOptions options, long nowNanos) {
    this.options = options;
    List<RequestClass> affinities = options.affinities();
    this.choice = new QueueChoice(affinities);
    affinities.forEach(affinity -> queues.add(new WorkerQueue(affinity)));
    for (RequestClass kind : RequestClass.values()) {
      tallies.put(kind, new Tally(nowNanos));
    }
  }

  int workers() {
    return queues.size();
  }

  RequestClass affinity(int worker) {
    return queues.get(worker).affinity;
  }

  /**
   * Puts a request into a queue, as Algorithm 2 says.
   *
   * @param sinceNanos since when it waits
   * @return number of the queue, or -1 when there is no place in it
   */
  int add(QueuedRequest request, RequestClass kind, long sinceNanos) {
    RequestClass wanted = options.queuedAs(kind);
    int number = choice.choose(wanted, this::length);
    WorkerQueue queue = queues.get(number);
    Tally tally = tally(kind);
    long bytes = request.bytes();
    // A connection that fills a queue must not lock out those that ask for little.
    int factor = request.mayOverfill() ? 2 : 1;
    boolean fits =
        queue.waiting.isEmpty() || (queue.bytes + bytes) / factor <= options.queueBytes();
    if (!fits
        || queue.waiting.size() / factor >= options.queueRequests()
        || sheds(queue, request, queue.waiting.costAhead(request.connection(), 1), sinceNanos)) {
      tally.refused++;
      return -1;
    }
    if (request.kind != null) {
      tally.requeued++;
    }
    if (queue.affinity != wanted) {
      tally.stolen++;
    }
    request.kind = kind;
    request.sinceNanos = sinceNanos;
    request.number = ++lastNumber;
    queue.waiting.add(request.connection(), request);
    queue.bytes += bytes;
    tally.waiting++;
    tally.waitingBytes += bytes;
    return number;
  }

  /** Whether the request is to be shed; if so, it is marked. */
  private static boolean sheds(
      WorkerQueue queue, QueuedRequest request, long ahead, long nowNanos) {
    Caller caller = request.caller();
    if (caller == null || caller.hasTime(nowNanos, queue.backlog.forecast(ahead))) {
      return false;
    }
    request.retryMillis = queue.backlog.retryMillis(1, nowNanos);
    return true;
  }

  /**
   * The worker's next request, which it then has, to run or to shed; null when nothing waits for
   * it.
   */
  @Nullable QueuedRequest take(int worker, long nowNanos) {
    WorkerQueue queue = queues.get(worker);
    if (queue.working) {
      queue.backlog.finished(nowNanos - queue.takenNanos);
    }
    if (queue.waiting.isEmpty()) {
      queue.working = false;
      queue.backlog.drained();
      return null;
    }
    QueuedRequest next = queue.waiting.remove();
    queue.working = !sheds(queue, next, 0, nowNanos);
    queue.takenNanos = nowNanos;
    if (queue.working) {
      queue.backlog.served(1, nowNanos);
    }
    queue.bytes -= next.bytes();
    queue.running = next;
    Tally tally = tallyOf(next);
    tally.waiting--;
    tally.waitingBytes -= next.bytes();
    tally.running++;
    tally.waits.add(nowNanos - next.sinceNanos, nowNanos);
    return next;
  }

  /** The worker has nothing to do now. */
  void finish(int worker) {
    WorkerQueue queue = queues.get(worker);
    QueuedRequest done = queue.running;
    if (done != null) {
      queue.running = null;
      Tally tally = tallyOf(done);
      tally.running--;
      tally.served++;
    }
  }

  /** Takes out everything that waits; for the end. */
  List<QueuedRequest> clear() {
    List<QueuedRequest> all = new ArrayList<>();
    for (WorkerQueue queue : queues) {
      all.addAll(queue.waiting.drain());
      queue.bytes = 0;
    }
    for (Tally tally : tallies.values()) {
      tally.waiting = 0;
      tally.waitingBytes = 0;
    }
    return all;
  }

  /** What waits for a worker and what it has. */
  int length(int worker) {
    WorkerQueue queue = queues.get(worker);
    return queue.waiting.size() + (queue.running == null ? 0 : 1);
  }

  RequestStatistics statistics(RequestClass kind, long nowNanos) {
    Tally tally = tally(kind);
    Waits waits = tally.waits.statistics(nowNanos);
    return new RequestStatistics(
        kind,
        tally.waiting,
        tally.waitingBytes,
        tally.running,
        tally.served,
        waits,
        tally.requeued,
        tally.stolen,
        tally.refused);
  }

  private Tally tally(RequestClass kind) {
    return Objects.requireNonNull(tallies.get(kind));
  }

  private Tally tallyOf(QueuedRequest request) {
    RequestClass kind = request.kind;
    if (kind == null) {
      throw new IllegalStateException("a request that was never queued");
    }
    return tally(kind);
  }

  /** One worker's. */
  private static final class WorkerQueue {
    private final RequestClass affinity;
    private final FairQueue<QueuedRequest> waiting =
        new FairQueue<>(() -> new PriorityQueue<>(ORDER), request -> 1);
    private final WaitEstimator backlog = new WaitEstimator();
    private @Nullable QueuedRequest running;

    /** Whether the last request was taken to be run, and when. */
    private boolean working;

    private long takenNanos;
    private long bytes;

    WorkerQueue(RequestClass affinity) {
      this.affinity = affinity;
    }
  }

  /** One class's statistics. */
  private static final class Tally {
    private final WaitMeter waits;
    private int waiting;
    private long waitingBytes;
    private int running;
    private long served;
    private long requeued;
    private long stolen;
    private long refused;

    Tally(long nowNanos) {
      waits = new WaitMeter(nowNanos);
    }
  }
}
