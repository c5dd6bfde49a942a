package io.silkkv.engine.scheduler;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters.Direction;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Token buckets in a hierarchy: four for all internal work of a volume (for the bytes of reads, of
 * writes and of both, and for the number of requests), and below them one for what is reserved for
 * each class. A request is granted from the common buckets when no class above it waits for one of
 * them, or from its class' own bucket whatever the others do. Both ways it is charged to the common
 * ones, so all together never get more than the whole rate.
 *
 * <p>Within a class, the job of the most urgent engine goes first, then the one with the fewest
 * bytes left (Luo and Carey, VLDB '19: greedy scheduling leaves the fewest components), then
 * whoever came first. Buckets fill evenly; an idle one gathers for some milliseconds or a few
 * requests only, so that a burst of internal work is never long.
 *
 * <p>A class can be paused: nothing is granted to it from the common bucket. That is a state, so
 * pausing twice and resuming once resumes. The classes of {@link CpuShare} can have a processor
 * share: nothing is granted to them from the common bucket while they have used more. What goes
 * through a reserve uses none of it.
 */
final class PriorityTokenPolicy implements TokenPolicy {
  /** How long an idle bucket gathers: short beside a client's latency, long beside a timer. */
  private static final double BURST_NANOS = 5e6;

  /**
   * The requests that an idle bucket gathers at least. A compaction reads two, computes, and writes
   * two. With less, a slow volume would stand idle while the job computes.
   */
  private static final int BURST_REQUESTS = 4;

  private static final int BURST_BYTES = BURST_REQUESTS * IoRequest.USUAL_BYTES;

  /** Everything that waits for the same bucket. */
  private static final class Queue {
    final List<IoRequest> waiting = new ArrayList<>();
    final TokenBucket reserved;

    /** Processor time that may be used, in nanoseconds; null when it has no limit. */
    @Nullable TokenBucket cpu;

    boolean paused;

    Queue(long now) {
      reserved = new TokenBucket(BURST_NANOS, IoRequest.USUAL_BYTES, now);
    }

    boolean hasCpu() {
      return cpu == null || cpu.level() >= 0;
    }

    /** May use the common bucket. */
    boolean runs() {
      return !paused && hasCpu();
    }
  }

  private final boolean prioritized;

  /** Of all internal work: both ways together, and each way alone. */
  private final TokenBucket common;

  private final TokenBucket reads;
  private final TokenBucket writes;

  /** One token for each request. Without a rate it limits nothing. */
  private final TokenBucket requests;

  /** In the order of priority. Without priorities, all classes share one. */
  private final Map<IoClass, Queue> queues = new EnumMap<>(IoClass.class);

  /**
   * A policy that grants nothing until it gets a rate.
   *
   * @param prioritized false: all classes share one queue, first come first served
   */
  PriorityTokenPolicy(boolean prioritized, long now) {
    this.prioritized = prioritized;
    this.common = new TokenBucket(BURST_NANOS, BURST_BYTES, now);
    this.reads = new TokenBucket(BURST_NANOS, BURST_BYTES, now);
    this.writes = new TokenBucket(BURST_NANOS, BURST_BYTES, now);
    this.requests = new TokenBucket(BURST_NANOS, BURST_REQUESTS, now);
    Queue shared = new Queue(now);
    for (IoClass why : IoClass.values()) {
      if (why.isThrottled()) {
        queues.put(why, prioritized ? new Queue(now) : shared);
      }
    }
  }

  private Queue queue(IoClass why) {
    Queue queue = queues.get(why);
    if (queue == null) {
      throw new IllegalArgumentException(why + " is never throttled");
    }
    return queue;
  }

  /** The rates of all internal work together. */
  void setRates(IoAllocation.Rates rates, long now) {
    common.setRate((double) rates.total(), now);
    reads.setRate((double) rates.reads(), now);
    writes.setRate((double) rates.writes(), now);
  }

  /** The requests per second of all internal work together; 0 for no limit. */
  void limitRequests(long perSecond, long now) {
    requests.setRate((double) perSecond, now);
  }

  /** With smaller requests than usual, idle buckets gather less. */
  void sizeRequests(int bytes, long now) {
    int size = Math.min(bytes, IoRequest.USUAL_BYTES);
    for (TokenBucket bucket : List.of(common, reads, writes)) {
      bucket.setMinCapacity((double) BURST_REQUESTS * size, now);
    }
    queues.values().forEach(queue -> queue.reserved.setMinCapacity(size, now));
  }

  private long nanosUntilRequest() {
    return requests.ratePerSecond() == 0 ? 0 : requests.nanosUntil(1);
  }

  private TokenBucket oneWay(IoRequest request) {
    return request.direction() == Direction.READ ? reads : writes;
  }

  /** What a class gets whatever the others do. The sum must not exceed the rate. */
  void reserve(IoClass why, long bytesPerSecond, long now) {
    queue(why).reserved.setRate((double) bytesPerSecond, now);
  }

  void setPaused(IoClass why, boolean paused) {
    queue(why).paused = paused;
  }

  /**
   * Limits the processor time of the classes of {@link CpuShare} together.
   *
   * @param cores how many processors they may keep busy
   */
  void limitCpu(double cores, long now) {
    TokenBucket cpu = queue(IoClass.L0).cpu;
    if (cpu == null) {
      cpu = new TokenBucket(BURST_NANOS, BURST_NANOS, now);
      for (IoClass why : CpuShare.CLASSES) {
        queue(why).cpu = cpu;
      }
    }
    cpu.setRate(cores * 1e9, now);
  }

  @Override
  public boolean limitsReads() {
    return true;
  }

  @Override
  public void add(IoRequest request, long now) {
    Queue queue = queue(request.why());
    queue.waiting.add(request);
    if (queue.cpu != null) {
      queue.cpu.take((double) request.cpuNanos());
    }
  }

  @Override
  public void remove(IoRequest request) {
    queue(request.why()).waiting.remove(request);
  }

  @Override
  public void advance(long now) {
    refill(now);
    while (grantOne(now)) {
      // One at a time: each grant changes what the next may have.
    }
  }

  private void refill(long now) {
    common.advance(now);
    reads.advance(now);
    writes.advance(now);
    requests.advance(now);
    for (Queue queue : queues.values()) {
      queue.reserved.advance(now);
      if (queue.cpu != null) {
        queue.cpu.advance(now);
      }
    }
  }

  private boolean grantOne(long now) {
    boolean commonIsFree = true;
    boolean readsAreFree = true;
    boolean writesAreFree = true;
    for (Queue queue : queues.values()) {
      if (queue.waiting.isEmpty()) {
        continue;
      }
      IoRequest first = first(queue, now);
      if (nanosUntilSpare(first) > 0) {
        continue;
      }
      int bytes = first.ungranted();
      TokenBucket oneWay = oneWay(first);
      boolean isRead = oneWay == reads;
      boolean mayUse = commonIsFree && (isRead ? readsAreFree : writesAreFree) && queue.runs();
      boolean enough = common.covers(bytes) && nanosUntilRequest() == 0;
      boolean enoughOneWay = oneWay.covers(bytes);
      if (mayUse && enough && enoughOneWay) {
        queue.reserved.takeUpTo(bytes);
        return grant(queue, first);
      }
      if (queue.reserved.covers(bytes)) {
        queue.reserved.take(bytes);
        if (queue.cpu != null) {
          queue.cpu.take((double) -first.cpuNanos());
        }
        return grant(queue, first);
      }
      if (queue.runs()) {
        // What it waits for is kept for it; the other direction may go on when that is not short.
        commonIsFree &= enough;
        readsAreFree &= !isRead;
        writesAreFree &= isRead;
      }
    }
    return false;
  }

  private boolean grant(Queue queue, IoRequest request) {
    int bytes = request.ungranted();
    common.takeOnCredit(bytes);
    // Client reads would queue behind preloading that used up the volume's requests.
    requests.takeOnCredit(request.why() == IoClass.WARM ? 2 : 1);
    oneWay(request).takeOnCredit(bytes);
    queue.waiting.remove(request);
    request.grant(bytes);
    return true;
  }

  /** The request of a queue that is not empty which goes next. */
  private IoRequest first(Queue queue, long now) {
    IoRequest first = queue.waiting.get(0);
    for (int i = 1; prioritized && i < queue.waiting.size(); i++) {
      IoRequest other = queue.waiting.get(i);
      if (goesBefore(other, first, now)) {
        first = other;
      }
    }
    return first;
  }

  private static boolean goesBefore(IoRequest one, IoRequest other, long now) {
    long more = one.urgency(now) - other.urgency(now);
    return more > 0 || (more == 0 && one.remainingBytes() < other.remainingBytes());
  }

  @Override
  public long nanosUntilDue(IoRequest request, long now) {
    refill(now);
    Queue own = queue(request.why());
    long fromReserve = own.reserved.nanosUntil(request.ungranted());
    if (own.paused) {
      return fromReserve;
    }
    double ahead = bytesAhead(own, request, now);
    TokenBucket oneWay = oneWay(request);
    long fromCommon =
        Math.max(
            common.nanosUntil(request.ungranted() + ahead),
            oneWay.nanosUntil(request.ungranted() + ahead));
    if (own.cpu != null) {
      fromCommon = Math.max(fromCommon, own.cpu.nanosUntil(0));
    }
    fromCommon = Math.max(fromCommon, nanosUntilSpare(request));
    return Math.min(fromReserve, Math.max(fromCommon, nanosUntilRequest()));
  }

  /**
   * Class WARM gets only what full buckets would lose, and pauses with deep compactions. A lower
   * priority is not enough: a compaction needs the tokens that gather while it computes.
   */
  private long nanosUntilSpare(IoRequest request) {
    if (request.why() != IoClass.WARM || !prioritized) {
      return 0;
    }
    if (queue(IoClass.DEEP).paused) {
      return Long.MAX_VALUE;
    }
    double full = Double.MAX_VALUE;
    return Math.max(
        Math.max(common.nanosUntil(full), oneWay(request).nanosUntil(full)),
        requests.ratePerSecond() == 0 ? 0 : requests.nanosUntil(full));
  }

  /**
   * What the common buckets have to give before a request is next. What goes the other way counts
   * when it is the common bucket that it waits for.
   */
  private double bytesAhead(Queue own, IoRequest request, long now) {
    double bytes = 0;
    for (Queue queue : queues.values()) {
      if (queue == own) {
        IoRequest first = first(queue, now);
        return first == request ? bytes : bytes + first.ungranted();
      }
      if (queue.runs()) {
        for (IoRequest ahead : queue.waiting) {
          boolean sameWay = ahead.direction() == request.direction();
          if (sameWay || oneWay(ahead).level() >= ahead.ungranted()) {
            bytes += ahead.ungranted();
          }
        }
      }
    }
    return bytes;
  }

  @Override
  public void recheckAll() {
    for (Queue queue : queues.values()) {
      queue.waiting.forEach(IoRequest::recheck);
    }
  }

  @Override
  public int waiting(IoClass why) {
    return (int) queue(why).waiting.stream().filter(request -> request.why() == why).count();
  }

  @Override
  public long ratePerSecond() {
    return Math.round(common.ratePerSecond());
  }
}
