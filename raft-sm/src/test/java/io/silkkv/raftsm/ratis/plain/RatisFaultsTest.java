package io.silkkv.raftsm.ratis.plain;

import static io.silkkv.raftsm.ratis.plain.PlainRatis.entry;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.raftsm.SmallDisk;
import io.silkkv.raftsm.ratis.plain.ScriptedPeers.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows in plain Ratis the faults that docs/ratis.md lists under "Safety", in the order of that
 * page. A test passes while Ratis has the fault. Once it is fixed, the test fails and names the
 * workaround to delete.
 */
@Tag("system")
class RatisFaultsTest {
  private static final Duration HANG = Duration.ofMinutes(1);
  private static final TimeDuration SHORT = TimeDuration.valueOf(200, MILLISECONDS);

  @TempDir Path directory;
  private PlainRatis n1;

  /** Holds up the state machine until the end of the test. */
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  @BeforeEach
  void prepare() throws IOException {
    n1 = new PlainRatis(directory);
  }

  @AfterEach
  void stop() throws IOException {
    end.complete(null);
    n1.close();
  }

  static String fixed(String workaround) {
    return "Ratis seems to be fixed. Delete this test, its text in docs/ratis.md, and "
        + workaround;
  }

  @Test
  void aFollowerCommitsAnEntryThatWasNotMatched() throws IOException {
    n1.start();
    assertThat(n1.accepts("n2", 5, -1, null, entry(5, 0))).isTrue();

    // The next leader has committed another entry 0.
    assertThat(n1.accepts("n3", 6, 0, null)).isTrue();

    RaftLog log = n1.division().getRaftLog();
    assertThat(log.getLastCommittedIndex()).as(fixed("the proven index in CommitNews")).isZero();
    assertThat(n1.accepts("n3", 6, 0, null, entry(6, 0))).isFalse();
    assertThat(log.getTermIndex(0).getTerm()).isEqualTo(5);
  }

  @Test
  void aCandidateVotesForItselfAndForAnotherInOneTerm() throws IOException {
    String fixed = fixed("the refusal of a second vote in VoteStore.write");
    Rpc.setFirstElectionTimeoutMin(n1.properties(), SHORT);
    Rpc.setFirstElectionTimeoutMax(n1.properties(), SHORT);
    Thread voter = Thread.currentThread();
    AtomicReference<Runnable> whileVoting = new AtomicReference<>();
    n1.start(
        new BaseStateMachine() {
          /** With an empty log, requestVote calls this after it has checked term and vote. */
          @Override
          public SnapshotInfo getLatestSnapshot() {
            if (Thread.currentThread().equals(voter) && whileVoting.get() != null) {
              whileVoting.getAndSet(null).run();
            }
            return null;
          }
        });
    await().until(n1.division().getInfo()::isCandidate);
    whileVoting.set(() -> {
      n1.peers().grantVotes(request -> request.getPreVote() && request.getCandidateTerm() == 0);
      await(fixed).atMost(HANG).until(() -> hasVotedForItself(1));
    });

    assertThat(n1.grantsVote("n3", 1, entry(0, -1))).as(fixed).isTrue();

    assertThat(hasVotedForItself(1)).as(fixed).isTrue();
  }

  private boolean hasVotedForItself(long term) {
    return n1.peers().voteRequests().stream()
        .anyMatch(request -> !request.getPreVote() && request.getCandidateTerm() == term);
  }

  @Test
  void aRepeatedAppendIsAcknowledgedBeforeItsFsync() throws IOException {
    Log.setAppendEntriesComposeEnabled(n1.properties(), false);
    n1.start(
        new BaseStateMachine() {
          /** The log's thread waits for this before it writes and syncs. */
          @Override
          public CompletableFuture<Void> flush(long index) {
            return end;
          }
        });
    AppendEntriesRequestProto request = n1.request("n2", 1, -1, null, entry(1, 0));

    CompletableFuture<AppendEntriesReplyProto> first = n1.server().appendEntriesAsync(request);
    CompletableFuture<AppendEntriesReplyProto> repeated = n1.server().appendEntriesAsync(request);

    await(fixed("AckGuard")).atMost(HANG).until(repeated::isDone);
    assertThat(repeated.join().getMatchIndex()).as(fixed("AckGuard")).isZero();
    assertThat(first).isNotDone();
    assertThat(n1.division().getRaftLog().getFlushIndex()).isEqualTo(-1);
  }

