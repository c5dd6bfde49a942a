package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.ShardSetChange.Drop;
import io.silkkv.raftsm.command.ShardSetChange.Found;
import io.silkkv.raftsm.command.ShardSetChange.Merge;
import io.silkkv.raftsm.command.ShardSetChange.Release;
import io.silkkv.raftsm.command.ShardSetChange.SplitShard;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.shard.TestTable;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.apache.ratis.util.FileUtils;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Founded groups on real Ratis. The tests share three nodes; each has numbers of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class SharedGroupsTest {
  private static final List<String> ALL = List.of("n1", "n2", "n3");
  private static final List<String> ALONE = List.of("n3");
  private static final Slice MIDDLE = Slice.utf8("m");
  private static final Slice END = Slice.utf8("zz");

  /** The members of the running test's groups. */
  private final Map<Long, List<String>> groups = new TreeMap<>();

  /** The shards of which a node has swapped in a peer's copy. */
  private final List<Long> fetched = new CopyOnWriteArrayList<>();

  /** Fetches fail once so many have ended. */
  private volatile int fetchLimit = Integer.MAX_VALUE;

  private Path directory;
  private ReplicaCluster cluster;
  private long mapVersion;
  private long sequence;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster =
        new ReplicaCluster(
            directory, TestSettings.keepingNoLog(), EngineOptions.DEFAULTS, List.of());
    cluster.expectShards(10_000);
    cluster.disk(WatchedDisk::new);
    cluster.startAll();
  }

  @AfterEach
  void removeGroups() throws IOException {
    for (String node : ALL) {
      if (!cluster.running().contains(node)) {
        FileUtils.deleteFully(directory.resolve(node));
        cluster.start(node);
      }
      ReplicaServer server = cluster.server(node);
      server.runningGroups().forEach(server::removeGroup);
    }
    groups.clear();
    fetched.clear();
    fetchLimit = Integer.MAX_VALUE;
    for (String node : ALL) {
      // No sweep removes these.
      FileUtils.deleteFully(directory.resolve(node + "/shards/accepted-losses"));
      FileUtils.deleteFully(directory.resolve(node + "/shards/history"));
      await()
          .untilAsserted(() -> {
            cluster.server(node).sweep(shard -> false);
            assertThat(directory.resolve(node + "/shards")).isEmptyDirectory();
          });
    }
    assertThat(cluster.fatals()).isEmpty();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void commandsOfSeveralShardsShareAnEntry() throws Exception {
    long[] shards = LongStream.range(101, 109).toArray();
    found(100, ALONE, shards);
    List<CompletableFuture<CommandResult>> results = new ArrayList<>();

    whileApplyingWaits(
        100,
        new SplitShard(101, new Split(109, MIDDLE, END)),
        () -> {
          for (long shard : shards) {
            results.add(cluster.replica("n3", shard).propose(create("a" + shard)));
          }
        });

    assertThat(results)
        .extracting(CompletableFuture::join)
        .hasOnlyElementsOfType(CommandResult.Applied.class);
    assertThat(leader(100).state().proposedEntries()).isLessThan(shards.length);
    for (long shard : shards) {
      assertThat(cluster.content("n3", shard)).containsOnlyKeys("a" + shard);
    }
  }

  @Test
  void aRetryIsAppliedOnceAcrossSplitMergeAndHandover() throws Exception {
    found(10, ALL, 10);
    found(11, ALL);
    Command early = create("x");
    CommandResult first = cluster.write(10, early);
    write(10, "a");

    change(10, new SplitShard(10, new Split(12, MIDDLE, END)));
    assertThat(cluster.write(12, early)).isEqualTo(first);
    assertThat(cluster.write(10, create("y"))).isEqualTo(new CommandResult.Moved());
    Command left = create("b");
    Command right = create("y");
    var outcomes =
        Map.of(early, first, left, cluster.write(10, left), right, cluster.write(12, right));
    Map<String, String> both = new TreeMap<>(awaitKeys(10, "a", "b"));
    both.putAll(awaitKeys(12, "x", "y"));

    change(10, new Merge(10, 12, 13, Slice.EMPTY, MIDDLE, END));
    awaitHeld(10, 13);
    assertRemembered(13, outcomes);
    handOver(13, 10, 11);
    assertRemembered(13, outcomes);
    assertThat(awaitKeys(13, "a", "b", "x", "y")).isEqualTo(both);

    write(13, "c");
    handOver(13, 11, 10);
    assertRemembered(13, outcomes);
    awaitKeys(13, "a", "b", "c", "x", "y");
  }

  @Test
  void anIngestIsAppliedOnceAndItsStagedFilesGo() throws Exception {
    found(200, ALL, 200);
    write(200, "a", "x");
    awaitKeys(200, "a", "x");
    TestTable table = TestTable.of(1, "v", "b", "c");
    assertThat(ingest(200, table.ingest())).isInstanceOf(CommandResult.ConditionFailed.class);
    for (String node : ALL) {
      table.stage(cluster.server(node).staged());
    }
    CommandResult first = ingest(200, table.ingest());
    awaitKeys(200, "a", "b", "c", "x");
    removeStaged(ALL);

    var clear = new WriteBatch.DeleteRange(Slice.EMPTY, Slice.utf8("c"));
    assertThat(ingest(200, new Ingest(new UUID(7, 2), null, clear, 1_000)))
        .isEqualTo(new CommandResult.Applied(1_002));
    assertThat(ingest(200, table.ingest())).isEqualTo(first);
    awaitKeys(200, "c", "x");
  }

  @Tag("soak")
  @Test
  void aReplicaWithoutTheTableFetchesTheShard() throws Exception {
    found(210, ALL, 210, 211);
    write(211, "a");
    cluster.stop("n3");
    TestTable table = TestTable.of(1, "v", "b", "c");
    for (String node : cluster.running()) {
      table.stage(cluster.server(node).staged());
    }
    assertThat(ingest(211, table.ingest())).isInstanceOf(CommandResult.Applied.class);
    removeStaged(cluster.running());
    restart();
    awaitKeys(211, "a", "b", "c");
    assertThat(fetched).contains(211L);
  }

  private CommandResult ingest(long shard, Ingest ingest) {
    return await()
        .until(
            () ->
                cluster
                    .replica(cluster.awaitLeader(shard), shard)
                    .ingest(ingest)
                    .exceptionally(refused -> null)
                    .join(),
            Objects::nonNull);
  }

  private void removeStaged(List<String> nodes) throws IOException {
    for (String node : nodes) {
      Path staged = directory.resolve(node + "/shards/staged");
      await().untilAsserted(() -> assertThat(staged).isEmptyDirectory());
      Files.delete(staged);
    }
  }

  /** With one voter, a slow machine causes no election either. */
  @Test
  void emptyShardsAreSplitMergedAndHandedOverWithoutAnElection() throws Exception {
    found(20, ALONE, 22, 23, 24);
    found(21, ALONE);

    change(20, new Merge(22, 23, 25, Slice.EMPTY, MIDDLE, END));
    change(20, new SplitShard(24, new Split(26, MIDDLE, END)));
    awaitHeld(20, 25);
    handOver(25, 20, 21);
    write(25, "a");
    write(26, "x");

    assertThat(leader(20).shards()).containsExactly(24L, 26L);
    assertThat(cluster.server("n3").groups())
        .extracting(group -> group.state().term())
        .containsExactly(1L, 1L);
    assertThat(fetched).isEmpty();
  }

  @Test
  void aLeaderAnswersNoReadOnceItHasProposedTheRelease() throws Exception {
    found(30, ALONE, 30, 31);
    ShardReplica leaving = cluster.replica("n3", 31);
    await().until(leaving::hasMajority);

    whileApplyingWaits(
        30,
        new SplitShard(30, new Split(32, MIDDLE, END)),
        () -> {
          assertThat(leaving.group().change(++mapVersion, new Release(31, 1))).isNotDone();
          assertNoRead(leaving);
        });

    await().until(() -> !leaving.group().released().isEmpty());
    assertNoRead(leaving);
    assertNotReady(leaving.propose(create("a")));
    cluster.replica("n3", 30).readBarrier().join();
  }

  @Test
  void aNewMemberHasAdoptedShardsBeforeItVotes() throws Exception {
    List<String> two = List.of("n1", "n2");
    found(40, two, 40);
    found(41, two);
    write(40, "a");
    handOver(40, 40, 41);
    ReplicaState adopter = leader(41).state();
    if (adopter.term() == 1) {
      // A new term closes a segment, which may be purged.
      assertThat(adopter.logStartIndex()).isZero();
    }
    fetchLimit = 0;

    GroupReplica joining = cluster.server("n3").open(cluster.groupSpec(41, List.of()));
    await()
        .until(() -> {
          addThird(41);
          return happened("n3 REPAIR_FAILED 40");
        });
    assertThat(leader(41).members().voters()).doesNotContain("n3");
    assertThat(joining.intact()).isFalse();

    fetchLimit = Integer.MAX_VALUE;
    await()
        .until(() -> {
          addThird(41);
          return leader(41).members().voters().contains("n3");
        });
    assertThat(joining.held()).containsExactly(40L);
    write(40, "b");
    awaitKeys(40, "a", "b");

    // The engine of shard 40 is no trace of group 40.
    cluster.server("n3").open(cluster.groupSpec(40, List.of()));
    assertThat(happened("n3 VOTE_BANNED 40")).isFalse();
    assertThat(cluster.replica("n3", 40).group()).isSameAs(joining);
  }

  @Tag("soak")
  @Test
  void aFollowerBeyondTheLogFetchesEachChangedShardOnce() throws Exception {
    found(50, ALL, 50, 51, 52);
    write(51, "a");
    write(52, "a", "x");
    purgeLog(50, 50);
    cluster.stop("n3");
    change(50, new SplitShard(52, new Split(53, MIDDLE, END)));
    purgeLog(50, 50);

    interruptCatchUp(50);

    await().until(() -> replicas(50).stream().allMatch(GroupReplica::intact));
    assertThat(fetched).containsExactlyInAnyOrder(50L, 52L, 53L);
    write(53, "y");
    awaitKeys(51, "a");
    awaitKeys(52, "a");
    awaitKeys(53, "x", "y");
  }

  @Tag("soak")
  @Test
  void aFollowerThatMissedTheFoundingKeepsItsVoteWhenItsCatchUpIsInterrupted() throws Exception {
    open(55, ALL);
    purgeLog(55, 55);
    cluster.stop("n3");
    change(55, new Found(List.of(55L, 56L)));
    write(56, "a");
    purgeLog(55, 55);

    interruptCatchUp(55);

    awaitKeys(56, "a");
    assertThat(happened("n3 VOTE_BANNED 55")).isFalse();
  }

  @Tag("soak")
  @Test
  void damagedAndLostShardsAreRepairedWhileTheOthersGoOn() throws Exception {
    found(60, ALL, 60, 61, 62);
    write(61, "a");
    write(62, "a");
    purgeLog(60, 60);
    lose("shards/61");
    Files.writeString(directory.resolve("n3/shards/62/engine/CURRENT"), "nonsense");
    fetchLimit = 0;
    restart();

    for (long shard = 60; shard <= 62; shard++) {
      write(shard, "b");
    }
    awaitKeys(60, "b", "filler");
    GroupReplica hurt = cluster.server("n3").group(60);
    await().untilAsserted(() -> assertThat(hurt.held()).containsExactly(60L));
    assertThat(hurt.intact()).isFalse();

    fetchLimit = Integer.MAX_VALUE;
    await().until(hurt::intact);
    awaitKeys(61, "a", "b");
    awaitKeys(62, "a", "b");
    assertThat(fetched).containsExactlyInAnyOrder(61L, 62L);
    assertThat(happened("n3 VOTE_BANNED 60")).isFalse();
  }

  @Tag("soak")
  @Test
  void aLostShardSetComesFromItsSecondCopyOrFromAPeer() throws Exception {
    found(70, ALL, 71, 72);
    write(71, "a");
    purgeLog(70, 72);

    lose("shards/70/roster");
    restart();
    assertThat(cluster.server("n3").group(70).held()).containsExactly(71L, 72L);
    assertThat(happened("n3 VOTE_BANNED 70")).isFalse();

    loseShardSets(70);
    restart();
    assertThat(happened("n3 VOTE_BANNED 70")).isTrue();
    awaitHeld(70, 71);
    write(71, "b");
    awaitKeys(71, "a", "b");
    assertThat(fetched).isEmpty();
  }

  @Tag("soak")
  @Test
  void anOnlyReplicaGivesUpAShardOrItsLogOnlyWhenToldTo() throws Exception {
    found(80, ALONE, 80, 81, 82);
    write(81, "a");
    write(82, "a");
    purgeLog(80, 80);

    lose("shards/81");
    assertRefusesThenAcceptLoss(80);
    restart();
    write(81, "b");
    awaitKeys(81, "b");

    // One shard is flushed beyond the shard set.
    write(82, "b");
    cluster.replica("n3", 82).flush().join();
    lose("raft");
    assertRefusesThenAcceptLoss(80);
    restart();
    write(81, "c");
    write(82, "c");

    cluster.stop("n3");
    restart();
    awaitKeys(82, "a", "b", "c");
    assertThat(cluster.content("n3", 81)).containsKey("c").doesNotContainKey("a");
  }

  @Tag("soak")
  @Test
  void anOnlyReplicaNeedsItsShardSetOnceTheLogIsPurged() throws Exception {
    found(90, ALONE, 91);
    write(91, "a");
    loseShardSets(90);
    restart();
    awaitKeys(91, "a");

    purgeLog(90, 91);
    cluster.server("n3").sweep(shard -> false);
    loseShardSets(90);
    assertRefusesThenAcceptLoss(90);
    restart();
    assertThatThrownBy(leader(90).change(++mapVersion, new Found(List.of(91L)))::join)
        .hasMessageContaining("roster is lost");
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions();
  }

  private void open(long group, List<String> members) {
    groups.put(group, members);
    members.forEach(node -> cluster.server(node).open(cluster.groupSpec(group, members)));
  }

  private void found(long group, List<String> members, long... shards) {
    open(group, members);
    change(group, new Found(LongStream.of(shards).boxed().toList()));
  }

  private List<GroupReplica> replicas(long group) {
    return cluster.running().stream()
        .map(node -> cluster.server(node).group(group))
        .filter(Objects::nonNull)
        .toList();
  }

  private List<String> holders(long shard) {
    return cluster.running().stream().filter(node -> cluster.replica(node, shard) != null).toList();
  }

  private GroupReplica leader(long group) {
    return await()
        .until(
            () -> replicas(group).stream().filter(each -> each.state().ready()).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Repeats it until it is refused as a repeat, and waits for all replicas. */
  private void change(long group, ShardSetChange change) {
    long version = ++mapVersion;
    await().until(() -> !leader(group).change(version, change).get());
    awaitApplied(group);
  }

  private void awaitApplied(long group) {
    GroupReplica leader = leader(group);
    long index = leader.state().appliedIndex();
    leader.tellCommitted();
    await()
        .until(
            () -> replicas(group).stream().allMatch(each -> each.state().appliedIndex() >= index));
  }

  private void awaitHeld(long group, long shard) {
    await().until(() -> replicas(group).stream().allMatch(each -> each.held().contains(shard)));
  }

  private void handOver(long shard, long from, long to) {
    change(from, new Release(shard, mapVersion));
    change(to, leader(from).released().get(0).adoption());
    awaitHeld(to, shard);
    change(from, new Drop(shard));
  }

  /** May be repeated: a new leader knows nothing of the last one's attempt. */
  private void addThird(long group) {
    GroupReplica leader = leader(group);
    if (leader.members().settled()) {
      var _ = leader.changeMembers(Set.of("n1", "n2"), cluster.groupSpec(group, ALL).peers());
    }
  }

  /** Holds the applying thread of an only replica right after a change. */
  private void whileApplyingWaits(long group, ShardSetChange change, Runnable task)
      throws Exception {
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    cluster.observe(event -> {
      if (event.kind() == ReplicaEvent.Kind.ROSTER_CHANGED) {
        waiting.complete(null);
        done.join();
      }
    });
    try {
      var _ = leader(group).change(++mapVersion, change);
      waiting.get();
      task.run();
    } finally {
      done.complete(null);
    }
  }

  /** A command whose condition fails if it is applied twice. */
  private Command create(String name) {
    Slice key = Slice.utf8(name);
    return new Command(
        new SessionStamp(new UUID(1, 2), ++sequence, 0),
        List.of(new Condition.Absent(key)),
        new WriteBatch().put(key, key));
  }

  private void write(long shard, String... keys) throws Exception {
    for (String key : keys) {
      assertThat(cluster.write(shard, create(key))).isInstanceOf(CommandResult.Applied.class);
    }
  }

  private void assertRemembered(long shard, Map<Command, CommandResult> outcomes) throws Exception {
    for (var each : outcomes.entrySet()) {
      assertThat(cluster.write(shard, each.getKey())).isEqualTo(each.getValue());
    }
  }

  /** Returns versions and values, which are equal on all replicas. */
  private Map<String, String> awaitKeys(long shard, String... keys) {
    String leader = cluster.awaitLeader(shard);
    awaitApplied(cluster.replica(leader, shard).group().number());
    await()
        .untilAsserted(() ->
            assertThat(holders(shard))
                .allSatisfy(node ->
                    assertThat(cluster.content(node, shard))
                        .containsOnlyKeys(keys)
                        .isEqualTo(cluster.content(leader, shard))));
    return cluster.content(leader, shard);
  }

  private static void assertNoRead(ShardReplica replica) {
    assertThat(replica.hasMajority()).isFalse();
    assertThat(replica.fresherThan(Duration.ofHours(1))).isFalse();
    CompletableFuture<Void> barrier = replica.readBarrier();
    assertThat(barrier).as("refused without a quorum round").isDone();
    assertNotReady(barrier);
  }

  private static void assertNotReady(CompletableFuture<?> call) {
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOfSatisfying(
            ProposalException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(ProposalException.Reason.NOT_READY));
  }

  /** Writes to a shard until the running replicas have none of the entries so far. */
  private void purgeLog(long group, long shard) throws Exception {
    long index = leader(group).state().appliedIndex();
    for (int i = 0; i < 6; i++) {
      cluster.put(shard, "filler", new byte[200_000]);
    }
    awaitApplied(group);
    for (String node : cluster.running()) {
      cluster.server(node).replicas().forEach(replica -> replica.flush().join());
    }
    await()
        .until(() ->
            replicas(group).stream().allMatch(each -> each.state().logStartIndex() > index + 2));
  }

  /** Starts n3, restarts it after it has fetched one shard, and lets it fetch the rest. */
  private void interruptCatchUp(long group) throws IOException {
    fetchLimit = 1;
    restart();
    await().until(() -> fetched.size() == 1 && aFetchFailed(group));
    cluster.stop("n3");
    fetchLimit = Integer.MAX_VALUE;
    restart();
    awaitApplied(group);
  }

  private boolean aFetchFailed(long group) {
    return leader(group).held().stream().anyMatch(shard -> happened("n3 REPAIR_FAILED " + shard));
  }

  /** Stops n3 and deletes files of it. */
  private void lose(String path) throws IOException {
    cluster.stop("n3");
    FileUtils.deleteFully(directory.resolve("n3").resolve(path));
  }

  private void loseShardSets(long group) throws IOException {
    lose("shards/" + group + "/roster");
    lose("witness/" + cluster.groupSpec(group, ALL).groupId() + "/roster");
  }

  private void restart() throws IOException {
    cluster.start("n3");
    for (var group : groups.entrySet()) {
      GroupSpec spec = cluster.groupSpec(group.getKey(), group.getValue());
      cluster.server("n3").expect(spec);
      cluster.server("n3").open(spec);
    }
  }

  private void assertRefusesThenAcceptLoss(long group) throws IOException {
    Path acceptance = directory.resolve("n3/shards/" + group + "/vote-ban/accept-loss");
    assertThatThrownBy(this::restart).hasStackTraceContaining(acceptance.toString());
    cluster.stop("n3");
    Files.createFile(acceptance);
  }

  private boolean happened(String event) {
    return cluster.events().stream().anyMatch(each -> each.startsWith(event + " "));
  }

  private final class WatchedDisk extends ForwardingFileSystem {
    WatchedDisk(FileSystem real) {
      super(real);
    }

    @Override
    public void createDirectories(Path path) throws IOException {
      if (path.endsWith("incoming") && fetched.size() >= fetchLimit) {
        throw new IOException("no more fetches");
      }
      super.createDirectories(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      super.rename(from, to);
      if (from.endsWith("incoming")) {
        fetched.add(Long.valueOf(from.getParent().getFileName().toString()));
      }
    }
  }
}
