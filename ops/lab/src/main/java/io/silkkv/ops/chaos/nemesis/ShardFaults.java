package io.silkkv.ops.chaos.nemesis;

import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Splits, merges, handovers and moves, with repeated calls or killed nodes in the middle. */
final class ShardFaults {
  private static final Duration END_LIMIT = Duration.ofSeconds(90);

  /** Longer, and clients give up instead of repeating their calls. */
  private static final Duration ANSWERS_HELD = Duration.ofSeconds(2);

  /** Steps follow each other within milliseconds. Slow links let a kill come between two. */
  private static final Duration LINK_DELAY = Duration.ofMillis(60);

  private static final long STEP_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long END_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Scene scene;
  private final ShardMap before;
  private final ShardChange change;
  private final long shardId;
  private boolean decided;

  private ShardFaults(Scene scene, ShardMap before, ShardChange change) {
    this.scene = scene;
    this.before = before;
    this.change = change;
    this.shardId = change.shard().shardId();
  }

  /** One change after the other. Clients repeat after a change what was done before it. */
  static Nemesis repeated(Function<ShardChoices, Optional<ShardChange>> draw) {
    return scene -> {
      long end = scene.until(3_000, 8_000);
      do {
        Optional<ShardFaults> next = next(scene, draw);
        if (next.isPresent()) {
          next.get().withRepeatedCalls();
        }
        Scene.sleep(TimeUnit.MILLISECONDS.toNanos(100 + scene.random().nextInt(400)));
      } while (scene.now() - end < 0);
    };
  }

  /** One change, and kill -9 of a leader or of all nodes at one of its steps. */
  static Nemesis killed(Function<ShardChoices, Optional<ShardChange>> draw) {
    return scene ->
        scene.with(
            scene.nodes(),
            () -> {
              Optional<ShardFaults> next = next(scene, draw);
              if (next.isPresent()) {
                next.get().withKill();
              } else {
                scene.note("passed over: no shard can change now");
              }
            });
  }

  private static Optional<ShardFaults> next(
      Scene scene, Function<ShardChoices, Optional<ShardChange>> draw) {
    return scene
        .choices()
        .flatMap(choices ->
            draw.apply(choices).map(change -> new ShardFaults(scene, choices.map(), change)));
  }

  private void withRepeatedCalls() throws IOException, InterruptedException {
    Optional<String> leader = scene.supervisor().leader(shardId);
    if (leader.isPresent() && scene.cluster().delays().isPresent()) {
      // Through a follower, clients get their answers during a slow change, and not after it.
      List<String> silent = scene.random().nextBoolean() ? scene.nodes() : List.of(leader.get());
      NetworkFaults.repeatCalls(
          scene,
          silent,
          () -> {
            request();
            var _ = awaitRest(ANSWERS_HELD);
          });
    } else {
      request();
    }
    finish(false);
  }

  private void withKill() throws IOException, InterruptedException {
    List<ShardChange.Step> steps = new ArrayList<>(change.steps(before));
    steps.add(
        new ShardChange.Step(
            "decided", group -> group.getNumber() == change.shard().groupNumber()));
    steps.add(new ShardChange.Step("done in the map", group -> false));
    ShardChange.Step step = steps.get(scene.random().nextInt(steps.size()));
    int dice = scene.random().nextInt(5);
    try {
      NetworkFaults.slowly(
          scene,
          LINK_DELAY,
          () -> {
            request();
            if (decided) {
              kill(step, dice);
            }
          });
      scene.hold(0, 3_000);
    } finally {
      scene.revive(scene.nodes());
    }
    finish(true);
  }

  /** Kills all nodes, the leader that drives the map, or that of the group which took the step. */
  private void kill(ShardChange.Step step, int dice) throws IOException, InterruptedException {
    String coordinator = scene.supervisor().leader(ShardMap.META_SHARD_ID).orElseGet(scene::leader);
    Optional<String> leader = awaitStep(step);
    List<String> victims =
        dice < 2
            ? scene.shuffled()
            : List.of(dice == 2 ? coordinator : leader.orElseGet(this::leader));
    for (String victim : victims) {
      scene.cluster().kill(victim);
    }
    scene.note(victims + " killed when " + (leader.isPresent() ? step.name() : "done in the map"));
  }

  private String leader() {
    return scene.supervisor().leader(shardId).orElseGet(scene::leader);
  }

  /** The leader of the group that shows a step; empty when the change ends without showing it. */
  private Optional<String> awaitStep(ShardChange.Step step) throws InterruptedException {
    long end = scene.now() + END_LIMIT.toNanos();
    do {
      for (var replica : change.shard().replicas()) {
        for (var group : scene.supervisor().groups(replica.nodeId()).orElse(List.of())) {
          if (step.shows().test(group)) {
            String leader = group.getLeaderNodeId();
            return Optional.of(leader.isEmpty() ? replica.nodeId() : leader);
          }
        }
      }
      Scene.sleep(STEP_POLL_NANOS);
    } while (mapAtRest().isEmpty() && scene.now() - end < 0);
    return Optional.empty();
  }

  private void request() {
    try {
      change.request(scene.supervisor().patientAdmin());
      decided = true;
      scene.note(name());
    } catch (OpsException e) {
      scene.note(name() + " refused (" + e.getMessage() + ")");
    }
  }

  private void finish(boolean killed) throws InterruptedException {
    if (!decided) {
      return;
    }
    Optional<ShardMap> map = awaitRest(END_LIMIT);
    if (map.isEmpty()) {
      scene
          .supervisor()
          .finding("the " + name() + " did not end within " + END_LIMIT.toSeconds() + " s");
    } else if (change.isDone(map.get())) {
      scene.completed(new Strike.Completed(change.kind(), killed));
    } else {
      scene.note("undone since");
    }
  }

  private Optional<ShardMap> awaitRest(Duration limit) throws InterruptedException {
    long end = scene.now() + limit.toNanos();
    Optional<ShardMap> map = mapAtRest();
    while (map.isEmpty() && scene.now() - end < 0) {
      Scene.sleep(END_POLL_NANOS);
      map = mapAtRest();
    }
    return map;
  }

  private Optional<ShardMap> mapAtRest() {
    try {
      // Only the client that asked for the change never returns a map from before it.
      return Optional.of(scene.supervisor().patientAdmin().map().shards())
          .filter(map -> map.atRest(shardId));
    } catch (OpsException nobodyAnswers) {
      return Optional.empty();
    }
  }

  private String name() {
    return change.kind() + " of shard " + shardId;
  }
}
