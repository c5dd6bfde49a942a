package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.consensus.FollowerAcks;
import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.consensus.Leadership;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.consensus.ReadGate.Outcome;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.Test;

class ReadGateTest {
  private static final Duration LEASE = Duration.ofMillis(800);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A group whose state the test decides. */
  private static final class Group implements Leadership {
    private boolean leader = true;
    private boolean ready = true;
    private long term = 5;
    private List<String> peers = List.of("a", "b", "c");
    private List<String> previous = List.of();
    private Runnable afterReady = () -> {};

    @Override
    public String self() {
      return "a";
    }

    @Override
    public boolean leader() {
      return leader;
    }

    @Override
    public boolean leaderReady() {
      boolean answer = leader && ready;
      afterReady.run();
      return answer;
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public Collection<String> peers() {
      return peers;
    }

    @Override
    public Collection<String> previousPeers() {
      return previous;
    }
  }

  private final Group group = new Group();

  /** Close to the overflow on purpose: only differences of nano times mean anything. */
  private long now = Long.MAX_VALUE - Duration.ofMillis(700).toNanos();

  private Instant wall = Instant.EPOCH;

  /** The unanswered message of the leader check to each peer. */
  private final Map<String, Message> messages = new HashMap<>();

  private final World timers = new World(0, line -> {});
  private final LeaderCheck leaderCheck =
      new LeaderCheck(this::ask, new Host(timers, "a", 1).timer("timer"));
  private final ReadGate gate = gate(1);
  private final Map<String, FollowerAcks> followers = new HashMap<>();
  private final AtomicInteger triggers = new AtomicInteger();
  private final AtomicInteger told = new AtomicInteger();
  private long callId;
  private boolean wantsLease = true;

  private record Message(List<LeaderCheck.Question> questions, CompletableFuture<BitSet> answer) {}

  private ReadGate gate(long number) {
    ReadGate made =
        new ReadGate(
            new UUID(0, number),
            group,
            leaderCheck,
            LEASE::toNanos,
            TIMEOUT,
            () -> now,
            () -> wall);
    made.leaseWhile(() -> wantsLease);
    return made;
  }

  private CompletableFuture<Outcome> confirm() {
    return gate.confirm(Runnable::run);
  }

  private CompletableFuture<BitSet> ask(String peer, List<LeaderCheck.Question> questions) {
    Message message = new Message(questions, new CompletableFuture<>());
    assertThat(messages.put(peer, message)).as("a message in flight").isNull();
    return message.answer();
  }

  private void answer(String peer, boolean affirms) {
    Message message = messages.remove(peer);
    BitSet bits = new BitSet();
    bits.set(0, message.questions().size(), affirms);
    message.answer().complete(bits);
  }

  private void followers(String... peers) {
    Stream.of(peers).forEach(this::follower);
  }

  private FollowerAcks follower(String peer) {
    return followers.computeIfAbsent(
        peer + "@" + group.term,
        key -> {
          FollowerAcks acks = new FollowerAcks(peer, group.term);
          gate.register(acks, triggers::incrementAndGet, told::incrementAndGet);
          return acks;
        });
  }

  private void pass(long millis) {
    now += Duration.ofMillis(millis).toNanos();
    wall = wall.plusMillis(millis);
  }

  private long send(String peer) {
    long id = callId++;
    gate.onSending(follower(peer), id, now, gate.wantsLease());
    return id;
  }

  private void reply(String peer, long id, AppendResult result) {
    if (Appender.acceptsLeader(AppendEntriesReplyProto.newBuilder().setResult(result).build())) {
      gate.onAcknowledged(follower(peer), id);
    }
  }

  private void roundTrip(String peer) {
    reply(peer, send(peer), AppendResult.SUCCESS);
  }

