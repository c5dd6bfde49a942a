package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test's thread plays the event loop. */
class BlindWritesTest {
  private static final long SHARD = 2;
  private static final Slice KEY = Slice.utf8("key");
  private static final Command PUT = Command.of(new WriteBatch().put(KEY, KEY));

  private final MemFileSystem files = new MemFileSystem();
  private final EngineResources resources =
      EngineResources.create(files, 16 << 20, 8 << 20, () -> 0, 1);
  private final ShardStores stores = new ShardStores(Stores.setup(files, Stores.lsm(resources)));
  private final ArrayDeque<Runnable> flushes = new ArrayDeque<>();
  private GroupState group;
  private BlindWrites blind;

  @BeforeEach
  void start() throws IOException {
    group = Stores.solo(files, stores, SHARD);
    blind = new BlindWrites(group.stores(), flushes::add);
  }

  @AfterEach
  void stop() {
    group.close();
    stores.close();
    resources.close();
  }

  private static LogEntry entry(long shard, Command... commands) {
    return new LogEntry.Commands(
        0, 0, Stream.of(commands).map(each -> new RoutedCommand(shard, each)).toList());
  }

  private void apply(LogEntry entry) {
    try {
      var _ = group.apply(entry, new Position(1, group.shardSet().index() + 1), 1, false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean runs(LogEntry entry) {
    return blind.runIfFree(entry, group.shardSet(), () -> apply(entry));
  }

  @Test
  void onlyWritesThatReadNothingRunAndOnlyOnAnOpenStore() {
    assertThat(runs(entry(SHARD, PUT))).as("the first step").isFalse();
    apply(entry(SHARD, PUT));

    assertThat(runs(entry(SHARD, PUT, Command.of(new WriteBatch().delete(KEY))))).isTrue();
    assertThat(group.stores().get(SHARD).applied().sequence()).isEqualTo(3);
    assertThat(runs(entry(SHARD, PUT, PUT.when(List.of(new Condition.Absent(KEY)))))).isFalse();
    assertThat(runs(entry(SHARD, Command.of(new WriteBatch().deleteRange(KEY, Slice.utf8("l"))))))
        .isFalse();
    assertThat(runs(entry(SHARD + 1, PUT))).as("a shard that has left").isFalse();
    assertThat(runs(new LogEntry.Blank())).isFalse();
    assertThat(group.stores().get(SHARD).applied().sequence()).isEqualTo(3);
  }

  @Test
  void noLockIsAwaited() {
    apply(entry(SHARD, PUT));
    LogEntry entry = entry(SHARD, PUT);
    List<Boolean> ran = new ArrayList<>();

    Runnable fromOtherThreads =
        () -> {
          ran.add(CompletableFuture.supplyAsync(() -> runs(entry)).join());
          ran.add(
              CompletableFuture.supplyAsync(() -> group.runUnlessBlocking(entry, () -> {})).join());
        };

    assertThat(group.runUnlessBlocking(entry, fromOtherThreads)).isTrue();
    assertThat(ran).containsExactly(false, false);
    assertThat(CompletableFuture.supplyAsync(() -> runs(entry)).join()).isTrue();
  }

  @Test
  void aFlushThatFallsDueBeginsOnAnotherThread() {
    apply(entry(SHARD, PUT));
    ReplicaStore store = group.stores().get(SHARD);
    LogEntry entry = entry(SHARD, PUT);
    Runnable askingForAFlush =
        () -> {
          store.flushes().flushSoon();
          apply(entry);
        };

    assertThat(blind.runIfFree(entry, group.shardSet(), askingForAFlush)).isTrue();
    assertThat(runs(entry)).as("Ratis' thread would begin it").isFalse();

    flushes.remove().run();
    Awaitility.await().until(() -> store.flushed().equals(store.applied()));
    assertThat(runs(entry)).isTrue();
  }
}
