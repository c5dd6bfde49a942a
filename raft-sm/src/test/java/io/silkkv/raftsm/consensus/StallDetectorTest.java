package io.silkkv.raftsm.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Node a leads, and sends an entry in each tick. */
class StallDetectorTest {
  private final Map<String, Long> synced = new HashMap<>();
  private final List<String> abdications = new ArrayList<>();
  private final Group group = new Group();
  private final ReadGate gate =
      new ReadGate(
          new UUID(0, 2),
          group,
          new LeaderCheck(
              (peer, questions) -> new CompletableFuture<>(),
              new Host(new World(0, line -> {}), "a", 1).timer("timer")),
          () -> 1,
          Duration.ofSeconds(5),
          () -> 0,
          () -> Instant.EPOCH);
  private Duration diskLimit = Duration.ofMinutes(1);
  private StallDetector watch =
      new StallDetector(2, group, group, gate, Duration.ofSeconds(1), () -> diskLimit);
  private List<String> voters = List.of("a", "b", "c");
  private List<String> previous = List.of();
  private long sent;
  private long committed;
  private String down = "";
  private boolean leads = true;
  private String servesSooner = "";
  private boolean hearsLeader;

  /** What each follower needs for a takeover check. The others fail. */
  private final Map<String, Duration> checkTimes = new HashMap<>();

  private final List<String> takeoverChecks = new ArrayList<>();

  private final class Group implements Leadership, StallDetector.Log {
    @Override
    public String self() {
      return "a";
    }

    @Override
    public boolean leader() {
      return leads;
    }

    @Override
    public boolean leaderReady() {
      return servesSooner.isEmpty();
    }

    @Override
    public long term() {
      return 5;
    }

    @Override
    public Collection<String> peers() {
      return voters;
    }

    @Override
    public Collection<String> previousPeers() {
      return previous;
    }

    @Override
    public long syncedIndex() {
      return synced.getOrDefault("a", 0L);
    }

    @Override
    public long sentIndex() {
      return sent;
    }

    @Override
    public long matchIndex(String peerId) {
      return peerId.equals("a") ? -1 : synced.getOrDefault(peerId, -1L);
    }

    @Override
    public boolean answers(String peerId) {
      return !peerId.equals(down);
    }

    @Override
    public long committedIndex() {
      return committed;
    }

    @Override
    public boolean wouldServeSooner(String follower) {
      return follower.equals(servesSooner);
    }

    @Override
    public boolean hearsLeader() {
      return hearsLeader;
    }

    @Override
    public CompletableFuture<Optional<Duration>> takeoverCheck(String follower, Duration limit) {
      takeoverChecks.add(follower);
      return CompletableFuture.completedFuture(Optional.ofNullable(checkTimes.get(follower)));
    }

    @Override
    public void abdicate(long term, String successor, StallDetector.Cause cause, Duration stalled) {
      assertThat(gate.leaseHeld()).isFalse();
      abdications.add(successor + " after " + stalled.toMillis());
    }
  }

  /** Each letter names a node that syncs in these ticks. */
  private void run(int ticks, String syncing) {
    for (int tick = 0; tick < ticks; tick++) {
      sent++;
      syncing.chars().forEach(node -> synced.put(Character.toString(node), sent));
      while (committed < group.syncedIndex()
          && group.isMajority(voter -> synced.getOrDefault(voter, 0L) > committed)) {
        committed++;
      }
      watch.tick(Duration.ofMillis(100));
    }
  }

  @Test
  void aCalmNodeGivesItsDiskOnlyTheLimitOfItsPulse() {
    diskLimit = Duration.ofMillis(200);
    run(10, "abc");

    run(10, "bc");

    assertThat(abdications).containsExactly("b after 200");
  }

  @Test
  void aStalledLeaderEndsItsLeaseAbdicatesOnceAndStaysOutUntilItSyncs() {
    FollowerAcks acks = new FollowerAcks("b", 5);
    gate.register(acks, () -> {}, () -> {});
    gate.leaseWhile(() -> true);
    gate.onSending(acks, 1, 0, true);
    gate.onAcknowledged(acks, 1);
    run(7, "bc");
    assertThat(gate.leaseHeld()).isTrue();

    run(300, "bc");
    assertThat(abdications).containsExactly("b after 700");
    assertThat(watch.hasAbdicated()).isTrue();

    run(1, "abc");
    assertThat(watch.hasAbdicated()).isFalse();
    run(8, "bc");
    assertThat(abdications).hasSize(2);
  }

  @Test
  void theFollowerWithTheLongestLogSucceeds() {
    run(7, "bc");
    run(1, "c");
    assertThat(abdications).containsExactly("c after 700");
  }

  @Test
  void aLeaderStaysIfTheOthersCouldElectNobody() {
    run(100, "b");
    voters = List.of("a");
    run(100, "");
    voters = List.of("a", "b");
    run(100, "b");
    previous = voters;
    voters = List.of("a", "b", "c");
    run(100, "bc");
    assertThat(abdications).isEmpty();
  }

  @Test
  void equallySlowDisksMoveNoLeaderThoughItIsAlwaysTheLast() {
    for (int sync = 0; sync < 100; sync++) {
      run(10, "");
      run(1, "bc");
      run(15, "");
      run(1, "a");
    }
    assertThat(abdications).isEmpty();
  }

  @Test
  void disksThatPauseInTurnRaiseTheLimitForAWhile() {
    run(6, "ab");
    run(6, "ac");
    run(12, "bc");
    run(600, "abc");
    assertThat(abdications).isEmpty();

    run(12, "bc");
    assertThat(abdications).containsExactly("b after 700");
  }