  @Test
  void onlyRequestsThatAskedForAPromiseCountForTheLease() {
    wantsLease = false;
    long unasked = send("b");
    wantsLease = true;
    reply("b", unasked, AppendResult.SUCCESS);
    assertThat(gate.hasMajority()).isTrue();
    assertThat(gate.leaseHeld()).isFalse();

    roundTrip("b");
    wantsLease = false;
    pass(500);
    roundTrip("b");
    assertThat(gate.leaseHeld()).isFalse();
    long late = send("c");
    wantsLease = true;
    pass(299);
    reply("c", late, AppendResult.SUCCESS);
    assertThat(gate.leaseHeld()).isTrue();
    pass(1);
    assertThat(gate.leaseHeld()).isFalse();
    assertThat(gate.hasMajority()).isTrue();
  }

  @Test
  void leaseLastsFromTheSendingOfTheAcknowledgedRequest() {
    assertThat(gate.leaseHeld()).isFalse();
    long id = send("b");
    pass(500);
    assertThat(gate.leaseHeld()).isFalse();
    reply("b", id, AppendResult.SUCCESS);
    assertThat(gate.leaseHeld()).isTrue();
    pass(299);
    assertThat(gate.leaseHeld()).isTrue();
    pass(1);
    assertThat(gate.leaseHeld()).isFalse();
  }

  @Test
  void oldAnswersDoNotShortenTheLeaseAndUnknownOnesDoNotExtendIt() {
    long old = send("b");
    pass(400);
    roundTrip("b");
    reply("b", old, AppendResult.SUCCESS);
    pass(500);
    assertThat(gate.leaseHeld()).isTrue();
    pass(300);
    reply("b", 77_777, AppendResult.SUCCESS);
    assertThat(gate.leaseHeld()).isFalse();
  }

  @Test
  void answerThatNamesAnotherLeaderExtendsNothing() {
    reply("b", send("b"), AppendResult.NOT_LEADER);
    assertThat(gate.leaseHeld()).isFalse();
    CompletableFuture<Outcome> read = confirm();
    reply("b", send("b"), AppendResult.NOT_LEADER);
    reply("c", send("c"), AppendResult.NOT_LEADER);
    assertThat(read).isNotDone();
  }

  @Test
  void followerThatMissesEntriesStillAcceptsTheLeader() {
    reply("b", send("b"), AppendResult.INCONSISTENCY);
    assertThat(gate.leaseHeld()).isTrue();
  }

  @Test
  void fiveMembersNeedTwoAcknowledgements() {
    group.peers = List.of("a", "b", "c", "d", "e");
    roundTrip("b");
    assertThat(gate.leaseHeld()).isFalse();
    pass(300);
    roundTrip("d");
    assertThat(gate.leaseHeld()).isTrue();
    // The lease counts from the older of the two.
    pass(500);
    assertThat(gate.leaseHeld()).isFalse();
  }

  @Test
  void bothMajoritiesCountWhileMembersChange() {
    group.previous = List.of("a", "d", "e");
    roundTrip("b");
    assertThat(gate.leaseHeld()).isFalse();
    roundTrip("e");
    assertThat(gate.leaseHeld()).isTrue();
  }

  @Test
  void leaderThatIsNotAMemberNeedsAMajorityOfTheOthers() {
    group.peers = List.of("b", "c", "d");
    roundTrip("b");
    assertThat(gate.leaseHeld()).isFalse();
    roundTrip("c");
    assertThat(gate.leaseHeld()).isTrue();
  }

  @Test
  void acknowledgementsOfAnEarlierTermMeanNothing() {
    roundTrip("b");
    FollowerAcks old = follower("b");
    group.term = 6;
    assertThat(gate.leaseHeld()).isFalse();
    gate.onSending(old, 5_000, now, gate.wantsLease());
    gate.onAcknowledged(old, 5_000);
    assertThat(gate.leaseHeld()).isFalse();
    roundTrip("b");
    assertThat(gate.leaseHeld()).isTrue();
  }

  @Test
  void onlyAReadyLeaderAnswers() {
    roundTrip("b");
    group.ready = false;
    assertThat(gate.leaseHeld()).isFalse();
    assertThat(confirm()).isCompletedWithValue(Outcome.NOT_READY);
    group.leader = false;
    assertThat(confirm()).isCompletedWithValue(Outcome.NOT_LEADER);
  }

