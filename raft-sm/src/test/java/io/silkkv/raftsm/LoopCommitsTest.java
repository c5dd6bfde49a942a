package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.options.RaftSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real replicas, whose leader commits and applies on an event loop. */
@Tag("system")
class LoopCommitsTest {
  private static final long SHARD = 2;
  private static final Slice KEY = Slice.utf8("key");
  private static final Command BLIND = Command.of(new WriteBatch().put(KEY, Slice.utf8("value")));

  private final Map<String, CompletableFuture<Void>> heldSyncs = new ConcurrentHashMap<>();
  private ReplicaCluster cluster;
  private String leader;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    // No stall of the test's is long enough for an abdication.
    RaftSettings patient =
        TestSettings.withElectionTimeouts(
            RaftSettings.defaults(), Duration.ofSeconds(2), Duration.ofSeconds(3));
    cluster = new ReplicaCluster(directory, patient, EngineOptions.DEFAULTS, List.of(SHARD));
    cluster.afterLogSync(
        name -> heldSyncs.getOrDefault(name, CompletableFuture.completedFuture(null)).join());
    cluster.startAll().put(SHARD, "first", new byte[1]);
    cluster.awaitAllApplied(SHARD);
    leader = cluster.awaitLeader(SHARD);
  }

  @AfterEach
  void stop() {
    heldSyncs.values().forEach(sync -> sync.complete(null));
    cluster.close();
  }

  private CompletableFuture<CommandResult> propose(Command command) {
    return cluster.replica(leader, SHARD).propose(command);
  }

  private void holdSyncs(List<String> names) {
    names.forEach(name -> heldSyncs.put(name, new CompletableFuture<>()));
  }

  /** The name of the thread that answers a command. It cannot be answered before it is watched. */
  private String answeredBy(Command command) {
    holdSyncs(List.of(leader));
    CompletableFuture<String> thread =
        propose(command).thenApply(_ -> Thread.currentThread().getName());
    heldSyncs.remove(leader).complete(null);
    // Not join(), whose thread may run the callback itself.
    await().pollInterval(Duration.ofMillis(1)).until(thread::isDone);
    return thread.join();
  }

  @Test
  void aBlindWriteIsAnsweredByALoopAndOneThatReadsByRatisThread() {
    // Ratis' thread also looks for work by itself, and so may be quicker.
    await().until(() -> answeredBy(BLIND).contains("-raft-net"));

    Command conditional = BLIND.when(List.of(new Condition.Present(KEY)));
    assertThat(answeredBy(conditional)).contains("StateMachineUpdater");
    assertThat(answeredBy(Command.of(new WriteBatch().deleteRange(KEY, Slice.utf8("l")))))
        .contains("StateMachineUpdater");
  }

  @Test
  void writesOfBothKindsAreAppliedOnceAndInTheirOrder() throws Exception {
    Command conditional = BLIND.when(List.of(new Condition.Present(KEY)));
    Random random = new Random(1);
    List<CompletableFuture<CommandResult>> results = new ArrayList<>(List.of(propose(BLIND)));
    // More entries than Ratis lets be in flight, most of which only the loop would answer.
    for (int i = 0; i < 1_500; i++) {
      results.add(propose(random.nextInt(20) == 0 ? conditional : BLIND));
      if (random.nextInt(8) > 0) {
        var _ = results.getLast().get();
      }
    }

    for (int i = 0; i < results.size(); i++) {
      assertThat(results.get(i).get()).isEqualTo(new CommandResult.Applied(i + 2));
    }
    cluster.awaitAllApplied(SHARD);
    assertThat(cluster.fatals()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nothingIsCommittedBeforeTheLeaderAndAFollowerHaveSynced(boolean leaderIsLate)
      throws Exception {
    List<String> late = leaderIsLate ? List.of(leader) : cluster.others(leader);
    long committed = cluster.replica(leader, SHARD).state().committedIndex();
    Map<String, Long> syncs = Map.copyOf(cluster.logSyncs);
    holdSyncs(late);

    CompletableFuture<CommandResult> write = propose(BLIND);
    await()
        .until(() ->
            syncs.keySet().stream().allMatch(name -> cluster.logSyncs.get(name) > syncs.get(name)));
    // The others' replies have come, or will change nothing.
    var _ = cluster.server(leader).group(SHARD).readBarrier().get();

    assertThat(cluster.replica(leader, SHARD).state().committedIndex()).isEqualTo(committed);
    assertThat(write).isNotDone();
    heldSyncs.remove(late.getFirst()).complete(null);
    await().until(write::isDone);
  }
}
