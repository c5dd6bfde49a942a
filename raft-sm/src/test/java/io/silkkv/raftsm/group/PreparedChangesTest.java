package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Call;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.prepare.Preparations;
import io.silkkv.raftsm.shard.EarlyMarker;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.TestTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What planned events cost the apply thread, which is the test's own. The first new shard is 5. */
class PreparedChangesTest {
  private static final Path CHILD = SimulatedNode.SHARDS.resolve("5");
  private static final Path MARK = CHILD.resolve("engine/EARLY");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private History history;

  @BeforeEach
  void start() throws IOException {
    history = new History(files);
    history.put(3, 15, 25);
    history.leader.settle();
  }

  @AfterEach
  void stop() {
    unblocked.complete(null);
    history.close();
  }

  @Test
  void aSplitAwaitsNoFsyncAndOpensNoFile() throws IOException {
    history.prepareSplit(10, () -> history.put(2, 12));
    history.ingest(6, history.stage(6), false);
    history.put(4, 14);
    blockSyncsIn(SimulatedNode.SHARDS);
    List<Call> calls = recordOwnCalls();

    history.split(10);
    history.put(4, 14, 24);

    assertThat(calls).isEmpty();
    unblocked.complete(null);
    history.verify(history.leader);
  }

  @Test
  void theSplitOfAShardThatWasNeverWrittenOpensNoEngine() throws IOException {
    history.close();
    var blank = new FaultInjectingFileSystem(new MemFileSystem());
    history = new History(blank);
    history.prepareSplit(30, () -> {});
    blank.failWhen(call -> call.path().startsWith(CHILD) && call.operation() == Operation.LIST);
    history.split(30);
    history.put(25, 35);
    blank.heal();
    history.verify(history.leader);
  }

  @Test
  void whileTheChildCannotSyncAllPutsFinishAndTheParentKeepsItsFiles() throws IOException {
    history.prepareSplit(10, () -> {});
    history.put(4, 14);
    blockSyncsIn(CHILD);
    history.split(10);
    CompletableFuture<LogPosition> parentFlush = store(2).flushes().flush();
    history.put(5, 16, 26);
    // This flush has queued behind the parent's.
    store(4).flushes().flush().join();

    assertThat(parentFlush).isNotDone();
    assertSurvivesAPowerCut();
    unblocked.complete(null);
    parentFlush.join();
    assertSurvivesAPowerCut();
  }

  @Test
  void aParentWhoseChildIsClosedUnflushedNeverFlushesPastTheSplit() throws IOException {
    history.prepareSplit(10, () -> {});
    history.put(4, 14);
    LogPosition before = store(2).flushed();
    store(5).close();
    history.split(10);

    assertThat(store(2).flushes().flush().handle((done, failure) -> failure.getCause()).join())
        .isInstanceOf(CorruptionException.class);
    assertThat(store(2).flushed()).isEqualTo(before);
    assertSurvivesAPowerCut();
  }

  @Test
  void aPreparationThatComesAfterTheSplitLeavesTheChildAlone() throws IOException {
    history.split(10);
    history.put(4);
    store(2).flushes().flush().join();

    history
        .leader
        .group(2)
        .stores()
        .newShards()
        .prepareSplit(store(2), Slice.utf8("k110"), store(5));

    history.verify(history.leader);
  }

  @Test
  void theChildIsMarkedAsEarlyUntilItHasStoredTheSplit() throws IOException {
    Path engine = CHILD.resolve("engine");
    history.prepareSplit(10, () -> {});
    assertThat(new EarlyMarker(disk.crashCloneLosingAll(), engine).exists()).isTrue();
    history.put(14);
    history.split(10);
    history.leader.settle();
    assertThat(new EarlyMarker(disk.crashCloneLosingAll(), engine).exists()).isFalse();
  }

  @Test
  void theMarkerIsDurablyGoneBeforeTheParentFlushesPastTheSplit() throws IOException {
    history.prepareSplit(10, () -> {});
    history.split(10);
    store(2).flushes().flush().join();
    assertThat(disk.crashCloneLosingAll().exists(MARK)).isFalse();
  }

  @Test
  void aStartDeletesTheMarkerThatAnOlderReleaseHasLeft() throws IOException {
    history.split(10);
    history.leader.settle();
    MemFileSystem left = disk.crashCloneLosingAll();
    left.create(MARK, IoClass.METADATA).close();

    try (SimulatedNode node = new SimulatedNode(left, history.logs)) {
      assertThat(node.stores.find(5).earlyChild().isEarly()).isFalse();
      assertThat(left.exists(MARK)).isFalse();
    }
  }