  @Test
  void aGroupOfOneNeedsNobody() {
    group.peers = List.of("a");
    assertThat(gate.leaseHeld()).isTrue();
    assertThat(gate.leadsAlone()).isTrue();
    assertThat(confirm()).isCompletedWithValue(Outcome.CONFIRMED);

    group.previous = List.of("a", "b", "c");
    assertThat(gate.leadsAlone()).isFalse();
  }

  @Test
  void confirmationNeedsARequestThatIsYoungerThanTheCallThoughNoClockMoves() {
    long early = send("b");
    CompletableFuture<Outcome> read = confirm();
    reply("b", early, AppendResult.SUCCESS);
    assertThat(gate.leaseHeld()).isTrue();
    assertThat(read).isNotDone();
    roundTrip("b");
    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
  }

  @Test
  void callsOfOneTurnShareARoundAndLateOnesTheNext() {
    followers("b", "c");
    Queue<Runnable> loop = new ArrayDeque<>();
    Executor thread = loop::add;
    var first = Stream.generate(() -> gate.confirm(thread)).limit(100).toList();
    loop.remove().run();
    var late = Stream.generate(this::confirm).limit(100).toList();

    answer("b", true);
    answer("c", true);
    loop.remove().run();

    assertThat(first).allSatisfy(read -> assertThat(read).isCompletedWithValue(Outcome.CONFIRMED));
    assertThat(late).noneMatch(CompletableFuture::isDone);
    answer("c", true);
    assertThat(late).allSatisfy(read -> assertThat(read).isCompletedWithValue(Outcome.CONFIRMED));
    answer("b", true);
    assertThat(messages).isEmpty();
    assertThat(loop).isEmpty();
    assertThat(triggers).hasValue(0);
    assertThat(gate.leaseHeld()).as("an answer promises nothing").isFalse();
  }

  @Test
  void aThousandGroupsShareOneMessageAndEachHasItsOwnAnswer() {
    Queue<Runnable> loop = new ArrayDeque<>();
    List<CompletableFuture<Outcome>> reads = new ArrayList<>();
    for (int number = 0; number < 1_000; number++) {
      ReadGate each = gate(number);
      each.register(new FollowerAcks("b", group.term), () -> {}, () -> {});
      reads.add(each.confirm(loop::add));
    }
    loop.remove().run();
    BitSet allButOne = new BitSet();
    allButOne.set(0, 1_000);
    allButOne.clear(7);

    messages.remove("b").answer().complete(allButOne);
    loop.forEach(Runnable::run);

    assertThat(reads.remove(7)).isNotDone();
    assertThat(reads).allSatisfy(read -> assertThat(read).isCompletedWithValue(Outcome.CONFIRMED));
    assertThat(messages).isEmpty();
  }

  @Test
  void aFollowerThatAffirmsNothingHasOneHeartbeatInFlight() {
    followers("b");
    CompletableFuture<Outcome> first = confirm();
    answer("b", false);
    long heartbeat = send("b");
    List<CompletableFuture<Outcome>> later = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      later.add(confirm());
      answer("b", false);
    }
    assertThat(triggers).hasValue(1);

    reply("b", heartbeat, AppendResult.SUCCESS);
    assertThat(first).isCompletedWithValue(Outcome.CONFIRMED);
    assertThat(later).noneMatch(CompletableFuture::isDone);
    roundTrip("b");

    assertThat(later).allMatch(CompletableFuture::isDone);
    assertThat(triggers).hasValue(2);
  }

  @Test
  void onlyTheQuickestMajorityIsAskedUntilItIsLate() {
    followers("b", "c");
    var unused = confirm();
    answer("c", true);
    answer("b", true);
    CompletableFuture<Outcome> read = confirm();
    assertThat(messages).containsOnlyKeys("c");

    timers.run(Duration.ofMillis(2));
    answer("b", true);

    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
    answer("c", true);
    unused = confirm();
    assertThat(messages).containsOnlyKeys("b");
  }