  @Test
  void aStallOfAllDisksThatHitsTheLeaderFirstMovesNoLeader() {
    run(1, "bc");
    run(100, "");
    assertThat(abdications).isEmpty();
  }

  @Test
  void aRollingRestartRaisesNoLimit() {
    down = "b";
    run(100, "ac");
    down = "c";
    run(100, "ab");
    down = "";
    run(20, "bc");
    assertThat(abdications).containsExactly("b after 700");
  }

  @Test
  void oneFollowerThatWasStalledRaisesNoLimit() {
    run(100, "ab");
    run(20, "bc");
    assertThat(abdications).containsExactly("b after 700");
  }

  @Test
  void anAbdicationForAShortPauseIsNotRepeated() {
    for (int pause = 0; pause < 100; pause++) {
      run(10, "bc");
      run(50, "abc");
    }
    assertThat(abdications).hasSize(1);
  }

  @Test
  void aLongerElectionTimeoutGivesTheDiskMoreTime() {
    watch = new StallDetector(3, group, group, gate, Duration.ofSeconds(10), () -> diskLimit);
    run(100, "bc");
    assertThat(abdications).containsExactly("c after 7000");
  }

  private void followersPassChecksIn(int millis) {
    voters.forEach(voter -> checkTimes.put(voter, Duration.ofMillis(millis)));
  }

  @Test
  void aLeaderWhoseEntriesReachNobodyYieldsOnceToAFollowerThatPassesATakeoverCheck() {
    followersPassChecksIn(10);
    run(5, "abc");

    run(300, "a");

    assertThat(abdications).containsExactly("b after 900");
    assertThat(watch.isDiskStalled()).as("it must take its successor's entries").isFalse();
  }

  @Test
  void followersAreTriedInTurn() {
    checkTimes.put("c", Duration.ZERO);
    run(30, "a");
    assertThat(takeoverChecks).containsExactly("b", "c");
    assertThat(abdications).singleElement().asString().startsWith("c");
  }

  @Test
  void ifNobodyDoesBetterTheLeaderStaysAsksRarelyAndReportsTheStall() {
    run(29, "a");
    assertThat(watch.stalled()).isZero();

    run(572, "a");
    assertThat(abdications).isEmpty();
    assertThat(takeoverChecks).hasSizeBetween(10, 25);
    assertThat(watch.stalled()).isEqualTo(Duration.ofMinutes(1));

    run(1, "ab");
    assertThat(watch.stalled()).isZero();
  }

  @Test
  void anIdleLeaderIsNotStalled() {
    run(1, "abc");
    for (int tick = 0; tick < 100; tick++) {
      watch.tick(Duration.ofMillis(100));
    }
    assertThat(takeoverChecks).isEmpty();
    assertThat(watch.stalled()).isZero();
  }

  @Test
  void aFollowerMustBeThreeTimesAsQuick() {
    followersPassChecksIn(4_000);
    run(1, "abc");
    run(110, "a");
    run(1, "abc");
    assertThat(abdications).isEmpty();

    run(130, "a");
    assertThat(abdications).hasSize(1);
  }

  @Test
  void aFollowerThatCatchesUpIsProgress() {
    followersPassChecksIn(10);
    run(100, "ab");
    for (long index = 1; index < 100; index++) {
      synced.put("c", index);
      run(1, "a");
    }
    assertThat(takeoverChecks).isEmpty();
  }

  @Test
  void oneFollowerOfFourThatGetsEverythingIsNoProgress() {
    voters = List.of("a", "b", "c", "d", "e");
    followersPassChecksIn(10);
    run(30, "ae");
    assertThat(abdications).singleElement().asString().startsWith("e");
  }

  @Test
  void noTakeoverCheckBeginsIfTheOthersCouldElectNobody() {
    followersPassChecksIn(10);
    down = "c";
    run(100, "a");
    down = "";
    voters = List.of("a", "b");
    run(100, "a");
    assertThat(takeoverChecks).isEmpty();
  }

  @Test
  void aLeaderThatWaitsOnlyForItsOwnSyncAsksForNoTakeoverCheck() {
    followersPassChecksIn(10);
    run(100, "b");
    assertThat(takeoverChecks).isEmpty();
  }

  @Test
  void linksThatPauseNowAndThenRaiseTheLimit() {
    followersPassChecksIn(10);
    for (int ticks : List.of(5, 10, 20, 5, 20)) {
      run(1, "abc");
      run(ticks, "a");
    }
    assertThat(abdications).isEmpty();
  }

  @Test
  void afterwardsItCampaignsOnlyIfTheOthersElectNobody() {
    followersPassChecksIn(10);
    run(10, "a");
    assertThat(watch.maySucceed()).isFalse();
    assertThat(watch.hasJustFailedToReplicate()).isTrue();
    leads = false;
    hearsLeader = true;
    run(1_000, "a");
    assertThat(watch.maySucceed()).isTrue();
    assertThat(watch.hasJustFailedToReplicate()).isFalse();

    hearsLeader = false;
    run(29, "");
    assertThat(watch.hasAbdicated()).isTrue();
    run(1, "");
    assertThat(watch.hasAbdicated()).isFalse();
  }

  @Test
  void afterwardsItCampaignsIfALeaderInvitesIt() {
    followersPassChecksIn(10);
    run(10, "a");
    assertThat(watch.hasAbdicated()).isTrue();
    watch.invited();
    assertThat(watch.hasAbdicated()).isFalse();
  }

  @Test
  void aNewLeaderThatIsFarBehindAbdicatesOnceABetterFollowerHasItsLog() {
    servesSooner = "c";
    run(3, "ab");
    assertThat(abdications).isEmpty();

    run(9, "abc");
    assertThat(abdications).containsExactly("c after 400");
  }
}
