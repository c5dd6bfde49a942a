package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.ratis.log.VoteStore;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The guard before a server that would vote for anybody. */
class VoteGuardTest {
  private static final Duration PROMISE = Duration.ofSeconds(1);

  private final AtomicLong clock = new AtomicLong();
  private static final Path DATA = Path.of("/data");
  private static final Path VOTES = DATA.resolve("shards/2/votes");

  private final FaultInjectingFileSystem disk = new FaultInjectingFileSystem(new MemFileSystem());
  private final List<String> fatals = new CopyOnWriteArrayList<>();
  private boolean grants = true;
  private String addressee = "n1";
  private long term = 9;
  private boolean forbidden;
  private boolean absent;
  private boolean invited;
  private boolean asksForPromise = true;
  private boolean abdicated;
  private boolean takingOffice;
  private long ownTerm = 5;
  private long ledTerm = -1;
  private Runnable whileVoting = () -> {};
  private final LeaderMonitor leaderMonitor = new LeaderMonitor(PROMISE, clock.get(), clock::get);
  private VoteGuard guard;

  @BeforeEach
  void start() {
    guard =
        new VoteGuard(
            "n1",
            new VoteGuard.Groups(
                group -> absent,
                group -> forbidden,
                group -> abdicated,
                group -> ownTerm,
                group -> ledTerm,
                group -> takingOffice,
                group -> leaderMonitor,
                (group, vote) -> invited,
                group -> {},
                (peer, leading) -> {}),
            new VoteStore(
                disk,
                DATA.resolve("raft"),
                id -> DATA.resolve("shards/" + id),
                (what, cause) -> fatals.add(what)),
            Runnable::run,
            clock::get);
    clock.addAndGet(PROMISE.toNanos());
  }

  private void append(String leader) throws Refusal {
    append(leader, 5);
  }

  private void append(String leader, long leaderTerm) throws Refusal {
    var append =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(leaderTerm)
            .setServerRequest(VoteGuard.askingFor(asksForPromise, request(leader)))
            .build();
    guard.hearAppend(guard.admitted(append.getServerRequest(), true), append);
  }

