package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.CrashRecorder;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.repair.GroupFetch;
import io.silkkv.raftsm.repair.GroupRepair;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node loses its power at every file operation, and has nothing but its own logs afterwards. */
class GroupCrashTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @ParameterizedTest
  @ValueSource(strings = {"found", "split", "merge", "handover"})
  void everyStepLeavesOneOwnerNoOrphanAndRetriesExactlyOnce(String operation) throws IOException {
    CrashRecorder recorder = new CrashRecorder(new MemFileSystem(), seeded, 1);
    History history = new History(recorder.files());
    try (history) {
      history.put(3, 15, 25);
      if (!operation.equals("found")) {
        var unused = recorder.take();
      }
      switch (operation) {
        case "split" -> history.split(10);
        case "merge" -> history.merge(25);
        case "handover" -> history.handOver(3);
        default -> {}
      }
      history.leader.tick();
      history.put(4, 15, 26);
      history.leader.settle();
    }
    List<MemFileSystem> crashes = recorder.take();
    assertThat(crashes).hasSizeGreaterThan(20);
    for (MemFileSystem crash : crashes) {
      try (SimulatedNode node = new SimulatedNode(crash, history.logs)) {
        node.catchUp(seeded.random());
        history.verify(node);
      }
    }
  }

  @RepeatedTest(10)
  void aFollowerThatCrashesAndAppliesItsGroupsInAnyOrderEndsEqual() throws IOException {
    RandomGenerator random = seeded.random();
    try (History history = new History(new MemFileSystem())) {
      MemFileSystem disk = new MemFileSystem();
      for (int crashes = 0; crashes < 4; crashes++) {
        history.goOn(random, 25);
        try (SimulatedNode node = new SimulatedNode(disk, history.logs)) {
          node.catchUp(random);
          disk = disk.crashClone(random);
        }
      }
      try (SimulatedNode node = new SimulatedNode(disk, history.logs)) {
        node.catchUp(random);
        history.verify(node);
      }
    }
  }

  @RepeatedTest(10)
  void aFollowerThatFetchesOneGroupAndReplaysTheOtherEndsEqual() throws Exception {
    RandomGenerator random = seeded.random();
    try (History history = new History(new MemFileSystem());
        SimulatedNode node = new SimulatedNode(new MemFileSystem(), history.logs)) {
      node.peer = history.leader;
      history.goOn(random, 30);
      node.catchUp(random);
      history.goOn(random, 40);
      new GroupFetch(node.group(2), node).run("leader", 0, true, () -> true);
      history.goOn(random, 10);
      node.catchUp(random);

      for (long group : SimulatedNode.GROUPS) {
        GroupRepair repair =
            new GroupRepair(node.group(group), follower(), node, node::failed, Runnable::run);
        for (int tick = 0; tick < 40; tick++) {
          repair.tick();
        }
      }
      history.verify(node);
    }
  }

  private static GroupMember follower() {
    return (GroupMember)
        Proxy.newProxyInstance(
            GroupMember.class.getClassLoader(),
            new Class<?>[] {GroupMember.class},
            (proxy, method, arguments) ->
                method.getName().equals("otherVoters") ? List.of("leader") : List.of());
  }
}
