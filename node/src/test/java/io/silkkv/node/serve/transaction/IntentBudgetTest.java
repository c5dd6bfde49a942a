package io.silkkv.node.serve.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.FakeShard;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.sim.TestCaller;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Parts;
import io.silkkv.raftsm.transaction.PreparedWrite;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The keys a, b, c and z each have a shard and a group. Every prepare has 1 MiB, and none is
 * finished.
 */
class IntentBudgetTest {
  private static final Slice VALUE = Slice.wrap(new byte[1 << 20]);
  private static final ShardMap MAP =
      ShardMap.initial(
          new UUID(1, 0),
          List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")),
          Stream.of("b", "c", "z").map(ByteString::copyFromUtf8).toList());

  private final IntentMemory node = new IntentMemory(20 << 20);
  private final FakeReplicas replicas = new FakeReplicas();
  private final IntentBudget budget = new IntentBudget(() -> MAP, replicas);
  private final Map<String, FakeShard> shards = new HashMap<>();
  private long attempts;

  @Test
  void transactionsThatWaitForAGroupLeaveAShardRoomForOthers() {
    assertThat(fill("a", "b", "z")).isEqualTo(4);
    assertThatThrownBy(prepare("a", "b", "z")::join).hasMessageContaining("shard 2 holds 4098 KiB");

    assertThat(fill("a", "b")).isEqualTo(2);
  }

  @Test
  void allShardsOfANodeShareOneLimit() {
    assertThat(fill("a", "b", "c", "z") + fill("b", "a", "c", "z") + fill("c", "a", "b", "z"))
        .isEqualTo(10);
    assertThatThrownBy(prepare("c", "a", "b", "z")::join)
        .hasMessageContaining("the node that leads shard 4");

    assertThat(prepare("c", "a")).isCompleted();
  }

  @Test
  void preparesCountWhileTheyAreInFlightAndStepsThatFinishAlwaysPass() {
    CompletableFuture<CommandResult> log = new CompletableFuture<>();
    shard("a").proposals = command -> log;
    assertThat(fill("a", "z")).isEqualTo(4);
    Command abort =
        Command.of(new WriteBatch())
            .as(new Abort(new TransactionAttempt(1, 1, 1), Slice.utf8("a"), null));
    assertThat(budget.propose(shard("a").on("n1"), abort, caller())).isNotDone();

    log.completeExceptionally(new IllegalStateException("deposed"));

    assertThat(node.usedBytes()).isZero();
  }

  /** Returns how many prepares were admitted. */
  private int fill(String... keys) {
    int admitted = 0;
    while (admitted < 30 && !prepare(keys).isCompletedExceptionally()) {
      admitted++;
    }
    return admitted;
  }

  /** Of the first key's part. */
  private CompletableFuture<CommandResult> prepare(String... keys) {
    List<PartSpan> spans =
        Stream.of(keys).map(Slice::utf8).map(key -> new PartSpan(key, key)).toList();
    Command command =
        Command.of(new WriteBatch().put(Slice.utf8(keys[0]), VALUE))
            .as(
                new Prepare(
                    new TransactionAttempt(1, ++attempts, 1),
                    spans,
                    0,
                    0,
                    List.of(),
                    Prepare.Mode.CAPPED));
    budget.survey();
    return budget.propose(shard(keys[0]).on("n1"), command, caller());
  }

  private static Caller caller() {
    return new TestCaller("client", 0, Duration.ofSeconds(1));
  }

  private FakeShard shard(String key) {
    return shards.computeIfAbsent(
        key,
        absent -> {
          FakeShard shard = new FakeShard(MAP.find(ByteString.copyFromUtf8(key)).shardId());
          shard.leader = "n1";
          shard.intentMemory = node.newShard();
          shard.proposals = command -> CompletableFuture.completedFuture(vote(shard, command));
          replicas.add(shard.on("n1"));
          return shard;
        });
  }

  private static CommandResult vote(FakeShard shard, Command command) {
    Prepare step = (Prepare) command.step();
    List<PreparedWrite> writes =
        command.mutations().mutations().stream().map(PreparedWrite::of).toList();
    Intent intent =
        new Intent(
            step.attempt(),
            Parts.of(step),
            false,
            null,
            List.of(),
            List.of(),
            writes,
            Map.of(),
            0,
            null);
    shard.intents.put(intent);
    shard.intentMemory.add(intent.heapBytes());
    return new CommandResult.Prepared(Map.of());
  }
}
