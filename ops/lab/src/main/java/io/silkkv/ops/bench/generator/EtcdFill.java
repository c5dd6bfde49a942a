package io.silkkv.ops.bench.generator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.silkkv.ops.bench.load.AsyncLoadTarget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends the puts of a pre-fill to etcd in transactions. The clients of the other systems batch by
 * themselves. The caller's limit on calls in flight bounds the queue. Thread-safe.
 */
final class EtcdFill implements AsyncLoadTarget.Puts {
  /** etcd keeps thousands of log entries in memory, whatever their size. */
  private static final int MAX_BYTES = 16 << 10;

  private static final int MAX_OPEN = 16;

  private record Waiting(Op put, int bytes, CompletableFuture<Void> done) {}

  private final Function<Op[], CompletableFuture<?>> commit;

  @GuardedBy("this")
  private final Queue<Waiting> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private int open;

  EtcdFill(Function<Op[], CompletableFuture<?>> commit) {
    this.commit = commit;
  }

  static Op op(byte[] key, byte[] value) {
    return Op.put(ByteSequence.from(key), ByteSequence.from(value), PutOption.DEFAULT);
  }

  @Override
  public synchronized CompletableFuture<Void> put(byte[] key, byte[] value) {
    Op put = op(key, value);
    CompletableFuture<Void> done = new CompletableFuture<>();
    queue.add(new Waiting(put, key.length + value.length, done));
    if (open < MAX_OPEN) {
      open++;
      sendNext();
    }
    return done;
  }

  private synchronized void sendNext() {
    if (queue.isEmpty()) {
      open--;
      return;
    }
    List<Waiting> batch = new ArrayList<>();
    int bytes = 0;
    do {
      bytes += queue.element().bytes();
      batch.add(queue.remove());
    } while (!queue.isEmpty()
        && batch.size() < ClusterLoad.MAX_BATCH_KEYS
        && bytes + queue.element().bytes() <= MAX_BYTES);
    var _ =
        commit
            .apply(batch.stream().map(Waiting::put).toArray(Op[]::new))
            .whenComplete((reply, failure) -> {
              sendNext();
              for (Waiting each : batch) {
                if (failure == null) {
                  each.done().complete(null);
                } else {
                  each.done().completeExceptionally(failure);
                }
              }
            });
  }
}