  @Test
  void theDirectoryOfANewSegmentIsNotSynced() throws IOException {
    n1.start();
    // Stores the term, so that the append writes nothing but the log.
    assertThat(n1.accepts("n2", 1, -1, null)).isTrue();

    List<Path> synced =
        Fsyncs.during(() -> assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0))).isTrue());

    assertThat(synced).contains(n1.storage().resolve("log_inprogress_0"));
    assertThat(synced)
        .as(fixed("syncDirectory in LogSyncHook.synced"))
        .doesNotContain(n1.storage());
  }

  @Test
  void theDirectoriesOfANewGroupAreNotSynced() throws IOException {
    List<Path> synced = Fsyncs.during(n1::start);

    assertThat(synced)
        .as(fixed("LogDirectory.syncNames"))
        .doesNotContain(directory, n1.storage().getParent());
  }

  @Test
  void theLogThatIsReadAtStartupIsAcknowledgedWithoutAnFsync() throws IOException {
    n1.start();
    assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0))).isTrue();
    n1.stop();
    // As after a kill before the fsync, the entry is only in the page cache.
    Path segment = n1.storage().resolve("log_inprogress_0");
    Files.write(segment, Files.readAllBytes(segment));

    List<Path> synced =
        Fsyncs.during(() -> {
          n1.start();
          assertThat(n1.send(n1.request("n2", 1, -1, null, entry(1, 0))).getMatchIndex()).isZero();
        });

    assertThat(synced)
        .as(fixed("LogDirectory.makeDurable, if Ratis also rewrites the segment"))
        .doesNotContain(segment);
  }

  @Test
  void theRenameThatStoresAVoteIsNotSynced() throws IOException {
    n1.start();

    List<Path> synced =
        Fsyncs.during(() -> assertThat(n1.grantsVote("n2", 1, entry(0, -1))).isTrue());

    assertThat(synced).contains(n1.storage().resolve("raft-meta.tmp"));
    assertThat(synced)
        .as(fixed("the files of VoteStore, once a full disk spares raft-meta too"))
        .doesNotContain(n1.storage());
  }

  @Test
  @Needs(Tool.ROOT)
  void aFullDiskDestroysTheStoredVote() throws Exception {
    try (SmallDisk disk = new SmallDisk(directory, 1)) {
      n1.start();
      assertThat(n1.grantsVote("n2", 1, entry(0, -1))).isTrue();
      disk.fill();

      assertThatIOException().isThrownBy(() -> n1.grantsVote("n3", 2, entry(0, -1)));

      assertThat(n1.storage().resolve("raft-meta"))
          .as(fixed("the files of VoteStore, once the rename of raft-meta is synced too"))
          .isEmptyFile();
    }
  }

  @Test
  @Needs(Tool.ROOT)
  void aFullDiskDestroysTheStoredMembers() throws Exception {
    try (SmallDisk disk = new SmallDisk(directory, 1)) {
      n1.start();
      RaftServer.Division division = n1.division();
      Path members = n1.storage().resolve("raft-meta.conf");
      LogEntryProto second = n1.configuration(1, 1);
      assertThat(n1.accepts("n2", 1, 0, null, n1.configuration(1, 0), second)).isTrue();
      await().until(() -> division.getInfo().getLastAppliedIndex() == 0);
      assertThat(members).isNotEmptyFile();
      disk.fill();

      // The server closes, perhaps before it has answered.
      var _ = catchThrowable(() -> n1.accepts("n2", 1, 1, second));

      await().atMost(HANG).until(() -> !division.getInfo().isAlive());
      assertThat(members)
          .as(fixed("StoredMembers.durable, if Ratis also syncs the rename"))
          .isEmptyFile();
    }
  }

  @Test
  void aServerWithADamagedLogVotesForACandidateThatLacksItsEntries() throws IOException {
    writeTwoSegments();
    damageFirstEntry(n1.storage().resolve("log_inprogress_1"));

    assertThat(startsAndVotesForAShorterLog())
        .as(fixed("the check of the open segment in LogCheck"))
        .isTrue();
  }

  @Test
  void aServerWithoutItsLastSegmentVotesForACandidateThatLacksItsEntries() throws IOException {
    writeTwoSegments();
    Files.delete(n1.storage().resolve("log_inprogress_1"));

    assertThat(startsAndVotesForAShorterLog())
        .as(fixed("the comparison with the LogEndMarker in StartingLog"))
        .isTrue();
  }

  @Test
  void aDamagedClosedSegmentIsDeleted() throws IOException {
    writeTwoSegments();
    Path closed = n1.storage().resolve("log_0-0");
    damageFirstEntry(closed);

    starts();

    assertThat(closed).as(fixed("the check of closed segments in LogCheck")).doesNotExist();
  }

  /** Entries 0 to 2 are acknowledged. A new term begins a new segment. */
  private void writeTwoSegments() throws IOException {
    // With the default policy, a server cannot start after a power cut has torn its last write.
    Log.setCorruptionPolicy(n1.properties(), Log.CorruptionPolicy.WARN_AND_RETURN);
    n1.start();
    assertThat(n1.accepts("n2", 2, -1, null, entry(1, 0), entry(2, 1), entry(2, 2))).isTrue();
    n1.stop();
  }

  private static void damageFirstEntry(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    // Its term, behind the file's header, the entry's length and the field's tag.
    bytes["RaftLog1".length() + 2] ^= 4;
    Files.write(segment, bytes);
  }

  private boolean startsAndVotesForAShorterLog() throws IOException {
    return starts() && n1.grantsVote("n3", 3, entry(1, 0));
  }

  private boolean starts() {
    try {
      n1.start();
      return true;
    } catch (IOException | RuntimeException refused) {
      return false;
    }
  }

  @Test
  void entriesForAnotherPeerAreAcknowledged() throws IOException {
    n1.start();
    AppendEntriesRequestProto.Builder request =
        n1.request("n2", 1, -1, null, entry(1, 0)).toBuilder();
    request.getServerRequestBuilder().setReplyId(ByteString.copyFromUtf8("n3"));

    assertThat(n1.server().appendEntriesAsync(request.build()))
        .as(fixed("the check of the addressee in VoteGuard.admitted"))
        .succeedsWithin(HANG)
        .returns(0L, AppendEntriesReplyProto::getMatchIndex);
  }

  @Test
  void anIdleLeaderServesReadsWithoutAMajority() throws IOException {
    // Else Ratis logs its commit index, and so is not idle yet.
    Log.setLogMetadataEnabled(n1.properties(), false);
    lead(new Echo());
    // Twice, because Ratis answers a read before it notes the confirmed index.
    assertThat(read()).succeedsWithin(HANG).returns(true, RaftClientReply::isSuccess);
    assertThat(read()).succeedsWithin(HANG).returns(true, RaftClientReply::isSuccess);

    n1.peers().answerAppends(Answer.NONE);

    assertThat(read())
        .as(fixed("the heartbeat rounds of PendingReads, if Ratis' reads are as fast"))
        .succeedsWithin(HANG)
        .returns(true, RaftClientReply::isSuccess);
  }

  @Test
  void repliesThatRejectALeaderExtendItsLease() throws IOException {
    Read.setLeaderLeaseEnabled(n1.properties(), true);
    lead(new Echo());
    List<CompletableFuture<RaftClientReply>> reads = new CopyOnWriteArrayList<>();

    n1.peers().answerAppends(Answer.NOT_LEADER);

    await(fixed("the lease of ReadGate, if Ratis' own ends at a suspend too"))
        // Longer than the lease that the last accepted request gave.
        .pollDelay(Duration.ofMillis(SHORT.toLong(MILLISECONDS)))
        .pollInterval(Duration.ofMillis(30))
        .atMost(HANG)
        .until(() -> {
          reads.add(read());
          return reads.stream().anyMatch(read -> read.isDone() && read.join().isSuccess());
        });
  }

  /** Sends heartbeats often, and never steps down for lack of answers. */
  private void lead(BaseStateMachine machine) throws IOException {
    Read.setOption(n1.properties(), Read.Option.LINEARIZABLE);
    Rpc.setTimeoutMin(n1.properties(), SHORT);
    n1.start(machine);
    n1.elect();
  }

  private CompletableFuture<RaftClientReply> read() throws IOException {
    return n1.submit(RaftClientRequest.readRequestType());
  }

  private static final class Echo extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> query(Message request) {
      return CompletableFuture.completedFuture(request);
    }
  }

  @Test
  void aVoterGrantsARealVoteDuringItsLeadersLease() throws IOException {
    n1.start();
    assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0))).isTrue();
    assertThat(n1.grantsPreVote("n3", 1, entry(1, 0))).isFalse();

    assertThat(n1.grantsVote("n3", 2, entry(1, 0)))
        .as(fixed("the check of the last leader in VoteGuard.refusal"))
        .isTrue();
  }

  @Test
  void aRestartedVoterForgetsItsLeadersLease() throws IOException {
    n1.start();
    assertThat(n1.accepts("n2", 1, -1, null, entry(1, 0))).isTrue();
    n1.stop();
    n1.start();

    assertThat(n1.grantsPreVote("n3", 1, entry(1, 0)) && n1.grantsVote("n3", 2, entry(1, 0)))
        .as(fixed("the wait after a start in VoteGuard.refusal"))
        .isTrue();
  }

  @Test
  void aLeaderAnnouncesACommitThatItHasNotApplied() throws IOException {
    lead(
        new BaseStateMachine() {
          @Override
          public CompletableFuture<Message> applyTransaction(TransactionContext entry) {
            end.join();
            return super.applyTransaction(entry);
          }
        });

    CompletableFuture<RaftClientReply> write = n1.submit(RaftClientRequest.writeRequestType());

    await(fixed("the applied index in CommitNews"))
        .atMost(HANG)
        .until(() -> {
          long applied = n1.division().getInfo().getLastAppliedIndex();
          return n1.peers().appends().stream()
              .flatMap(request -> request.getEntriesList().stream())
              .filter(LogEntryProto::hasStateMachineLogEntry)
              .anyMatch(entry -> entry.getIndex() > applied && isAnnounced(entry));
        });
    assertThat(write).isNotDone();
  }

  private boolean isAnnounced(LogEntryProto entry) {
    return n1.peers().appends().stream()
        .anyMatch(request -> request.getLeaderCommit() >= entry.getIndex());
  }
}
