package io.silkkv.raftsm.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node a leads, and sends an entry in each tick. */
class StallWatchTest {
  private final Map<String, Long> synced = new HashMap<>();
  private final List<String> abdications = new ArrayList<>();
  private final Group group = new Group();
  private final ReadGate gate =
      new ReadGate(group, () -> 1, Duration.ofSeconds(5), () -> 0, () -> Instant.EPOCH);
  private StallWatch watch = new StallWatch(2, group, group, gate, Duration.ofSeconds(1));
  private List<String> voters = List.of("a", "b", "c");
  private List<String> previous = List.of();
  private long sent;
  private String down = "";

  private final class Group implements Leadership, StallWatch.Log {
    @Override
    public String self() {
      return "a";
    }

    @Override
    public boolean leader() {
      return true;
    }

    @Override
    public boolean leaderReady() {
      return true;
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
    public void abdicate(long term, String successor, Duration stalled) {
      assertThat(gate.leaseHeld()).isFalse();
      abdications.add(successor + " after " + stalled.toMillis());
    }
  }

  /** Each letter names a node that syncs in these ticks. */
  private void run(int ticks, String syncing) {
    for (int tick = 0; tick < ticks; tick++) {
      sent++;
      syncing.chars().forEach(node -> synced.put(Character.toString(node), sent));
      watch.tick();
    }
  }

  @Test
  void aStalledLeaderEndsItsLeaseAbdicatesOnceAndStaysOutUntilItSyncs() {
    FollowerAcks acks = new FollowerAcks("b", 5);
    gate.register(acks, () -> {}, () -> {});
    acks.sending(1, 0);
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
  void aStallOfAllDisksThatMeetsTheLeaderFirstMovesNoLeader() {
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
    watch = new StallWatch(3, group, group, gate, Duration.ofSeconds(10));
    run(100, "bc");
    assertThat(abdications).containsExactly("c after 7000");
  }
}
