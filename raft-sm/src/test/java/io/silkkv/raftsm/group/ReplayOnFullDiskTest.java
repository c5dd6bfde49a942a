package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.Members;
import io.silkkv.raftsm.repair.GroupRepair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Shards 2 and 5 are merged into 6 on a replica whose disk does not take the rewritten tables. */
class ReplayOnFullDiskTest {
  private static final String NO_SPACE = "No space left on device";
  private static final long MERGED = 6;
  private static final int TICKS_PER_MINUTE = 600;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final RefusingDisk refusing = new RefusingDisk(disk);
  private final History history;
  private final SimulatedNode node;

  ReplayOnFullDiskTest() throws IOException {
    history = new History(new MemFileSystem());
    node = new SimulatedNode(refusing, history.logs);
    node.peer = history.leader;
    history.put(3, 13, 23);
    history.split(10);
    history.put(4, 14);
    history.merge(10);
  }

  @AfterEach
  void close() {
    node.close();
    history.close();
  }

  @Test
  void aMergeWaitsForSpaceWhileTheOtherShardsGoOn() throws IOException {
    history.put(5, 15, 25);
    node.catchUp(seeded.random());

    assertThat(refusing.refused).isPositive();
    assertThat(node.group(2).serves(MERGED)).isFalse();
    assertThat(node.group(2).serves(4)).isTrue();

    makeRoom();
    history.verify(node);
  }

  @Test
  void splitsMergesHandoversAndIngestsBehindItFollowOnceThereIsSpace() throws IOException {
    history.ingest(0, history.stage(0), false);
    history.split(6);
    history.put(7);
    history.merge(20);
    history.handOver(0);
    history.put(2, 8);
    history.tables.get(0).stage(node.stores.staged());
    // The source group drops a shard only once a majority holds it, which this replica is alone.
    while (node.group(2).shardSet().index() + 2 < history.logs.get(2L).size()) {
      node.applyNext(2);
    }
    while (node.lags(3)) {
      node.applyNext(3);
    }
    tick(5 * TICKS_PER_MINUTE);
    assertThat(node.group(3).isIntact()).isFalse();

    makeRoom();
    node.catchUp(seeded.random());
    history.verify(node);
  }

  @Test
  void theAttemptsGetRarer() throws IOException {
    node.catchUp(seeded.random());
    tick(10 * TICKS_PER_MINUTE);

    assertThat(refusing.refused).isBetween(10, 15);
  }

  @Test
  void aPowerCutWhileItWaitsLosesNothing() throws IOException {
    history.put(5, 15, 25);
    node.catchUp(seeded.random());
    node.stores.find(4).flushes().flush().join();
    tick(TICKS_PER_MINUTE);

    try (var restarted = new SimulatedNode(disk.crashCloneLosingAll(), history.logs)) {
      restarted.catchUp(seeded.random());
      history.verify(restarted);
    }
  }

  @Test
  void theRepairSaysWhyTheShardIsBehind() throws IOException {
    Members alone = new Members(List.of());
    var repair =
        new GroupRepair(
            node.group(2),
            alone,
            new ApplyLag(alone),
            node,
            (what, cause) -> {},
            () -> true,
            Runnable::run);
    node.catchUp(seeded.random());
    for (int i = 0; i < 50; i++) {
      repair.tick();
    }

    assertThat(repair.status(MERGED).toString()).contains("its merge waits for room on the disk");
  }

  @Test
  void anyOtherFailureOfTheDiskEndsTheNode() {
    refusing.error = "Input/output error";

    assertThatThrownBy(() -> node.catchUp(seeded.random()))
        .hasMessage("group 2 cannot apply its log again");
  }

  @Test
  void aDiskWithoutFreeSpaceIsFullInAnyLanguage() throws IOException {
    refusing.error = "Auf dem Gerät ist kein Speicherplatz mehr verfügbar";
    refusing.freeBytes = 4096;
    node.catchUp(seeded.random());

    makeRoom();
    history.verify(node);
  }

  private void makeRoom() {
    refusing.error = null;
    tick(2 * TICKS_PER_MINUTE);
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      node.tick();
    }
  }

  /** Fails the writes of a merge's tables. Its fields are confined to the test's thread. */
  private static final class RefusingDisk extends ForwardingFileSystem {
    @Nullable String error = NO_SPACE;
    long freeBytes = Long.MAX_VALUE;
    int refused;

    RefusingDisk(MemFileSystem disk) {
      super(disk);
    }

    @Override
    public long freeBytes(Path directory) {
      return freeBytes;
    }

    @Override
    public WritableFile createUncached(Path file, IoClass why) throws IOException {
      return new ForwardingWritableFile(super.createUncached(file, why)) {
        @Override
        public void write(ByteBuffer bytes) throws IOException {
          if (file.getParent().endsWith("made") && error != null) {
            refused++;
            throw new IOException(error);
          }
          super.write(bytes);
        }
      };
    }
  }
}
