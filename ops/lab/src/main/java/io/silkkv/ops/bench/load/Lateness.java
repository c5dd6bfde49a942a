package io.silkkv.ops.bench.load;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.HdrHistogram.AtomicHistogram;

/**
 * How late the generator sent operations although a thread and a slot were free. An operation that
 * found them busy is late because of the system, except for the part that the generator had in what
 * kept them busy. An operation that was late because of a pause of the JVM can be excused.
 * Thread-safe.
 */
final class Lateness {
  private static final long MAX_NANOS = 3_600_000_000_000L;

  /** What is later may be the fault of a pause of the JVM. */
  private static final long SUSPECT_NANOS = 500_000;

  /** Suspects in memory, 100 bytes each; more of them are not excused. */
  private static final int MAX_SUSPECTS = 250_000;

  private final Queue<Suspect> suspects = new ConcurrentLinkedQueue<>();
  private final AtomicInteger suspectCount = new AtomicInteger();
  private final AtomicHistogram lateness = new AtomicHistogram(100, MAX_NANOS, 3);

  /** An operation that was so late, due and sent at these times. */
  private record Suspect(long due, long sent, long late) {}

  /**
   * An operation is being sent.
   *
   * <p>Of the delay of an operation that found no thread or slot, the generator is to blame for the
   * share that it had in what kept them busy: the sending thread with making operations instead of
   * waiting for the system, and the slot with lying idle instead of being used. The smaller of both
   * shares counts, since the other one was not what was short.
   *
   * @param thread what the sending thread did, and {@code slot}, the place for the operation did;
   *     the same for a thread that waits for its answers
   */
  void sent(BusyTime thread, BusyTime slot, long due, long now) {
    long ready = Math.max(due, Math.max(thread.freeAt(), slot.freeAt()));
    long ownNow = now - ready;
    if (slot != thread) {
      if (due >= slot.freeAt()) {
        slot.begin(ownNow, ready - due);
      } else {
        slot.goOn(now - slot.freeAt(), 0);
      }
    }
    if (due >= thread.freeAt()) {
      thread.begin(ownNow, ready - due);
    } else {
      thread.goOn(ownNow, ready - thread.freeAt());
    }
    if (ready == due) {
      late(due, now, ownNow);
      return;
    }
    late(due, now, (long) ((now - due) * Math.min(thread.ownShare(), slot.ownShare())));
  }

  private void late(long due, long now, long nanos) {
    if (nanos > SUSPECT_NANOS && suspectCount.incrementAndGet() <= MAX_SUSPECTS) {
      suspects.add(new Suspect(due, now, nanos));
    } else {
      count(nanos);
    }
  }

  private void count(long nanos) {
    lateness.recordValue(Math.max(0, Math.min(nanos, MAX_NANOS)));
  }

  /**
   * Forgives what was sent late because of a pause. To be called once, when nothing is sent any
   * more.
   *
   * @param paused whether all threads stood somewhen between two times
   */
  void excuse(BiPredicate<Long, Long> paused) {
    for (Suspect suspect : suspects) {
      count(paused.test(suspect.due, suspect.sent) ? 0 : suspect.late);
    }
    suspects.clear();
  }

  /** In nanoseconds; 0 in a closed loop. */
  long p99() {
    return lateness.getValueAtPercentile(99);
  }
}
