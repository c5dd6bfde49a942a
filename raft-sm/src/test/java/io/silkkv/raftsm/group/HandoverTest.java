package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Shard 4 goes from group 2 to group 3. */
class HandoverTest {
  private final FaultInjectingFileSystem disk = new FaultInjectingFileSystem(new MemFileSystem());
  private final CompletableFuture<Boolean> diskWorks = new CompletableFuture<>();
  private final History history;
  private final SimulatedNode node;

  HandoverTest() throws IOException {
    history = new History(disk);
    node = history.leader;
    node.settle();
    history.put(30);
    disk.failWhen(call ->
        call.operation() == FaultInjectingFileSystem.Operation.CREATE
            && call.path().startsWith(SimulatedNode.SHARDS)
            && !diskWorks.join());
  }

  @AfterEach
  void close() {
    diskWorks.complete(true);
    history.close();
  }

  @Test
  void theReleaseBeginsNoFlush() throws IOException {
    history.append(2, new LogEntry.Change(0, 0, 100, new ShardSetChange.Release(4, 100)));
    node.tick();

    assertThat(node.stores.find(4).engine().stats().waitingMemtables()).isZero();
  }

  @Test
  void noStepWaitsForTheFlushButTheOldLogStaysUntilItEnds() throws IOException {
    long put = node.group(2).shardSet().index();

    history.handOver(30);
    history.put(30);
    node.tick();
    assertThat(node.group(2).snapshots().durable().index()).isLessThan(put);

    diskWorks.complete(true);
    Awaitility.await()
        .until(() -> {
          node.settle();
          return node.group(2).snapshots().durable().index() == node.group(2).shardSet().index();
        });
  }
}
