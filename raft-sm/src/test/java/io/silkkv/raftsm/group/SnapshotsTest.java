package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.shard.ReplicaStore;
import java.io.IOException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotsTest {
  private final History history;
  private final SimulatedNode node;

  SnapshotsTest() throws IOException {
    history = new History(new MemFileSystem());
    node = history.leader;
    node.settle();
  }

  @AfterEach
  void close() {
    history.close();
  }

  private long snapshotAfterFlushOf(long shardId) {
    node.stores.find(shardId).flushes().flush().join();
    node.tick();
    return node.group(2).snapshots().durable().index();
  }

  @Test
  void theLogStaysFromTheOldestEntryThatAShardHasNotFlushed() throws IOException {
    history.put(1, 1);
    long before = node.group(2).shardSet().index();
    history.put(30, 1, 1);

    assertThat(snapshotAfterFlushOf(2)).isEqualTo(before);
    assertThat(snapshotAfterFlushOf(4)).isEqualTo(before + 3);
  }

  @Test
  void anIdleShardHoldsNothingBack() throws IOException {
    history.put(1, 1);

    assertThat(snapshotAfterFlushOf(2)).isEqualTo(node.group(2).shardSet().index());
    assertThat(node.group(2).snapshots().unflushedBytes()).isZero();
  }

  @Test
  void aLongLogFlushesTheShardThatHoldsItsOldestPartFirst() throws IOException {
    Snapshots snapshots = node.group(2).snapshots();
    history.put(30);
    while (snapshots.unflushedBytes() < SimulatedNode.LOG_LIMIT) {
      assertThat(snapshots.overdue()).isEmpty();
      history.put(1);
    }

    assertThat(snapshots.overdue()).extracting(ReplicaStore::shardId).containsExactly(4L);
    node.tick();
    Awaitility.await().until(() -> node.stores.find(4).hasFlushed(0));
  }

  @Test
  void aLogThatGotLongInOneStepIsFlushedWithoutFurtherWrites() throws IOException {
    GroupState group = node.group(2);
    node.entryBytes = 5 * SimulatedNode.LOG_LIMIT;
    history.put(1);

    assertThat(group.snapshots().overdue()).extracting(ReplicaStore::shardId).containsExactly(2L);
    assertThat(snapshotAfterFlushOf(2)).isEqualTo(group.shardSet().index());
    assertThat(group.snapshots().unflushedBytes()).isZero();
  }

  @Test
  void aLogOfManySmallEntriesIsLongToo() throws IOException {
    node.entryLimit = 8;
    history.put(1, 1, 1);
    assertThat(node.group(2).snapshots().overdue()).isEmpty();

    history.put(1, 1, 1, 1, 1);

    assertThat(node.group(2).snapshots().unflushedBytes()).isLessThan(SimulatedNode.LOG_LIMIT);
    assertThat(node.group(2).snapshots().overdue())
        .extracting(ReplicaStore::shardId)
        .containsExactly(2L);
  }

  @Test
  void aShardThatIsBehindDoesNotKeepTheOthersFromFlushing() throws IOException {
    Snapshots snapshots = node.group(2).snapshots();
    ShardSet ahead = node.group(2).copy();
    Position next = new Position(1, ahead.index() + 1);
    ahead.put(ahead.entry(4).after(next));
    ahead.passed(next);
    snapshots.addCandidate(ahead);
    while (snapshots.unflushedBytes() < 2 * SimulatedNode.LOG_LIMIT) {
      history.put(1);
    }

    assertThat(snapshots.overdue()).extracting(ReplicaStore::shardId).containsExactly(2L);
  }

  @Test
  void mergedShardsStayUntilASnapshotIsPastTheMerge() throws IOException {
    history.merge(30);
    assertThat(node.stores.unclaimed()).doesNotContain(2L, 4L);

    node.tick();

    assertThat(node.stores.unclaimed()).contains(2L, 4L);
  }
}