  @Test
  void aQuestionWithoutAnAnswerIsFollowedByHeartbeats() {
    followers("b", "c");
    var _ = confirm();
    gate.tick();
    assertThat(triggers).hasValue(0);
    gate.tick();
    assertThat(triggers).hasValue(2);
  }

  @Test
  void onlyVotersConfirmAndDuringAChangeBothMajorities() {
    group.previous = List.of("a", "d", "e");
    followers("b", "c", "d", "e", "newcomer");
    CompletableFuture<Outcome> read = confirm();
    roundTrip("newcomer");
    answer("b", true);
    answer("c", true);
    assertThat(read).isNotDone();
    answer("e", true);
    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
  }

  @Test
  void aCallOutlivesTheRemovalOfTheVoterThatItWaitsFor() {
    group.peers = List.of("a");
    group.previous = List.of("a", "b");
    CompletableFuture<Outcome> read = confirm();
    group.previous = List.of();
    gate.tick();
    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
  }

  @Test
  void anAnswerConfirmsNothingOnceThisNodeHasLeftTheTerm() {
    followers("b");
    CompletableFuture<Outcome> read = confirm();
    group.term++;
    answer("b", true);
    assertThat(read).isNotDone();
  }

  @Test
  void callsOfALostLeadershipAreToldSo() {
    CompletableFuture<Outcome> read = confirm();
    gate.tick();
    assertThat(read).isNotDone();
    group.term = 6;
    gate.tick();
    assertThat(read).isCompletedWithValue(Outcome.NOT_LEADER);
  }

  @Test
  void afterAPauseLongerThanTheElectionTimeoutNothingIsReadBeforeAMajorityIsAskedAgain() {
    roundTrip("b");
    roundTrip("c");
    assertThat(gate.leaseHeld()).isTrue();
    long before = send("b");
    // The process stands still; meanwhile the others may have elected a leader and written.
    pass(10_000);
    assertThat(gate.leaseHeld()).isFalse();
    CompletableFuture<Outcome> read = confirm();
    // What the others said before that was waiting in the socket.
    reply("b", before, AppendResult.SUCCESS);
    assertThat(read).isNotDone();
    assertThat(gate.leaseHeld()).isFalse();
    pass(1);
    reply("b", send("b"), AppendResult.NOT_LEADER);
    reply("c", send("c"), AppendResult.NOT_LEADER);
    assertThat(read).isNotDone();
    group.leader = false;
    gate.tick();
    assertThat(read).isCompletedWithValue(Outcome.NOT_LEADER);
  }

  @Test
  void callsOfATermThatEndedAreNotConfirmedByTheNext() {
    CompletableFuture<Outcome> read = confirm();
    group.term = 8;
    pass(1);
    roundTrip("b");
    assertThat(read).isNotDone();
    gate.tick();
    assertThat(read).isCompletedWithValue(Outcome.NOT_LEADER);
  }

  @Test
  void callsEndWhenNoMajorityAnswers() {
    CompletableFuture<Outcome> read = confirm();
    pass(TIMEOUT.toMillis() - 1);
    gate.tick();
    assertThat(read).isNotDone();
    pass(1);
    gate.tick();
    assertThat(read).isCompletedWithValue(Outcome.TIMED_OUT);
  }

  @Test
  void tooManyWaitingCallsAreRefused() {
    for (int i = 0; i < ReadGate.MAX_WAITING; i++) {
      assertThat(confirm().isDone()).isFalse();
    }
    assertThat(confirm()).isCompletedWithValue(Outcome.OVERLOADED);
  }