  private RaftRpcRequestProto.Builder request(String from) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(from))
        .setReplyId(ByteString.copyFromUtf8(addressee))
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder()
                .setId(RaftGroupId.valueOf(new UUID(1, 2)).toByteString()));
  }

  private RequestVoteReplyProto vote(String candidate, boolean preVote) throws IOException {
    return ask(ballot(candidate, preVote));
  }

  private RequestVoteReplyProto ask(RequestVoteRequestProto ballot) throws IOException {
    return guard.vote(
        guard.admitted(ballot.getServerRequest(), false),
        ballot,
        () -> {
          whileVoting.run();
          return RequestVoteReplyProto.newBuilder()
              .setTerm(ballot.getCandidateTerm())
              .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(grants))
              .build();
        });
  }

  private RequestVoteRequestProto ballot(String candidate, boolean preVote) {
    return RequestVoteRequestProto.newBuilder()
        .setCandidateTerm(term)
        .setPreVote(preVote)
        .setServerRequest(request(candidate))
        .build();
  }

  @Test
  void theVoteOfALeaderEndsThePromiseToItButNotToALaterOne() throws Exception {
    term = 6;
    append("l", 5);
    assertThat(ask(VoteGuard.withLeaseEnded(ballot("c", false))).getTerm()).isEqualTo(6);

    term = 7;
    append("later", 7);
    assertThatThrownBy(() -> ask(VoteGuard.withLeaseEnded(ballot("c", false))))
        .hasMessageContaining("heard from leader later");
  }

  @Test
  void aLeaseNoticeCountsForItsTermOnlyAndIsNoVote() throws IOException {
    grants = false;

    var reply = ask(VoteGuard.withLeaseEnded(ballot("l", true)));

    assertThat(reply).isEqualTo(LeaseNotice.UNDERSTOOD);
    assertThat(leaderMonitor.leaseEnded(term - 1)).isNotDone();
    assertThat(leaderMonitor.leaseEnded(term)).isCompletedWithValue(true);
    assertThat(leaderMonitor.leaseEnded(term + 1)).isNotDone();
  }

  @Test
  void aNodeThatHasAbdicatedLetsNoRequestWaitForItsDisk() {
    abdicated = true;
    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("stalled");
  }

  @Test
  void aPreVoteCannotDeposeALeaderThatIsTakingOffice() throws IOException {
    takingOffice = true;
    assertThatThrownBy(() -> vote("c", true)).hasMessageContaining("just been elected");
    assertThat(ask(VoteGuard.withLeaseEnded(ballot("l", true)))).isEqualTo(LeaseNotice.UNDERSTOOD);
    assertThat(vote("c", false).getTerm()).isEqualTo(9);

    takingOffice = false;
    assertThat(vote("c", true).getTerm()).isEqualTo(9);
  }

  @Test
  void aLeaderThatWantsNoLeaseBindsNobodyButCannotTakeBackAPromise() throws Exception {
    asksForPromise = false;
    append("l");
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
    assertThat(leaderMonitor.candidates(9)).containsExactly("c");

    asksForPromise = true;
    append("l");
    asksForPromise = false;
    clock.addAndGet(PROMISE.toNanos() - 1);
    append("l");
    term = 10;
    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("heard from leader l 999 ms");

    append("later", 6);
    assertThat(vote("c", false).getTerm()).isEqualTo(10);
  }

  @Test
  void aLeaderThatReturnsAfterItsTermGetsNoPromise() throws Exception {
    ownTerm = 6;
    append("l", 5);

    assertThat(vote("c", false).getTerm()).isEqualTo(9);
  }

  @Test
  void voterWithoutALeaderVotes() throws IOException {
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
  }

  @Test
  void voterThatHeardFromItsLeaderVotesForNobodyElse() throws Exception {
    append("l");
    clock.addAndGet(PROMISE.toNanos() - 1);
    assertThatThrownBy(() -> vote("c", false))
        .isInstanceOf(Refusal.class)
        .hasMessageContaining("heard from leader l 999 ms ago");
    assertThat(vote("l", false).getTerm()).isEqualTo(9);
    // The library looks after the pre-vote itself.
    assertThat(vote("c", true).getTerm()).isEqualTo(9);
    clock.addAndGet(1);
    term = 10;
    assertThat(vote("c", false).getTerm()).isEqualTo(10);
  }

  @Test
  void aVoteIsWithheldIfTheLeaderWasHeardAfterItsCheck() {
    whileVoting = () -> leaderMonitor.heard("l", 5, true);

    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("heard from leader l 0 ms ago");
  }

  @Test
  void aSecondCandidateOfATermHearsOfNoVote() throws IOException {
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
    assertThatThrownBy(() -> vote("d", false)).hasMessageContaining("9-d comes after the vote 9-c");
    assertThat(fatals).isEmpty();
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
  }

  @Test
  void aLeaderThatHandsOverOwesNothingToTheLeaderBeforeIt() throws Exception {
    append("l");
    ledTerm = 6;
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
    // It does not know yet that the leader it heard came after it.
    ledTerm = 4;
    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("heard from leader l");
  }

  @Test
  void aPreVoteDoesNotMakeTheVoterDeafToTheRealOne() throws Exception {
    append("l");
    clock.addAndGet(PROMISE.toNanos());
    for (int i = 0; i < 3; i++) {
      assertThat(vote("c", true).getTerm()).isEqualTo(9);
      assertThat(vote("c", false).getTerm()).isEqualTo(9);
    }
  }

  @Test
  void voterThatJustStartedVotesForNobody() throws IOException {
    clock.addAndGet(-1);
    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("has just started");
    assertThatThrownBy(() -> vote("c", true)).hasMessageContaining("has just started");
    clock.addAndGet(1);
    assertThat(vote("c", true).getTerm()).isEqualTo(9);
  }

  @Test
  void voterThatLostAPartOfItsLogVotesForNobody() throws IOException {
    forbidden = true;
    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("lost a part of its log");
    assertThatThrownBy(() -> vote("c", true)).hasMessageContaining("lost a part of its log");
    forbidden = false;
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
  }

  @Test
  void aVoteIsOnTheDiskBeforeItsCandidateHearsOfIt() throws Exception {
    grants = false;
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
    grants = true;
    assertThat(vote("c", true).getTerm()).isEqualTo(9);
    assertThat(disk.exists(VOTES)).isFalse();
    disk.failWhen(call -> call.operation() == Operation.CREATE);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("withholds its vote");
    }
    assertThat(disk.list(VOTES)).isEmpty();
    assertThat(fatals).isEmpty();
    disk.heal();
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
    assertThat(disk.list(VOTES)).containsExactly("9-c");
  }

  @Test
  void theVoteForAnInvitedCandidateIsRecordedAheadButStillUpToRatis() throws Exception {
    invited = true;
    grants = false;
    assertThat(vote("c", false).getServerReply().getSuccess()).isFalse();
    assertThat(disk.list(VOTES)).containsExactly("9-c");
  }

  @Test
  void aVoteThatMayNotBeDurableEndsTheProcess() {
    disk.failAt(Operation.SYNC_DIRECTORY, 1);
    assertThatThrownBy(() -> vote("c", false)).hasMessageContaining("withholds its vote");
    assertThat(fatals).singleElement().asString().contains("9-c may not be durable");
  }

  @Test
  void aGroupThatHasNotStartedHearsNobody() throws IOException {
    absent = true;
    assertThatThrownBy(() -> vote("c", true)).hasMessageContaining("has not started the group");
    absent = false;
    assertThat(vote("c", true).getTerm()).isEqualTo(9);
  }

  @Test
  void aRequestForThePeerThatLostThisDiskIsRefused() throws IOException {
    addressee = "n1-before";
    assertThatThrownBy(() -> vote("c", false))
        .hasMessageContaining("this is peer n1, not n1-before");
    assertThatThrownBy(() -> vote("c", true))
        .hasMessageContaining("this is peer n1, not n1-before");
    assertThatThrownBy(() -> append("l")).hasMessageContaining("this is peer n1, not n1-before");

    // It was not taken for a word of a leader either.
    addressee = "n1";
    assertThat(vote("c", false).getTerm()).isEqualTo(9);
  }

  @Test
  void aDeposedLeaderDoesNotEraseThePromiseToItsSuccessor() throws Exception {
    append("successor", 6);
    append("deposed", 5);
    assertThatThrownBy(() -> vote("deposed", false))
        .hasMessageContaining("heard from leader successor");
  }
}
