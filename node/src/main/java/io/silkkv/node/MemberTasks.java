package io.silkkv.node;

import io.silkkv.node.member.Coordinator;
import io.silkkv.node.member.GroupChanger;
import io.silkkv.node.member.Joiner;
import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.node.member.ShardSplitter;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When the parts that look after nodes and replicas do so: twice a second, and at once when the
 * shard map changed; the room on the disks is looked at ten times a second, because they fill fast.
 * Opening a replica may take a while, so each part has a thread of its own.
 */
final class MemberTasks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberTasks.class);
  private static final long PERIOD_MILLIS = 500;
  private static final long ROOM_MILLIS = 100;

  private final ScheduledThreadPoolExecutor threads;
  private final Runnable keep;
  private final Runnable look;
  private final Runnable room;

  MemberTasks(
      ReplicaKeeper keeper,
      Joiner joiner,
      GroupChanger changer,
      ShardSplitter splitter,
      Coordinator coordinator,
      DiskRoom room) {
    AtomicInteger number = new AtomicInteger();
    this.threads =
        new ScheduledThreadPoolExecutor(
            3,
            task -> {
              Thread thread = new Thread(task, "silkkv-members-" + number.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            });
    this.keep = one("replicas of this node", keeper::follow);
    this.look =
        one(
            "members of the cluster",
            () -> {
              joiner.tick();
              changer.tick();
              splitter.tick();
              // Until then the map may name another process as this node.
              if (joiner.joined()) {
                // Its answers are looked at by the round itself.
                var unused = coordinator.tick();
              }
            });
    this.room = one("room on the disks", room::tick);
  }

  void start() {
    for (Runnable task : new Runnable[] {keep, look}) {
      var unused = threads.scheduleWithFixedDelay(task, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
    var unused = threads.scheduleWithFixedDelay(room, 0, ROOM_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** The shard map has changed, or a shard was split. */
  void wake() {
    try {
      threads.execute(keep);
      threads.execute(look);
    } catch (RejectedExecutionException e) {
      LOG.debug("the node stops", e);
    }
  }

  /** One run at a time, and a failure does not end the next ones. */
  private static Runnable one(String what, Runnable task) {
    Object turn = new Object();
    return () -> {
      synchronized (turn) {
        try {
          task.run();
        } catch (RuntimeException e) {
          LOG.error("looking after the {} failed", what, e);
        }
      }
    };
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      boolean unused = threads.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
