package io.silkkv.node;

import io.silkkv.node.member.Coordinator;
import io.silkkv.node.member.GroupChanger;
import io.silkkv.node.member.Joiner;
import io.silkkv.node.member.ReplicaKeeper;
import io.silkkv.node.member.RosterChanger;
import io.silkkv.node.member.SoloSplitter;
import io.silkkv.node.member.TurnTaker;
import io.silkkv.raftsm.PeriodicTask;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/**
 * When the parts that look after nodes and replicas do so: twice a second, and at once when the
 * shard map, a roster or a leader changed; the room on the disks is looked at ten times a second,
 * because they fill fast. Opening a group may take a while, so each part has a thread of its own.
 */
final class MemberTasks implements AutoCloseable {
  private static final long PERIOD_MILLIS = 500;
  private static final long ROOM_MILLIS = 100;

  /** Between looks at an operation that somebody waits for. */
  private static final long HURRY_MILLIS = 20;

  private static final long STOP_SECONDS = 5;

  private final Task keep;
  private final Task look;
  private final Task roster;
  private final Task room;
  private final Task hurry;

  /**
   * @param rosters makes the changer from its executor for flushes and its way to ask for a tick
   */
  @SuppressWarnings("checkstyle:ParameterNumber")
  MemberTasks(
      ReplicaKeeper keeper,
      Joiner joiner,
      GroupChanger changer,
      BiFunction<Executor, Runnable, RosterChanger> rosters,
      SoloSplitter splitter,
      Coordinator coordinator,
      TurnTaker turns,
      DiskRoom room) {
    this.keep = new Task("replicas", keeper::follow);
    this.look =
        new Task(
            "cluster",
            () -> {
              if (keeper.hasAskedGroups()) {
                joiner.tick();
              }
              changer.tick();
              splitter.tick();
              // Until then the map may name another process as this node.
              if (joiner.joined()) {
                // Its answers are looked at by the round itself.
                var unused = coordinator.tick();
                unused = turns.tick();
              }
            });
    this.hurry = new Task("operations", () -> hurry(joiner, coordinator), look.thread);
    this.roster = new Task("rosters", rosters.apply(look.thread, this::retryRosters)::tick);
    this.room = new Task("disks", room::tick);
  }

  void start() {
    List.of(keep, look, roster).forEach(task -> task.every(PERIOD_MILLIS));
    room.every(ROOM_MILLIS);
    hurry.every(PERIOD_MILLIS);
  }

  private void hurry(Joiner joiner, Coordinator coordinator) {
    if (coordinator.isAwaited()) {
      hurry.soon();
      if (joiner.joined()) {
        var unused = coordinator.hurry();
      }
    }
  }

  /** The shard map, a roster or a leader has changed. Returns at once. */
  void wake() {
    List.of(roster, keep, look, hurry).forEach(Task::now);
  }

  /** A disk of this node has become full, or has room again. Returns at once. */
  void wakeRoom() {
    room.now();
  }

  private void retryRosters() {
    roster.soon();
  }

  /** A woken keeper still runs, so that the newest map is stored. */
  @Override
  public void close() {
    List.of(look, roster, room).forEach(task -> task.thread.shutdownNow());
    keep.thread.shutdown();
    try {
      if (!keep.thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        keep.thread.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Work on one thread. Requests that wait are one run, and a failure ends no later run. */
  private static final class Task {
    private final PeriodicTask work;
    private final ScheduledThreadPoolExecutor thread;
    private final AtomicBoolean dueNow = new AtomicBoolean();
    private final AtomicBoolean dueSoon = new AtomicBoolean();

    Task(String name, Runnable work) {
      this(
          name,
          work,
          new ScheduledThreadPoolExecutor(
              1,
              task -> {
                Thread made = new Thread(task, "silkkv-members-" + name);
                made.setDaemon(true);
                return made;
              },
              // Only refused when the node stops.
              new ThreadPoolExecutor.DiscardPolicy()));
    }

    Task(String name, Runnable work, ScheduledThreadPoolExecutor thread) {
      this.work = new PeriodicTask("looking after the " + name, work);
      this.thread = thread;
    }

    void every(long millis) {
      work.repeat(thread, 0, millis);
    }

    void now() {
      once(dueNow, 0);
    }

    void soon() {
      once(dueSoon, HURRY_MILLIS);
    }

    private void once(AtomicBoolean due, long millis) {
      if (due.compareAndSet(false, true)) {
        Runnable run =
            () -> {
              due.set(false);
              work.run();
            };
        var unused = thread.schedule(run, millis, TimeUnit.MILLISECONDS);
      }
    }
  }
}