  @Test
  void aRepairThatEndsTheChildsFlushLeavesTheParentIntact() throws Exception {
    splitWhileTheChildCannotFlush();
    repair(5);

    assertThat(store(2).flushes().flush().join()).isEqualTo(store(2).applied());
    history.verify(history.leader);
  }

  @Test
  void aStopRightAfterASplitReportsNoDamage() throws IOException {
    splitWhileTheChildCannotFlush();
    store(2).flushes().flushSoon();
    history.leader.stores.close();
    assertThat(store(2).health().damage()).isNull();
  }

  /** The child's flush queues behind another, which goes on only when its engine closes. */
  private void splitWhileTheChildCannotFlush() throws IOException {
    history.prepareSplit(10, () -> {});
    files.failWhen(call -> {
      if (call.operation() == Operation.CREATE && call.path().startsWith(MARK.getParent())) {
        while (!unblocked.isDone() && store(5).flushed().index() >= 0) {
          LockSupport.parkNanos(1_000_000);
        }
        unblocked.complete(null);
      }
      return false;
    });
    history.put(14);
    store(5).flushes().flushSoon();
    history.put(16);
    history.split(10);
  }

  @ParameterizedTest
  @EnumSource(names = {"LIST", "CREATE", "SYNC"})
  void aChildThatCannotBeOpenedEarlyIsCopiedAtTheSplit(Operation failing) throws IOException {
    files.failWhen(call -> call.operation() == failing && call.path().startsWith(MARK.getParent()));
    history.prepareSplit(10, () -> {});
    assertThat(store(5).health().isHalted()).isFalse();
    assertThat(disk.exists(MARK)).isFalse();

    files.heal();
    history.put(14);
    history.split(10);
    history.verify(history.leader);
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "RENAME"})
  void aPreparationThatFailsTwiceStillSparesTheApplyThread(Operation failing) throws IOException {
    AtomicInteger faults = new AtomicInteger(2);
    files.failWhen(call ->
        call.operation() == failing
            && call.path().startsWith(CHILD)
            && faults.getAndDecrement() > 0);
    history.prepareSplit(10, () -> {});
    assertThat(faults).hasNegativeValue();
    history.put(14);
    blockSyncsIn(SimulatedNode.SHARDS);
    List<Call> calls = recordOwnCalls();

    history.split(10);

    assertThat(calls).isEmpty();
    unblocked.complete(null);
    history.verify(history.leader);
  }

  @Test
  void theReplayOfAnOlderSplitKeepsTheEarlyChildCurrent() throws IOException {
    ShardSet before = history.leader.group(2).copy();
    history.split(10);
    history.prepareSplit(5, () -> {});
    assertThat(history.leader.group(2).catchUp(2, before)).isPositive();
    history.put(7);
    assertThat(store(6).applied()).isEqualTo(store(2).applied());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theChildInheritsRepairedDamageOnlyIfItLinksTheOldFiles(boolean linksThem) throws Exception {
    if (linksThem) {
      history.prepareSplit(10, () -> {});
    }
    repair(2);
    history.prepareSplit(10, () -> {});
    history.split(10);

    assertThat(store(2).health().damage()).isNull();
    assertThat(store(5).health().damage() != null).isEqualTo(linksThem);
  }

  private void repair(long shardId) throws IOException, InterruptedException {
    try (SimulatedNode peer = new SimulatedNode(new MemFileSystem(), history.logs)) {
      peer.catchUp(seeded.random());
      history.leader.peer = peer;
      store(shardId).health().damaged(new CorruptionException("1.sst", 0, "a flipped bit"));
      store(shardId)
          .checkpoints()
          .receive(0, (into, min) -> history.leader.shard(shardId, "peer", min, into, true));
    }
  }

  @Test
  void theLeaderIsNotAskedAgainDuringItsOwnWork() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    history.leader.member.leads = true;
    for (int tick = 0; tick < 3; tick++) {
      assertThat(
              history.leader.preparations(2).prepare(history.splitAt(10), asked::incrementAndGet))
          .isFalse();
    }
    assertThat(asked).hasValue(0);

    history.leader.member.leads = false;
    history.prepareSplit(10, () -> {});
    assertThat(asked).hasValue(1);
  }

  @Test
  void aHandoverAwaitsNoFsyncAndOpensNoFile() throws IOException {
    history.put(24);
    List<Call> calls = recordOwnCalls();

    history.handOver(24);
    history.put(4, 24);

    assertThat(calls).isEmpty();
    history.verify(history.leader);
  }

  @Test
  void anIngestAndThePinOfABackupAwaitNoFsync() throws IOException {
    TestTable table = history.stage(2);
    blockSyncsIn(SimulatedNode.SHARDS);

    history.ingest(2, table, true);
    store(2).pin().view().close();
    history.put(4, 24);

    unblocked.complete(null);
    history.verify(history.leader);
  }

  @Test
  void aMergeAwaitsNoFsyncAndOpensNoFile() throws IOException {
    history.split(10);
    history.prepareMerge(10);
    history.put(4, 14);
    blockSyncsIn(SimulatedNode.SHARDS);
    List<Call> calls = recordOwnCalls();

    history.merge(10);
    history.put(5, 14);

    assertThat(calls).isEmpty();
    assertSurvivesAPowerCut();
    unblocked.complete(null);
    store(6).flushes().flush().join();
    assertSurvivesAPowerCut();
    history.verify(history.leader);
  }

  @ParameterizedTest
  @ValueSource(strings = {"flush", "ingest", "repair"})
  void aMergeTakesTheFilesOfAParentThatHasGotOthers(String cause) throws Exception {
    history.split(10);
    history.prepareMerge(10);
    switch (cause) {
      case "flush" -> {
        history.put(4, 14);
        store(5).flushes().flush().join();
      }
      case "ingest" -> history.ingest(2, history.stage(2), false);
      default -> repair(2);
    }
    history.put(6, 16);
    List<Call> calls = recordOwnCalls();

    history.merge(10);

    assertThat(calls).anyMatch(call -> call.operation() == Operation.LINK);
    assertThat(store(6).flushed()).isEqualTo(store(6).applied());
    history.verify(history.leader);
  }

  @Test
  void aMergeThatCannotBeOpenedEarlyTakesTheFiles() throws IOException {
    history.split(10);
    files.failWhen(call -> call.path().startsWith(SimulatedNode.SHARDS.resolve("6/engine")));
    history.prepareMerge(10);
    files.heal();
    history.put(4, 14);
    history.merge(10);
    history.verify(history.leader);
  }

  @Test
  void theParentsOfAMergeFlushTogether() throws IOException {
    history.put(4, 24);
    // Neither flush ends unless the other has begun.
    List<CompletableFuture<Void>> began =
        List.of(new CompletableFuture<>(), new CompletableFuture<>());
    files.failWhen(call -> {
      if (call.operation() == Operation.SYNC && call.path().toString().endsWith(".sst")) {
        began.get(call.path().startsWith(SimulatedNode.SHARDS.resolve("2")) ? 0 : 1).complete(null);
        began.forEach(CompletableFuture::join);
      }
      return false;
    });
    history.merge(25);
    history.verify(history.leader);
  }

  @ParameterizedTest
  @ValueSource(strings = {"prepared", "silent", "late"})
  void theLeaderWaitsForAFollowerUntilItIs(String what) throws IOException {
    try (SimulatedNode follower = new SimulatedNode(new MemFileSystem(), history.logs)) {
      follower.catchUp(seeded.random());
      SimulatedNode leader = history.leader;
      leader.peer = follower;
      leader.member.leads = true;
      ShardSetChange.SplitShard divide = history.splitAt(10);
      history.prepareSplit(10, () -> {});
      Preparations preparations = leader.preparations(2);
      assertThat(preparations.prepare(divide, () -> {})).isFalse();

      switch (what) {
        case "prepared" -> follower.prepare(2, divide, 5, () -> {});
        case "silent" -> leader.silent.add("peer");

        default -> {
          for (int tick = 0; tick < 50; tick++) {
            leader.tick();
          }
        }
      }
      if (!what.equals("late")) {
        assertThat(preparations.prepare(divide, () -> {})).as("one poll per tick").isFalse();
        preparations.tick();
      }
      assertThat(preparations.prepare(divide, () -> {})).isTrue();
    }
  }

  private ReplicaStore store(long shardId) {
    return history.leader.stores.find(shardId);
  }

  private void assertSurvivesAPowerCut() throws IOException {
    try (SimulatedNode node = new SimulatedNode(disk.crashClone(seeded.random()), history.logs)) {
      node.catchUp(seeded.random());
      history.verify(node);
    }
  }

  private void blockSyncsIn(Path directory) {
    files.failWhen(call -> {
      if (isSync(call) && call.path().startsWith(directory)) {
        unblocked.join();
      }
      return false;
    });
  }

  private List<Call> recordOwnCalls() {
    Thread own = Thread.currentThread();
    List<Call> calls = new CopyOnWriteArrayList<>();
    files.failWhen(call -> {
      if (Thread.currentThread().equals(own)) {
        calls.add(call);
      }
      return false;
    });
    return calls;
  }

  /** Creating a directory syncs its parent, even if it exists. */
  private static boolean isSync(Call call) {
    return List.of(Operation.SYNC, Operation.SYNC_DIRECTORY, Operation.CREATE_DIRECTORIES)
        .contains(call.operation());
  }
}
