package io.silkkv.ops.chaos.nemesis;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Plural;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ChangeSettingsRequest;
import io.silkkv.v1.PlacementGrpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What operators may ask for at any time, asked for far too often. */
final class AdminFaults {
  /** Of a shard, when nothing is missing. */
  private static final int REPLICAS = 3;

  private static final Duration RESTORE_LIMIT = Duration.ofSeconds(90);

  private AdminFaults() {}

  /** Leaders move all the time. */
  static void transfers(Scene scene) throws InterruptedException {
    long end = scene.until(3_000, 8_000);
    int asked = 0;
    int refused = 0;
    while (scene.now() - end < 0) {
      List<Long> shards = scene.supervisor().shards();
      if (!shards.isEmpty()) {
        long shard = shards.get(scene.random().nextInt(shards.size()));
        String target = scene.nodes().get(scene.random().nextInt(scene.nodes().size()));
        Optional<String> leader = scene.supervisor().leader(shard);
        if (leader.isPresent() && !leader.get().equals(target)) {
          asked++;
          refused += transfer(scene, leader.get(), shard, target) ? 0 : 1;
        }
      }
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(scene.random().nextInt(200)));
    }
    scene.note(
        Plural.of(asked, "transfer") + " of leadership asked for, " + refused + " refused or late");
  }

  private static boolean transfer(Scene scene, String leader, long shard, String target) {
    try {
      scene
          .supervisor()
          .admin()
          .transferLeadership(scene.cluster().adminAddress(leader), shard, target);
      return true;
    } catch (StatusRuntimeException e) {
      // The leader may have changed, or the target may be away: refusing is right then.
      return false;
    }
  }

  /** Lease reads are turned on and off. They stay as the last switch has left them. */
  static void leaseSwitches(Scene scene) throws InterruptedException {
    long end = scene.until(3_000, 8_000);
    int switched = 0;
    for (boolean on = scene.random().nextBoolean(); scene.now() - end < 0; on = !on) {
      switched += setLeaseReads(scene, on) ? 1 : 0;
      // Both within a lease, and after its end.
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(100 + scene.random().nextInt(2_000)));
    }
    scene.note("lease reads were set " + Plural.of(switched, "time"));
  }

  private static boolean setLeaseReads(Scene scene, boolean on) {
    ChangeSettingsRequest request =
        ChangeSettingsRequest.newBuilder()
            .putValues("cluster.lease-reads", String.valueOf(on))
            .setAcceptLosses(true)
            .build();
    try {
      scene
          .supervisor()
          .admin()
          .atLeader(
              ShardMap.META_SHARD_ID,
              leader -> PlacementGrpc.newBlockingStub(leader).changeSettings(request));
      return true;
    } catch (OpsException e) {
      // Nobody leads the meta shard now.
      return false;
    }
  }

  /** Otherwise the other nemeses would soon hold every shard in place. */
  static void release(Scene scene) throws InterruptedException {
    try {
      scene.supervisor().admin().releasePlacement(List.of());
      scene.note("all shards released");
    } catch (OpsException e) {
      scene.note("refused (" + e.getMessage() + ")");
    }
    scene.hold(3_000, 8_000);
  }

  /** Memtables are flushed all the time, so there are many files, and compactions of them. */
  static void flushes(Scene scene) throws InterruptedException {
    long end = scene.until(3_000, 8_000);
    int asked = 0;
    Deque<String> next = new ArrayDeque<>();
    while (scene.now() - end < 0) {
      if (next.isEmpty()) {
        next.addAll(scene.shuffled());
      }
      String node = next.remove();
      try {
        scene.supervisor().admin().flush(scene.cluster().adminAddress(node));
        asked++;
      } catch (StatusRuntimeException e) {
        // It is down or slow; the next one may not be.
        scene.note(node + " did not flush (" + e.getStatus().getCode() + ")");
      }
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(100 + scene.random().nextInt(400)));
    }
    scene.note(Plural.of(asked, "flush", "flushes"));
  }

  /** Replicas of shards go, come back and move, and some of these changes are withdrawn. */
  static void replicas(Scene scene) throws InterruptedException {
    long end = scene.until(3_000, 8_000);
    int decided = 0;
    do {
      decided += step(scene, false) ? 1 : 0;
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(100 + scene.random().nextInt(400)));
    } while (scene.now() - end < 0);
    scene.note(Plural.of(decided, "change") + " of replicas");
    // Other faults count on a majority that survives them.
    long limit = scene.now() + RESTORE_LIMIT.toNanos();
    // One poll decides: the planner may begin its next move at once.
    while (!restored(scene)) {
      if (scene.now() - limit > 0) {
        scene
            .supervisor()
            .finding(
                "replicas that were to come back did not within "
                    + RESTORE_LIMIT.toSeconds()
                    + " s");
        return;
      }
      boolean _ = step(scene, true);
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(200));
    }
  }

  /** One change of some shard that is at rest; false when the cluster refuses or none is needed. */
  private static boolean step(Scene scene, boolean onlyBack) throws InterruptedException {
    ShardChoices choices = scene.choices().orElse(null);
    if (choices == null) {
      return false;
    }
    try {
      List<Shard> shards = new ArrayList<>(choices.map().all());
      shards.removeIf(Shard::changing);
      shards.removeIf(
          shard -> onlyBack ? !misses(scene, shard) : !choices.mayChangeReplicas(shard));
      if (shards.isEmpty()) {
        return false;
      }
      Shard shard = shards.get(scene.random().nextInt(shards.size()));
      List<String> with = new ArrayList<>();
      List<String> without = new ArrayList<>();
      for (String node : scene.shuffled()) {
        (shard.replicaOn(node) == null ? without : with).add(node);
      }
      boolean adds = misses(scene, shard);
      boolean moves = !without.isEmpty() && scene.random().nextInt(4) > 0;
      scene
          .supervisor()
          .admin()
          .changeReplicas(
              shard.shardId(), adds || moves ? without.get(0) : null, adds ? null : with.get(0));
      if (!onlyBack && scene.random().nextInt(3) == 0) {
        // Races with the end of the change.
        Scene.sleep(TimeUnit.MILLISECONDS.toNanos(scene.random().nextInt(800)));
        scene.supervisor().admin().cancelChange(shard.shardId());
      }
      return true;
    } catch (OpsException e) {
      // Nobody leads the meta shard now, or the map has changed meanwhile.
      return false;
    }
  }

  private static boolean misses(Scene scene, Shard shard) {
    return shard.replicas().size() < Math.min(REPLICAS, scene.nodes().size());
  }

  private static boolean restored(Scene scene) {
    try {
      return scene.supervisor().admin().map().shards().all().stream()
          .noneMatch(shard -> shard.changing() || misses(scene, shard));
    } catch (OpsException e) {
      return false;
    }
  }
}
