package io.silkkv.ops.bench.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Looks at replicas once a second, on a thread of its own, from its making until its end. */
final class ReplicaWatch implements AutoCloseable {
  private final Supplier<Map<String, ReplicaLooks.Replica>> replicas;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread created = new Thread(task, "replica-watch");
            created.setDaemon(true);
            return created;
          });

  /** One per second of a load. */
  @GuardedBy("this")
  private final List<Map<String, ReplicaLooks.Replica>> looks = new ArrayList<>();

  ReplicaWatch(Supplier<Map<String, ReplicaLooks.Replica>> replicas) {
    this.replicas = replicas;
    Future<?> unused = thread.scheduleAtFixedRate(this::look, 0, 1, TimeUnit.SECONDS);
  }

  private synchronized void look() {
    looks.add(replicas.get());
  }

  /** The looks of a load of so many seconds, which has just ended. */
  synchronized ReplicaLooks end(int seconds) {
    close();
    if (looks.size() <= seconds) {
      look();
    }
    return new ReplicaLooks(looks);
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
