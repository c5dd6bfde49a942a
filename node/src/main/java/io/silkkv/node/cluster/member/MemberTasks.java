package io.silkkv.node.cluster.member;

import io.silkkv.node.cluster.map.Migration;
import io.silkkv.node.cluster.peer.ReplicaDiskSpace;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.control.Reconciler;
import io.silkkv.raftsm.runtime.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Schedules the reconcilers of nodes and replicas: twice a second, and at once when the shard map,
 * a shard set or a leader changed. Thread-safe.
 */
public final class MemberTasks implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);

  /** Disks fill fast. */
  private static final Duration SPACE_PERIOD = Duration.ofMillis(100);

  /** Between polls of an operation that somebody waits for. */
  private static final Duration QUICK_PERIOD = Duration.ofMillis(20);

  private static final Duration LAST_STEP = Duration.ofSeconds(5);

  private final ControlLoop loop;
  private final ShardSetChanger shardSets;
  private final Reconciler replicas;
  private final Reconciler space;
  private final List<Reconciler> followers;

  /**
   * Who does the work.
   *
   * @param shardSets makes the changer from its way to ask for another step soon
   */
  public record Parts(
      ReplicaKeeper keeper,
      Joiner joiner,
      GroupChanger changer,
      Function<Runnable, ShardSetChanger> shardSets,
      Migration migration,
      Coordinator coordinator,
      Runnable stagger,
      ReplicaDiskSpace space) {}

  /** Begins at once. */
  public MemberTasks(Parts parts, ControlLoop loop) {
    this.loop = loop;
    this.replicas = loop.blocking("replicas", PERIOD, parts.keeper()::follow);
    QuickRepeat shardSetSteps = new QuickRepeat();
    QuickRepeat operations = new QuickRepeat();
    this.shardSets = parts.shardSets().apply(shardSetSteps::soon);
    this.followers =
        List.of(
            shardSetSteps.start("rosters", shardSets::tick),
            replicas,
            loop.every("staggered flushes", PERIOD, parts.stagger()),
            loop.every("join", PERIOD, () -> join(parts)),
            loop.every("voters", PERIOD, parts.changer()::tick),
            loop.every("migration", PERIOD, parts.migration()::tick),
            loop.every("coordinator", PERIOD, () -> asMember(parts, parts.coordinator()::tick)),
            operations.start("operations", () -> finishOperations(parts, operations::soon)));
    this.space = loop.every("disk room", SPACE_PERIOD, parts.space()::tick);
  }

  /** A reconciler whose step may ask for another a few milliseconds later. */
  private final class QuickRepeat {
    private final CompletableFuture<Reconciler> self = new CompletableFuture<>();
    private final AtomicBoolean asked = new AtomicBoolean();

    Reconciler start(String name, Runnable step) {
      self.complete(loop.every(name, PERIOD, step));
      return self.join();
    }

    void soon() {
      if (asked.compareAndSet(false, true)) {
        loop.after(QUICK_PERIOD, this::wake);
      }
    }

    private void wake() {
      asked.set(false);
      var _ = self.thenAccept(Reconciler::wake);
    }
  }

  private static void join(Parts parts) {
    if (parts.keeper().hasAskedGroups()) {
      parts.joiner().tick();
    }
  }

  /** Until it has joined, the map may name another process as this node. */
  private static void asMember(Parts parts, Supplier<CompletableFuture<Void>> round) {
    if (parts.joiner().joined()) {
      // A round checks its outcome itself.
      var _ = round.get();
    }
  }

  private static void finishOperations(Parts parts, Runnable soon) {
    if (parts.coordinator().isAwaited()) {
      soon.run();
      asMember(parts, parts.coordinator()::quickTick);
    }
  }

  /** The shard map, a shard set or a leader has changed. Returns at once. */
  public void wake() {
    followers.forEach(Reconciler::wake);
  }

  /** On the thread that has applied the change, where an exception would stop the node. */
  public void shardSetChanged() {
    new PeriodicTask("adopting released shards", shardSets::adoptReleased).run();
  }

  /** A disk may have become full, or have free space again. Returns at once. */
  public void wakeSpace() {
    space.wake();
  }

  /** Waits for a woken keeper, so that the newest map is stored. */
  @Override
  public void close() {
    followers.forEach(Reconciler::stop);
    space.stop();
    loop.awaitOrGoOn("storing the shard map", replicas.ended(), LAST_STEP);
  }
}
