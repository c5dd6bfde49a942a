package io.silkkv.ops.chaos.backup;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Makes the steps of {@link StridedWrites} until its thread is interrupted. */
final class StridedWriter implements Runnable {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  private final KvClient client;
  private final StridedWrites turns;
  private final Duration pause;

  /** Written by its thread alone. */
  private volatile long acknowledged = -1;

  StridedWriter(KvClient client, StridedWrites turns, Duration pause) {
    this.client = client;
    this.turns = turns;
    this.pause = pause;
  }

  StridedWrites turns() {
    return turns;
  }

  long acknowledged() {
    return acknowledged;
  }

  @Override
  public void run() {
    while (!Thread.currentThread().isInterrupted()) {
      long step = acknowledged + 1;
      String key = turns.key(step);
      // An attempt that was given up may still arrive. The condition fails once one is applied.
      KvBatch batch =
          step < StridedWrites.SLOTS
              ? KvBatch.create().ifAbsent(key)
              : KvBatch.create().ifValue(key, Long.toString(step - StridedWrites.SLOTS));
      try {
        var _ = client.write(batch.put(key, Long.toString(step)));
        acknowledged = step;
        LockSupport.parkNanos(pause.toNanos());
      } catch (KvException e) {
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }
}
