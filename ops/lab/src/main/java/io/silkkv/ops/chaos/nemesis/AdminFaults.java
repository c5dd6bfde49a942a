package io.silkkv.ops.chaos.nemesis;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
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

  /** Data shards beyond which none is split: each costs every node something. */
  private static final int MOST_SHARDS = 12;

  /** Where keys of the load begin. */
  private static final String LETTERS = "0123456789abcdefghijklmnopqrstuvwxyz";

  /** From the decision to split a shard until its leader has done so, nearly always. */
  private static final Duration UNTIL_SPLIT = Duration.ofMillis(1_200);

  private static final Duration RESTORE_LIMIT = Duration.ofSeconds(90);

  private AdminFaults() {}

  /** Leaders move all the time. */
  static void transfers(Scene scene) throws InterruptedException {
    long end = scene.until(3_000, 8_000);
    int asked = 0;
    int refused = 0;
    while (scene.now() - end < 0) {
      List<Long> shards = scene.crew().shards();
      if (!shards.isEmpty()) {
        long shard = shards.get(scene.random().nextInt(shards.size()));
        String target = scene.nodes().get(scene.random().nextInt(scene.nodes().size()));
        Optional<String> leader = scene.crew().leader(shard);
        if (leader.isPresent() && !leader.get().equals(target)) {
          asked++;
          refused += transfer(scene, leader.get(), shard, target) ? 0 : 1;
        }
      }
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(scene.random().nextInt(200)));
    }
    scene.note(asked + " transfers of leadership asked for, " + refused + " refused or late");
  }

  private static boolean transfer(Scene scene, String leader, long shard, String target) {
    try {
      scene.crew().admin().transferLeadership(scene.cluster().adminAddress(leader), shard, target);
      return true;
    } catch (StatusRuntimeException e) {
      // The leader may have changed, or the target may be away: refusing is right then.
      return false;
    }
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
        scene.crew().admin().flush(scene.cluster().adminAddress(node));
        asked++;
      } catch (StatusRuntimeException e) {
        // It is down or slow; the next one may not be.
        scene.note(node + " did not flush (" + e.getStatus().getCode() + ")");
      }
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(100 + scene.random().nextInt(400)));
    }
    scene.note(asked + " flushes");
  }

  /** Replicas of shards go, come back and move, and some of these changes are withdrawn. */
  static void replicas(Scene scene) throws InterruptedException {
    long end = scene.until(3_000, 8_000);
    int decided = 0;
    do {
      decided += step(scene, false) ? 1 : 0;
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(100 + scene.random().nextInt(400)));
    } while (scene.now() - end < 0);
    scene.note(decided + " changes of replicas");
    // Other faults count on a majority that survives them.
    long limit = scene.now() + RESTORE_LIMIT.toNanos();
    while (!restored(scene) && scene.now() - limit < 0) {
      boolean unused = step(scene, true);
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(200));
    }
    if (!restored(scene)) {
      scene
          .crew()
          .finding(
              "replicas that were to come back did not within " + RESTORE_LIMIT.toSeconds() + " s");
    }
  }

  /**
   * Shards are split at some letter, one after the other, until there are enough. Where connections
   * can break, clients repeat after a split what was done before it.
   */
  static void splits(Scene scene) throws IOException, InterruptedException {
    long end = scene.until(3_000, 8_000);
    int asked = 0;
    do {
      int letter = scene.random().nextInt(LETTERS.length());
      ByteString at = ByteString.copyFromUtf8(LETTERS.substring(letter, letter + 1));
      Optional<Shard> shard = whole(scene, at);
      if (shard.isPresent()) {
        asked++;
        long shardId = shard.get().shardId();
        Optional<String> leader = scene.crew().leader(shardId);
        boolean decided = split(scene, shardId, at);
        if (decided && leader.isPresent() && scene.cluster().delays().isPresent()) {
          NetworkFaults.repeatCalls(scene, leader.get(), UNTIL_SPLIT);
        }
      }
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(200 + scene.random().nextInt(1_000)));
    } while (scene.now() - end < 0);
    scene.note(asked + " splits asked for");
    long limit = scene.now() + RESTORE_LIMIT.toNanos();
    while (!allSplit(scene) && scene.now() - limit < 0) {
      Scene.sleep(TimeUnit.MILLISECONDS.toNanos(200));
    }
    if (!allSplit(scene)) {
      scene.crew().finding("a split did not end within " + RESTORE_LIMIT.toSeconds() + " s");
    }
  }

  /** The shard that can be split at a key; empty when there is none, or nobody answers. */
  private static Optional<Shard> whole(Scene scene, ByteString at) {
    try {
      ShardMap map = scene.crew().admin().map().shards();
      Shard shard = map.find(at);
      boolean can = map.shards().size() < MOST_SHARDS && !at.equals(shard.start());
      return can ? Optional.of(shard) : Optional.empty();
    } catch (OpsException e) {
      return Optional.empty();
    }
  }

  private static boolean split(Scene scene, long shardId, ByteString at) {
    try {
      scene.crew().admin().splitShard(shardId, at);
      return true;
    } catch (OpsException e) {
      scene.note("shard " + shardId + " may not be split: " + e.getMessage());
      return false;
    }
  }

  private static boolean allSplit(Scene scene) {
    try {
      return scene.crew().admin().map().shards().shards().stream()
          .allMatch(shard -> shard.split() == null);
    } catch (OpsException e) {
      return false;
    }
  }

  /** One change of some shard that is at rest; false when the cluster refuses or none is needed. */
  private static boolean step(Scene scene, boolean onlyBack) throws InterruptedException {
    try {
      List<Shard> shards = new ArrayList<>(scene.crew().admin().map().shards().all());
      shards.removeIf(shard -> shard.changing() || (onlyBack && !misses(scene, shard)));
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
          .crew()
          .admin()
          .changeReplicas(
              shard.shardId(), adds || moves ? without.get(0) : null, adds ? null : with.get(0));
      if (!onlyBack && scene.random().nextInt(3) == 0) {
        // Races with the end of the change.
        Scene.sleep(TimeUnit.MILLISECONDS.toNanos(scene.random().nextInt(800)));
        scene.crew().admin().cancelChange(shard.shardId());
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
      return scene.crew().admin().map().shards().all().stream()
          .noneMatch(shard -> shard.changing() || misses(scene, shard));
    } catch (OpsException e) {
      return false;
    }
  }
}
