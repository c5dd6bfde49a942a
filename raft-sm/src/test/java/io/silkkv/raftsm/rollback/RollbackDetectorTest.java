package io.silkkv.raftsm.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.group.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RollbackDetectorTest {
  private static final Path DATA = Path.of("/data");
  private static final long META = 1;
  private static final long GROUP = 2;
  private static final long TERM_AFTER_LOSS = 1_800_000_000_000_000L;
  private static final int TICKS_PER_SECOND = 10;

  private static final class Replica implements MarkedReplica {
    final Map<String, Long> commits = new HashMap<>();
    Set<String> voters = Set.of("n1", "n2", "n3");
    long term;
    Position applied;
    Position logEnd;
    boolean shardAhead;
    String ban;

    Replica() {
      reach(3, 10);
    }

    /** All voters have committed an entry. */
    void reach(long entryTerm, long index) {
      term = entryTerm;
      applied = new Position(entryTerm, index);
      logEnd = applied;
      voters.forEach(peer -> commits.merge(peer, index, Math::max));
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public Set<String> voters() {
      return voters;
    }

    @Override
    public Map<String, Long> commitIndexes() {
      return Map.copyOf(commits);
    }

    @Override
    public Position applied() {
      return applied;
    }

    @Override
    public boolean hasShardAhead() {
      return shardAhead;
    }

    @Override
    public Position logEnd() {
      return logEnd;
    }

    @Override
    public long committedIndex() {
      return applied.index();
    }

    @Override
    public boolean isBanned() {
      return ban != null;
    }

    @Override
    public void ban(String why) {
      ban = why;
    }
  }

  /** Its replicas begin at entry 10 of term 3. */
  private static final class Node {
    final String name;
    final Map<Long, Replica> replicas = new TreeMap<>();
    MemFileSystem disk = new MemFileSystem();
    FaultInjectingFileSystem files;
    RollbackDetector detector;

    Node(String name) throws IOException {
      this(name, GROUP);
    }

    Node(String name, long groups) throws IOException {
      this.name = name;
      LongStream.rangeClosed(1, groups).forEach(group -> replicas.put(group, new Replica()));
      disk.createDirectories(DATA);
      powerCut();
    }

    void powerCut() {
      disk = disk.crashCloneLosingAll();
      files = new FaultInjectingFileSystem(disk);
      detector =
          new RollbackDetector(name, MarkStore.open(files, DATA), (_, _) -> {}, Runnable::run);
      replicas.forEach(detector::add);
      detector.start();
      detector.tick();
    }

    Replica of(long group) {
      return replicas.get(group);
    }

    void run(int seconds) {
      for (int tick = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
        detector.tick();
      }
    }

    void tell(Node other, long group) {
      assertThat(other.detector.hear(name, group, detector.marksFor(other.name, group))).isTrue();
    }

    List<Long> banned() {
      return replicas.keySet().stream().filter(group -> !detector.mayElect(group)).toList();
    }
  }

  private final Node n2 = new Node("n2");
  private final Node n3 = new Node("n3");

  RollbackDetectorTest() throws IOException {}

  @Test
  void aSurvivorRemembersThroughAPowerCutAndBansEveryGroupAtTheFirstCallOfAQuietOne() {
    n3.of(GROUP).reach(3, 50);
    n3.run(2);
    n3.powerCut();

    n3.tell(n2, META);

    assertThat(n2.banned()).containsExactly(META, GROUP);
    assertThat(n2.of(META).ban).contains("back in time", "entry 50 of term 3 in group 2", "n3");
  }

  @Test
  void amongManyGroupsAMessageStaysSmallAndNamesTheOneThatMovedLast() throws IOException {
    Node survivor = new Node("n3", 1_000);
    Node old = new Node("n2", 1_000);
    survivor.replicas.values().forEach(replica -> replica.reach(3, 20));
    old.replicas.values().forEach(replica -> replica.reach(3, 20));
    survivor.run(2);
    survivor.of(500).reach(3, 21);
    survivor.run(2);
    survivor.powerCut();

    assertThat(Mark.encode(survivor.detector.marksFor("n2", META))).hasSizeLessThan(128);
    survivor.tell(old, META);
    assertThat(old.banned()).hasSize(1_000);
  }

  @Test
  void aThousandBusyGroupsCostOneFsyncASecondAndIdleOnesNone() throws IOException {
    Node node = new Node("n3", 1_000);
    for (int second = 1; second <= 10; second++) {
      long index = 10L + second;
      node.replicas.values().forEach(replica -> replica.reach(3, index));
      node.run(1);
    }
    node.run(10);

    assertThat(node.files.count(Operation.SYNC) + node.files.count(Operation.SYNC_DIRECTORY))
        .isBetween(8L, 12L);
  }

  @Test
  void aCandidatePassesOnWhatAnotherVoterKnows() throws IOException {
    Node candidate = new Node("n1");
    n3.of(GROUP).reach(3, 50);
    candidate.tell(n2, GROUP);
    assertThat(n2.banned()).isEmpty();

    n3.tell(candidate, GROUP);
    candidate.tell(n2, GROUP);

    assertThat(n2.banned()).contains(GROUP);
  }

  @Test
  void aNodeThatIsOnlyBehindOrHasRestartedKeepsItsVote() {
    n3.of(GROUP).reach(3, 20);
    n3.run(2);
    n3.of(GROUP).applied = new Position(3, 900);
    n3.of(GROUP).commits.put("n1", 900L);
    n2.of(GROUP).logEnd = new Position(3, 20);

    n3.tell(n2, GROUP);

    assertThat(n2.banned()).isEmpty();
  }

  @Test
  void aNodeClaimsNoEntryThatItsLogLacks() {
    n2.of(GROUP).applied = new Position(3, 50);

    assertThat(n2.detector.marksFor("n3", GROUP))
        .containsExactly(new Mark(GROUP, "n2", new Position(3, 10)));
    assertThat(n2.detector.heldIndex(GROUP)).isEqualTo(10);
  }

  @Test
  void aLeaderNeedsNoEntryOfALaterTerm() {
    n2.of(GROUP).applied = new Position(4, 50);

    assertThat(n2.detector.requiredOf(3, GROUP)).isNull();
  }

  @Test
  void aDamagedLogThatIsKnownBansNoOtherGroup() {
    n3.of(GROUP).reach(3, 50);
    n2.of(GROUP).ban = "its log is damaged";

    n3.tell(n2, GROUP);

    assertThat(n2.banned()).containsExactly(GROUP);
  }

  @Test
  void aMemberThatIsAddedAgainIsNotHeldToItsFormerLog() {
    n3.of(GROUP).reach(3, 50);
    n3.run(2);
    n2.of(GROUP).voters = Set.of("n1", "n3");
    n3.tell(n2, GROUP);
    assertThat(n2.banned()).as("as a learner, by a peer that missed the removal").isEmpty();

    n3.of(GROUP).voters = Set.of("n1", "n3");
    n3.run(2);
    n3.of(GROUP).voters = Set.of("n1", "n2", "n3");
    n2.of(GROUP).voters = n3.of(GROUP).voters;
    n3.tell(n2, GROUP);
    assertThat(n2.banned()).as("as a voter, though its old commit index is still heard").isEmpty();
  }

  @Test
  void anAcceptedLossStaysAccepted() {
    n3.of(GROUP).reach(3, 50);
    n3.run(2);
    n2.of(GROUP).term = TERM_AFTER_LOSS;
    n3.tell(n2, GROUP);
    assertThat(n2.banned()).as("before the election").isEmpty();

    n2.of(GROUP).reach(TERM_AFTER_LOSS, 11);
    n3.of(GROUP).reach(TERM_AFTER_LOSS, 11);
    n3.run(4);
    n3.tell(n2, GROUP);
    assertThat(n2.banned()).as("while its old commit index is still heard").isEmpty();
  }

  @Test
  void aMarkOfALostHistoryEndsWithAnEntryOfALaterLeader() {
    n3.of(GROUP).reach(3, 50);
    n2.of(GROUP).reach(4, 12);

    n3.tell(n2, GROUP);

    assertThat(n2.banned()).isEmpty();
  }

  @Test
  void aGroupThatCouldNeverEndItsBanGetsNone() throws IOException {
    Node old = new Node("n2", 5);
    old.of(3).voters = Set.of("n2");
    old.of(4).voters = Set.of("n2", "n3");
    old.of(5).term = TERM_AFTER_LOSS;
    n3.of(GROUP).reach(3, 50);

    n3.tell(old, GROUP);

    assertThat(old.banned()).containsExactly(META, GROUP);
  }

  @Test
  void aGroupThatTheSnapshotLacksIsBannedUntilTheNodeHasCaughtUp() {
    n3.of(GROUP).reach(3, 50);
    n3.tell(n2, GROUP);
    Replica forgotten = new Replica();
    n2.detector.add(3, forgotten);
    assertThat(forgotten.isBanned()).isTrue();

    List.of(n2.of(META), n2.of(GROUP), forgotten).forEach(replica -> replica.ban = null);
    Replica later = new Replica();
    n2.detector.add(4, later);
    assertThat(later.isBanned()).isFalse();
  }

  @Test
  void aKilledNodeStillRequiresWhatItHadAppliedUnlessThatIsGivenUp() {
    Position applied = new Position(3, 50);
    Position flushed = new Position(3, 10);
    n2.of(GROUP).reach(3, 50);
    n2.run(2);
    n2.of(GROUP).applied = flushed;
    n2.powerCut();

    assertThat(n2.detector.requiredOf(2, GROUP)).as("of a deposed leader").isNull();
    assertThat(n2.detector.requiredOf(4, GROUP)).isEqualTo(applied);
    assertThat(n2.detector.requiredOf(TERM_AFTER_LOSS, GROUP)).isEqualTo(flushed);
    n2.of(GROUP).shardAhead = true;
    assertThat(n2.detector.requiredOf(TERM_AFTER_LOSS, GROUP)).isEqualTo(applied);

    n2.of(GROUP).logEnd = flushed;
    n2.powerCut();
    assertThat(n2.detector.requiredOf(4, GROUP)).as("once it has lost it").isEqualTo(flushed);
  }

  @Test
  void aDamagedFileOrAFailedWriteOnlyProvesLess() throws IOException {
    n3.of(GROUP).reach(3, 50);
    n3.files.failAt(Operation.SYNC, 1);
    n3.run(4);
    n3.powerCut();
    assertThat(n3.detector.marksFor("n2", GROUP))
        .contains(new Mark(GROUP, "n2", new Position(3, 50)));

    n3.disk.corrupt(DATA.resolve("PEER_MARKS"), 6, 0x40);
    n3.powerCut();
    n3.tell(n2, GROUP);
    assertThat(n2.banned()).isEmpty();
  }

  @Test
  void marksKeepTheirFormat() {
    List<Mark> marks =
        List.of(new Mark(2, "n1", new Position(3, 300)), new Mark(1, "n2", new Position(1, 0)));
    byte[] bytes = HexFormat.of().parseHex("010202026e3103ac0201026e3201005139f937");

    assertThat(Mark.encode(marks)).isEqualTo(bytes);
    assertThat(Mark.decode(bytes)).isEqualTo(marks);
    bytes[7] ^= 1;
    assertThatThrownBy(() -> Mark.decode(bytes)).isInstanceOf(EntryFormatException.class);
  }
}
