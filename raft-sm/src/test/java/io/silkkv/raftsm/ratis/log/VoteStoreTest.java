package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class VoteStoreTest {
  private static final UUID GROUP = new UUID(1, 7);
  private static final Path RAFT = Path.of("/data/raft");
  private static final Path RATIS = RAFT.resolve(GROUP.toString());
  private static final Path META = RATIS.resolve("current/raft-meta");
  private static final Path RECORD = Path.of("/data/shards/7/votes");

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();

  private static VoteStore votes(FileSystem files) {
    return new VoteStore(
        files,
        RAFT,
        shard -> Path.of("/data/shards/" + shard),
        (what, cause) -> {
          throw new AssertionError(what, cause);
        });
  }

  private static RequestVoteRequestProto election(long term, String candidate) {
    return RequestVoteRequestProto.newBuilder()
        .setCandidateTerm(term)
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(candidate))
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(GROUP).toByteString())))
        .build();
  }

  /** As Ratis writes it: no directory is synced. */
  private static void meta(FileSystem files, String text) throws IOException {
    files.createDirectories(RATIS.resolve("current"));
    Path draft = META.resolveSibling("raft-meta.tmp");
    if (files.exists(draft)) {
      files.delete(draft);
    }
    try (WritableFile file = files.create(draft, IoClass.LOG)) {
      file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
      file.sync();
    }
    files.rename(draft, META);
  }

  private static void meta(FileSystem files, Vote vote) throws IOException {
    meta(files, "#a date\nterm=" + vote.term() + "\nvotedFor=" + vote.candidate() + "\n");
  }

  private @Nullable Vote known(FileSystem files) throws IOException {
    return RaftMeta.read(files, RATIS);
  }

  private void assertRefused(String why) {
    assertThatThrownBy(() -> votes(disk).prepareAll())
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining(META.toString())
        .hasMessageContaining(why)
        .hasMessageContaining("cluster.join=true");
  }

  @Test
  void aBegunVoteBindsAtOnceAndIsCastOnlyAfterItsOneFsync() throws Exception {
    VoteStore votes = votes(disk);
    List<Runnable> syncs = new ArrayList<>();
    votes.begin(election(5, "n2"), syncs::add);
    votes.begin(election(5, "n2"), syncs::add);
    assertThatThrownBy(() -> votes.cast(election(5, "n3"))).hasMessageContaining("5-n2");

    var survivors =
        new FutureTask<>(() -> {
          votes.cast(election(5, "n2"));
          return disk.crashCloneLosingAll().list(RECORD);
        });
    Thread voter = new Thread(survivors);
    voter.start();
    Awaitility.await().until(() -> voter.getState() == Thread.State.WAITING);
    assertThat(syncs).hasSize(1);
    syncs.get(0).run();

    assertThat(survivors.get()).containsExactly("5-n2");
  }

  @Test
  void withoutARecordADamagedFileIsRefused() throws IOException {
    for (String damaged : new String[] {"term=5\n", "term=-5\nvotedFor=n1\n"}) {
      meta(disk, damaged);
      assertRefused("does not hold");
    }
    // The first is what Ratis leaves when the disk is full.
    for (String damaged : new String[] {"", "votedFor=n1\n", "term=5x\nvotedFor=n1\n"}) {
      meta(disk, damaged);
      assertRefused("cannot be read");
    }
    new LogFiles(disk, new SplittableRandom(1));
    disk.rename(META, META.resolveSibling("log_inprogress_0"));
    assertRefused("is missing");
    // Somebody took the names out of the record.
    disk.createDirectories(RECORD);
    assertRefused("is missing");
  }

  @Test
  void anIntactFileIsRecordedAndComesBackWhenItIsDestroyed() throws IOException {
    for (Vote vote :
        new Vote[] {new Vote(0, ""), new Vote(5, ""), new Vote(5, "n1:/=%\u00e4 \\")}) {
      RaftMeta.write(disk, RATIS, vote);
      votes(disk).prepareAll();
      assertThat(known(disk)).isEqualTo(vote);
      meta(disk, "");
      votes(disk).prepareAll();
      assertThat(known(disk)).isEqualTo(vote);
      disk.delete(META);
      disk.createDirectories(META.resolveSibling("sm"));
      votes(disk).prepareAll();
      assertThat(known(disk)).isEqualTo(vote);
    }
    assertThat(disk.list(RECORD)).hasSize(1);
  }

  @Test
  void aGroupThatIsNewIsRecordedBeforeRatisWrites() throws IOException {
    votes(disk).prepare(GROUP);
    assertThat(disk.list(RECORD)).containsExactly("0-");
    assertThat(known(disk)).isNull();
    // Ratis formats the group on a full disk.
    meta(disk, "");
    votes(disk).prepare(GROUP);
    assertThat(known(disk)).isEqualTo(Vote.NONE);
  }

  @Test
  void aVoteThatLeftIsNeverForgottenWhateverRatisKept() throws IOException {
    VoteStore votes = votes(disk);
    votes.prepare(GROUP);
    meta(disk, new Vote(3, "n2"));
    votes.cast(election(4, "n3"));
    votes(disk).prepareAll();
    assertThat(known(disk)).isEqualTo(new Vote(4, "n3"));
    votes.cast(election(5, "n1"));
    meta(disk, new Vote(5, ""));
    votes(disk).prepareAll();
    assertThat(known(disk)).isEqualTo(new Vote(5, "n1"));
    meta(disk, new Vote(6, ""));
    votes(disk).prepareAll();
    assertThat(known(disk)).isEqualTo(new Vote(6, ""));
    assertThat(disk.list(RECORD)).containsExactly("6-");
  }

  @Test
  void aPreVoteIsNoVote() throws IOException {
    votes(disk).cast(election(4, "n3").toBuilder().setPreVote(true).build());
    assertThat(disk.exists(RECORD)).isFalse();
  }

  /** The library can vote for itself and, in the same moment, for another candidate. */
  @Test
  void oneVoteOfATermLeavesAndNoneOfAnEarlierTerm() throws IOException {
    VoteStore votes = votes(disk);
    votes.prepare(GROUP);
    meta(disk, new Vote(4, "n1"));
    votes.cast(election(4, "n3"));
    for (int life = 0; life < 2; life++) {
      VoteStore voter = votes;
      assertThatThrownBy(() -> voter.cast(election(4, "n1"))).hasMessageContaining("4-n3");
      assertThatThrownBy(() -> voter.cast(election(3, "n3"))).hasMessageContaining("4-n3");
      voter.cast(election(4, "n3"));
      assertThat(disk.list(RECORD)).containsExactly("4-n3");
      votes = votes(disk);
      votes.prepareAll();
      assertThat(known(disk)).isEqualTo(new Vote(4, "n3"));
    }
  }

  @Test
  void aRecordOfTwoVotesInOneTermIsRefused() throws IOException {
    votes(disk).cast(election(4, "n3"));
    votes(disk).cast(election(4, "n2"));
    disk.createDirectories(RATIS);
    assertThatThrownBy(() -> votes(disk).prepareAll())
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining("4-n2")
        .hasMessageContaining("4-n3");
  }

  @Test
  void aRestoredTermIsAtLeastThatOfTheLog() throws IOException {
    LogFiles log = new LogFiles(disk, seeded.random());
    Path group = LogFiles.LOG.getParent();
    log.usual();
    // Entries have term 3 there.
    for (long term : new long[] {2, 3, 4}) {
      VoteStore votes = new VoteStore(disk, RAFT, shard -> Path.of("/data/shards/7"), (w, c) -> {});
      if (!disk.exists(RAFT.resolve(GROUP.toString()))) {
        disk.rename(group, RATIS);
      }
      votes.cast(election(term, "n2"));
      meta(disk, "");
      votes.prepare(GROUP);
      assertThat(known(disk)).isEqualTo(term < 3 ? new Vote(3, "") : new Vote(term, "n2"));
    }
  }

  @Test
  void aDamagedLogBesideADamagedFileIsRefused() throws IOException {
    LogFiles log = new LogFiles(disk, seeded.random());
    log.usual();
    log.flip("log_110-119", 50);
    disk.rename(LogFiles.LOG.getParent(), RATIS);
    votes(disk).cast(election(4, "n2"));
    meta(disk, "");
    assertRefused("cannot be read");
  }

  @Test
  void aFullDiskAtTheStartIsNamedAndTheNextStartWorks() throws IOException {
    FaultInjectingFileSystem full = new FaultInjectingFileSystem(disk);
    votes(disk).cast(election(4, "n2"));
    meta(disk, "");
    full.failWhen(call -> call.operation() == Operation.WRITE);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> votes(full).prepareAll())
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(LogDamagedException.class)
          .hasMessageContaining(META.toString())
          .hasMessageContaining("free space on this disk");
    }
    full.heal();
    votes(full).prepareAll();
    assertThat(known(disk)).isEqualTo(new Vote(4, "n2"));
  }

  /** Terms only grow; now and then Ratis destroys its file; the machine crashes anywhere. */
  @Test
  void afterAnyCrashTheNewestVoteThatLeftIsKnown() throws IOException {
    for (int round = 0; round < 100; round++) {
      MemFileSystem machine = new MemFileSystem();
      votes(machine).prepare(GROUP);
      Vote told = Vote.NONE;
      long term = 0;
      for (int life = 0; life < 4; life++) {
        FaultInjectingFileSystem files = new FaultInjectingFileSystem(machine);
        files.crashAtMutation(1 + seeded.random().nextInt(40));
        try {
          VoteStore votes = votes(files);
          votes.prepareAll();
          for (int i = 0; i < 6; i++) {
            term += seeded.random().nextInt(3);
            Vote vote = new Vote(term, "n" + term);
            meta(files, vote);
            votes.cast(election(term, vote.candidate()));
            told = vote;
            if (seeded.random().nextInt(3) == 0) {
              meta(files, "");
            }
          }
        } catch (FaultInjectingFileSystem.SimulatedCrash crash) {
          assertThat(crash).hasMessageContaining("crash");
        } catch (AssertionError fatal) {
          // The sync of a directory was what the crash hit.
          assertThat(fatal).hasCauseInstanceOf(FaultInjectingFileSystem.SimulatedCrash.class);
        }
        machine = machine.crashClone(seeded.random());
        votes(machine).prepareAll();
        Vote found = known(machine);
        assertThat(told.isAfter(found == null ? Vote.NONE : found))
            .as("round %d: told %s, found %s", round, told, found)
            .isFalse();
        term = Math.max(term, found == null ? 0 : found.term());
      }
    }
  }
}
