package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.Members;
import io.silkkv.raftsm.repair.GroupFetch;
import io.silkkv.raftsm.repair.GroupRepair;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A replica that is behind the log takes a peer's shard set, follows the log and fetches its
 * shards.
 */
class CatchUpTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final Members member = new Members(List.of("follower", "leader"));
  private final List<ReplicaEvent.Kind> events = new ArrayList<>();
  private final List<Long> copied = new ArrayList<>();
  private final History history;
  private final SimulatedNode node;
  private final GroupState group;
  private final GroupRepair repair;
  private boolean mayHoldLog = true;

  CatchUpTest() throws IOException, InterruptedException {
    history = new History(new MemFileSystem());
    node = new SimulatedNode(disk, history.logs);
    node.peer = history.leader;
    group = node.group(2);
    ReplicaListener listener =
        new ReplicaListener() {
          @Override
          public void fatal(String what, Throwable cause) {
            throw new AssertionError(what, cause);
          }

          @Override
          public void event(ReplicaEvent event) {
            events.add(event.kind());
          }
        };
    repair =
        new GroupRepair(
            group, member, new ApplyLag(member), node, listener, () -> mayHoldLog, Runnable::run);
    history.split(10);
    history.put(1, 11, 21);
    Position _ = new GroupFetch(group, node, source -> true).run("leader", 0, true, () -> true);
  }

  @AfterEach
  void close() {
    node.close();
    history.close();
  }

  /** Writes to all shards; the replica follows, and flushes what it has. */
  private void write() throws IOException {
    history.put(2, 12, 22);
    node.catchUp(seeded.random());
    group.stores().all().stream()
        .filter(store -> store.reaches(0))
        .forEach(store -> store.flushes().flush().join());
    group.snapshot();
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      repair.tick();
    }
  }

  @Test
  void eachShardIsCopiedOnceUnderLoadAndTheLogIsKeptOnlyForTheOneOnItsWay() throws IOException {
    assertThat(group.shardSet().index()).isEqualTo(history.leader.group(2).shardSet().index());
    assertThat(group.isIntact()).isFalse();
    List<Long> kept = new ArrayList<>();
    node.duringCopy =
        shardId -> {
          copied.add(shardId);
          for (int i = 0; i < 5; i++) {
            write();
            tick(10);
          }
          kept.add(group.unflushedEntries());
        };

    tick(1);

    assertThat(copied).containsExactly(2L, 4L, 5L);
    assertThat(kept).containsOnly(15L);
    assertThat(events).as("nothing was damaged").isEmpty();
    history.verify(node);
  }

  @Test
  void aLogThatGetsTooLongGoesAndTheShardIsFetchedAgain() throws IOException {
    mayHoldLog = false;
    node.duringCopy =
        shardId -> {
          copied.add(shardId);
          if (copied.size() == 1) {
            history.put(2);
            tick(10);
            write();
            tick(10);
            group.snapshot();
          }
        };

    tick(20);

    assertThat(copied).containsExactly(2L, 4L, 5L, 2L);
    history.verify(node);
  }

  @Test
  void theWholeLogStaysWhileOnlyOneOtherReplicaIsKnownToBeIntact() throws IOException {
    node.silent.add("follower");
    node.duringCopy =
        shardId -> {
          throw new IOException("not yet");
        };
    long installed = group.shardSet().index();

    write();
    tick(20);
    group.snapshot();
    assertThat(group.snapshots().durable().index()).isEqualTo(installed);

    node.silent.clear();
    tick(20);
    group.snapshot();
    assertThat(group.snapshots().durable().index()).isEqualTo(group.shardSet().index());
  }

  @Test
  void itHandsOverWhenItIsElectedDuringACopy() {
    node.duringCopy =
        shardId -> {
          if (shardId == 2) {
            member.leads = true;
            tick(10);
            assertThat(member.asked).containsExactly("follower");
          }
        };

    tick(1);

    assertThat(member.leads).isFalse();
    assertThat(group.isIntact()).isTrue();
  }

  @Test
  void aCrashKeepsTheShardsThatHaveCome() throws IOException {
    List<MemFileSystem> crashed = new ArrayList<>();
    node.duringCopy =
        shardId -> {
          write();
          tick(10);
          crashed.add(disk.crashClone(seeded.random()));
        };
    tick(1);

    try (SimulatedNode again = new SimulatedNode(crashed.get(2), history.logs)) {
      again.peer = history.leader;
      again.duringCopy = copied::add;
      again.catchUp(seeded.random());
      var next =
          new GroupRepair(
              again.group(2),
              member,
              new ApplyLag(member),
              again,
              again::failed,
              () -> true,
              Runnable::run);
      for (int i = 0; i < 40; i++) {
        next.tick();
      }
      assertThat(copied).containsExactly(5L);
      history.verify(again);
    }
  }
}