  @Test
  void suspendedLeaseDoesNotCountButConfirmationDoes() {
    roundTrip("b");
    gate.suspendLease(group.term(), Duration.ofSeconds(3));
    assertThat(gate.leaseHeld()).isFalse();
    CompletableFuture<Outcome> read = confirm();
    pass(1);
    roundTrip("b");
    assertThat(read).isCompletedWithValue(Outcome.CONFIRMED);
    pass(2_998);
    roundTrip("b");
    assertThat(gate.leaseHeld()).isFalse();
    pass(1);
    assertThat(gate.leaseHeld()).isTrue();
  }

  @Test
  void anEndedLeaseNeverReturnsInItsTerm() {
    gate.endLease(group.term() - 1);
    roundTrip("b");
    assertThat(gate.leaseHeld()).isTrue();

    gate.endLease(group.term());
    gate.endLease(group.term() - 1);
    pass(3_600_000);
    roundTrip("b");
    assertThat(gate.leaseHeld()).isFalse();
  }

  @Test
  void aLeaderThatIsElectedAgainHasItsLeaseAtOnce() {
    gate.suspendLease(group.term() - 1, Duration.ofSeconds(3));
    roundTrip("b");
    assertThat(gate.leaseHeld()).isTrue();

    gate.suspendLease(group.term(), Duration.ofSeconds(3));
    // A thread of the earlier term may come late.
    gate.suspendLease(group.term() - 1, Duration.ofSeconds(3));
    assertThat(gate.leaseHeld()).isFalse();
  }

  @Test
  void readinessInOneTermDoesNotConfirmAReadInTheNext() {
    // Between the question and the next line of code the leadership was lost and won again.
    group.afterReady =
        () -> {
          group.term++;
          group.ready = false;
        };
    CompletableFuture<Outcome> read = confirm();
    group.afterReady = () -> {};
    pass(1);
    roundTrip("b");
    assertThat(read).isNotDone();

    gate.tick();

    assertThat(read).isCompletedWithValue(Outcome.NOT_LEADER);
  }

  @Test
  void everyFollowerIsToldWhatIsCommitted() {
    roundTrip("b");
    roundTrip("c");
    gate.tellCommitted();
    assertThat(told).hasValue(2);
  }

  @Test
  void theAgeOfALeadersStateCountsFromTheSendingOfWhatAMajorityAccepted() {
    assertThat(gate.ageNanos()).isEqualTo(Long.MAX_VALUE);
    long id = send("b");
    pass(500);
    reply("b", id, AppendResult.SUCCESS);
    assertThat(gate.ageNanos()).isEqualTo(Duration.ofMillis(500).toNanos());
    pass(5_000);
    assertThat(gate.ageNanos()).isEqualTo(Duration.ofMillis(5_500).toNanos());
    group.ready = false;
    assertThat(gate.ageNanos()).isEqualTo(Long.MAX_VALUE);
    group.ready = true;
    group.term = 6;
    assertThat(gate.ageNanos()).as("nothing is known of the new term").isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aSuspendOfTheMachineEndsTheLeaseUntilANewRound() {
    roundTrip("b");
    long early = send("b");
    pass(1);
    assertThat(gate.leaseHeld()).isTrue();

    wall = wall.plusSeconds(60);

    assertThat(gate.leaseHeld()).isFalse();
    reply("b", early, AppendResult.SUCCESS);
    assertThat(gate.leaseHeld()).isFalse();
    assertThat(gate.ageNanos()).isEqualTo(Long.MAX_VALUE);
    roundTrip("b");
    assertThat(gate.leaseHeld()).isTrue();
  }

  @Test
  void theRoundTripIsTheShortestToAMajorityInThisTerm() {
    answerAfter("c", 80);
    answerAfter("b", 10);
    answerAfter("b", 25);
    assertThat(Duration.ofNanos(gate.roundTripNanos())).hasMillis(10);

    group.term++;
    answerAfter("c", 80);
    assertThat(Duration.ofNanos(gate.roundTripNanos())).hasMillis(80);
  }

  private void answerAfter(String peer, long millis) {
    gate.onSending(follower(peer), ++callId, now, gate.wantsLease());
    pass(millis);
    gate.onAcknowledged(follower(peer), callId);
  }
}
