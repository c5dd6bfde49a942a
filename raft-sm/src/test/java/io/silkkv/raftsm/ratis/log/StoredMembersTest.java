package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StoredMembersTest {
  private static final Path FILE = LogFiles.LOG.resolve("raft-meta.conf");
  private static final byte[] NOTHING = new byte[0];

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private LogFiles log;

  @BeforeEach
  void emptyLog() throws IOException {
    log = new LogFiles(disk, seeded.random());
  }

  private void stored(byte[] bytes) throws IOException {
    if (disk.exists(FILE)) {
      disk.delete(FILE);
    }
    log.put(FILE, bytes);
  }

  private void prepare(long flushed) throws IOException {
    StoredMembers.prepare(disk, LogFiles.LOG, LogCheck.of(disk, LogFiles.LOG, flushed));
  }

  private long storedIndex() throws IOException {
    LogEntryProto entry = StoredMembers.read(disk, LogFiles.LOG);
    return entry == null ? -1 : entry.getIndex();
  }

  @Test
  void whatAFullDiskDestroyedIsWrittenAgainFromTheLogWhenItIsFlushed() throws IOException {
    log.closed(100, 109);
    log.configuration(110, "n1", "n2", "n3");
    log.closed(111, 119);
    log.configuration(120, "n1", "n2", "n4");
    byte[] older = LogFiles.configurationEntry(7, "n1").toByteArray();
    byte[] half = LogFiles.configurationEntry(110, "n1", "n2", "n3").toByteArray();
    for (byte[] found : new byte[][] {NOTHING, Arrays.copyOf(half, 9), older}) {
      stored(found);
      prepare(115);
      assertThat(storedIndex()).isEqualTo(110);
      stored(found);
      prepare(120);
      assertThat(storedIndex()).isEqualTo(120);
    }
    disk.delete(FILE);
    prepare(119);
    assertThat(storedIndex()).isEqualTo(110);
    // Never back, and an entry that others may still take back is not for this file.
    stored(LogFiles.configurationEntry(117, "n5").toByteArray());
    prepare(119);
    assertThat(storedIndex()).isEqualTo(117);
    stored(NOTHING);
    prepare(109);
    assertThat(disk.exists(FILE)).isFalse();
  }

  @Test
  void aLogThatDoesNotNameTheMembersAndADamagedFileAreRefused() throws IOException {
    log.usual();
    stored(NOTHING);
    assertThatThrownBy(() -> prepare(115))
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining(FILE.toString())
        .hasMessageContaining("cluster.join=true");
    disk.delete(FILE);
    prepare(115);
    assertThat(disk.exists(FILE)).isFalse();
  }

  @Test
  void aGroupThatHasItsWholeLogHasHadNoOtherMembers() throws IOException {
    log.open(0, 5);
    stored(NOTHING);
    prepare(-1);
    assertThat(disk.exists(FILE)).isFalse();
  }

  @Test
  void aFileThatRatisWroteIsSyncedAndOneThatItSpoiledIsWritten() throws IOException {
    FaultInjectingFileSystem full = new FaultInjectingFileSystem(disk);
    StoredMembers members = new StoredMembers(full, Path.of("/data/witness/group"));
    members.in(LogFiles.LOG);
    assertThat(members.durable()).isTrue();
    LogEntryProto entry = LogFiles.configurationEntry(9, "n1", "n2");
    stored(entry.toByteArray());
    members.changed(3, 9, entry.getConfigurationEntry());
    long before = full.count(Operation.SYNC_DIRECTORY);
    assertThat(members.durable()).isTrue();
    assertThat(full.count(Operation.SYNC_DIRECTORY)).isEqualTo(before + 2);
    assertThat(full.count(Operation.CREATE)).as("the second copy only").isOne();

    LogEntryProto next = LogFiles.configurationEntry(12, "n1", "n3");
    stored(NOTHING);
    members.changed(3, 12, next.getConfigurationEntry());
    full.failWhen(call -> call.operation() == Operation.WRITE);
    assertThat(members.durable()).isFalse();
    members.tick(Runnable::run);
    assertThat(members.durable()).isFalse();
    full.heal();
    members.tick(Runnable::run);
    assertThat(members.durable()).isTrue();
    assertThat(StoredMembers.read(disk.crashCloneLosingAll(), LogFiles.LOG)).isEqualTo(next);
  }

  @Test
  void whatRatisWouldRefuseIsHiddenFromItAndStillCounts() throws IOException {
    StoredMembers members = new StoredMembers(disk, Path.of("/witness"));
    Path first = FILE.resolveSibling("raft-meta.bootstrap");
    log.put(first, NOTHING);
    log.closed(100, 109);
    stored(LogFiles.configurationEntry(7, "n1").toByteArray());
    members.hideFromRatis(LogFiles.LOG);
    assertThat(disk.exists(FILE)).isTrue();
    assertThat(disk.exists(first)).isFalse();

    LogEntryProto backdated = LogFiles.configurationEntry(-1, "n2");
    stored(backdated.toByteArray());
    members.hideFromRatis(LogFiles.LOG);
    assertThat(disk.exists(FILE)).isFalse();
    assertThat(StoredMembers.read(disk, LogFiles.LOG)).isEqualTo(backdated);

    stored(NOTHING);
    members.hideFromRatis(LogFiles.LOG);
    assertThat(disk.exists(FILE)).isFalse();
    assertThatThrownBy(() -> prepare(109)).isInstanceOf(LogDamagedException.class);
  }
}
