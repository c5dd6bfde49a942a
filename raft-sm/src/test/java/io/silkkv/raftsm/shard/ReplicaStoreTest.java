package io.silkkv.raftsm.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.CheckedDigest;
import io.silkkv.raftsm.apply.FakeEngine;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.apply.SessionTable;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaStoreTest {

  private static final UUID CLIENT = new UUID(1, 1);

  private final MemFileSystem files = new MemFileSystem();

  private FakeEngine.Disk disk = new FakeEngine.Disk();
  private FakeEngine engine;
  private EngineListener engineListener;
  private Runnable duringWrite = () -> {};
  private Runnable duringGet = () -> {};
  private ReplicaStore store;

  @BeforeEach
  void open() {
    store =
        Stores.open(
            Stores.setup(
                files,
                (directory, listener) -> {
                  engineListener = listener;
                  engine =
                      new FakeEngine(disk, listener) {
                        @Override
                        public void write(WriteBatch batch, LogPosition position) {
                          duringWrite.run();
                          super.write(batch, position);
                        }

                        @Override
                        public VersionedValue get(Slice key) {
                          duringGet.run();
                          return super.get(key);
                        }
                      };
                  return engine;
                }));
  }

  @Test
  void theMemtableIsClosedWhenTheEngineWantsIt() {
    apply(0, 1);
    assertThat(engine.rotations).isZero();

    engine.wantsRotation = true;
    apply(1, 2);

    assertThat(engine.rotations).isEqualTo(1);
    assertThat(store.flushed()).isEqualTo(new LogPosition(3, 1, 2));
  }

  @Test
  void corruptionThatEndsAFlushIsRepairedAndEndsNoNode() {
    apply(0, 1);

    engineListener.failed(new CorruptionException("ingested.sst", 0, "bad footer"));

    assertThat(store.health().damage()).contains("ingested.sst");
  }

  @Test
  void aPausedStoreTakesItsStepsAfterItResumes() {
    store.steps().pauseAt(0);
    apply(0, 1);
    assertThat(store.steps().apply(entry(2), new ShardStep(0, 3, 1))).isNull();

    store.steps().resume();

    assertThat(store.steps().apply(entry(2), new ShardStep(0, 3, 1)))
        .containsExactly(new Applied(2));
  }

  @Test
  void aStoreNeverGoesBackBehindStepsThatNoLogHolds() {
    apply(0, 1);
    apply(1, 2);

    assertThatThrownBy(() -> store.rebuilds().goBackTo(Path.of("/rebuilt"), 0, index -> false))
        .hasMessageContaining("does not go on from index 0");

    assertThat(store.reaches(1)).isTrue();
  }

  @Test
  void anEngineWhoseFilesWouldNotOpenAgainStaysOpen() throws Exception {
    MemFileSystem real = new MemFileSystem();
    try (var resources = EngineResources.create(real, 16L << 20, 1L << 20, System::nanoTime, 1);
        ReplicaStore damaged = Stores.open(Stores.setup(real, Stores.lsm(resources)))) {
      assertThat(damaged.steps().apply(entry(1), Stores.step(3, 0))).isNotNull();
      LogPosition flushed = damaged.flushes().flush().join();
      Path directory = Path.of("/data/shards/7/engine");
      Path table =
          real.list(directory).stream()
              .map(directory::resolve)
              .filter(CheckedDigest::isTable)
              .findAny()
              .orElseThrow();
      real.corrupt(table, real.size(table) - 30, 1);

      damaged.rebuilds().reopen(index -> true);

      assertThat(damaged.rebuilds().hasSetAside()).isFalse();
      assertThat(damaged.applied()).isEqualTo(flushed);
    }
  }

  @Test
  void aStepIsTakenOnceAndOnlyAfterTheOneBefore() {
    apply(0, 1);

    assertThat(store.steps().apply(entry(2), new ShardStep(-1, 3, 0))).isNull();
    assertThat(store.steps().apply(entry(3), new ShardStep(5, 3, 9))).isNull();
    assertThat(store.steps().apply(entry(2), new ShardStep(0, 3, 5)))
        .containsExactly(new Applied(2));
    assertThat(store.steps().apply(entry(3), new ShardStep(5, 3, 9)))
        .containsExactly(new Applied(3));
  }

  @Test
  void aWishFromAnotherThreadIsFulfilledAtOnceWhenNothingIsApplied() throws Exception {
    apply(0, 1);
    CompletableFuture.runAsync(engineListener::flushWanted).get();
    assertThat(store.flushed().index()).isEqualTo(0L);
  }

  @Test
  void aWishDuringApplyDoesNotWaitAndIsFulfilledAfterTheEntry() {
    apply(0, 1);
    duringWrite =
        () -> {
          // Would hang if it waited for the thread that applies.
          CompletableFuture.runAsync(engineListener::flushWanted).join();
          assertThat(engine.rotations).isZero();
        };

    apply(1, 2);

    assertThat(store.flushed().index()).isEqualTo(1L);
  }

  @Test
  void theSessionTableComesBackWithTheFlushedPosition() throws Exception {
    SessionStamp stamp = new SessionStamp(new UUID(1, 2), 5, 1);
    Command command =
        new Command(stamp, List.of(), new WriteBatch().put(Slice.utf8("k"), Slice.utf8("v")));
    ShardEntry entry = new ShardEntry(10, 0, List.of(command));
    assertThat(store.steps().apply(entry, Stores.step(3, 0))).containsExactly(new Applied(1));
    assertThat(store.flushes().flush()).isCompletedWithValue(new LogPosition(3, 0, 1));
    apply(1, 2);
    store.close();

    open();
    assertThat(store.flushed()).isEqualTo(new LogPosition(3, 0, 1));

    assertThat(store.sessionCount()).isEqualTo(1);
    assertThat(store.applied()).isEqualTo(new LogPosition(3, 0, 1));
    assertThat(store.steps().apply(entry, Stores.step(3, 1))).containsExactly(new Applied(1));
    assertThat(engine.applied().sequence()).isEqualTo(1);
  }

  @Test
  void readersKeepTheirEngineWhileACheckpointReplacesIt() throws Exception {
    apply(0, 1);
    var reader = store.engine();
    FakeEngine.Disk received = new FakeEngine.Disk();
    FakeEngine source = new FakeEngine(received, engineListener);
    source.write(
        new WriteBatch().put(Slice.utf8("new"), Slice.utf8("v")), new LogPosition(4, 50, 1));
    CompletableFuture<LogPosition> _ =
        source.rotate(new SessionTable(SessionOptions.DEFAULT).encode());

    disk = received;

    assertThat(receive()).isEqualTo(new LogPosition(4, 50, 1));

    assertThat(reader.get(Slice.utf8("new"))).isNotNull();
    assertThat(reader.get(Slice.utf8("key1"))).isNull();
    assertThat(store.applied().index()).isEqualTo(50);
    apply(51, 2);
  }

  @Test
  void readersNeverSeeAnEngineThatIsBehindWhatTheyHaveSeen() throws Exception {
    apply(0, 1);
    assertThat(store.flushes().flush()).isCompleted();
    apply(1, 2);
    apply(2, 3);
    var reader = store.engine();
    assertThat(reader.get(Slice.utf8("key3"))).isNotNull();

    store.health().damaged(new CorruptionException("000001.sst", 0, "played"));
    assertThat(receive()).as("what is durable").isEqualTo(new LogPosition(3, 0, 1));

    assertThatThrownBy(() -> reader.get(Slice.utf8("key3")))
        .isInstanceOf(EngineClosedException.class);
    apply(1, 2);
    assertThatThrownBy(reader::view).isInstanceOf(EngineClosedException.class);
    apply(2, 3);
    assertThat(reader.get(Slice.utf8("key3"))).isNotNull();
  }

  @Test
  void anEngineWhoseSessionTableCannotBeReadIsClosed() {
    assertThat(engine.rotate(new byte[] {99})).isCompleted();
    store.close();

    assertThatThrownBy(this::open).hasMessageContaining("format version 99");

    assertThatThrownBy(() -> engine.get(Slice.utf8("k"))).isInstanceOf(EngineClosedException.class);
  }

  @Test
  void aClosedStoreSaysSo() {
    store.close();
    store.close();
    assertThatThrownBy(() -> store.engine().get(Slice.utf8("k")))
        .isInstanceOf(EngineClosedException.class);
    assertThat(store.steps().apply(entry(1), Stores.step(3, 0))).isNull();
    assertThat(store.flushes().flush()).isCompletedExceptionally();
    engineListener.flushWanted();
  }

  @Test
  void onlyTheLogWrites() {
    assertThatThrownBy(() -> store.engine().write(new WriteBatch(), LogPosition.NONE))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("propose a command");
    assertThatThrownBy(() -> store.engine().close()).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> store.engine().rotate(new byte[0]))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("flush the replica");
  }

  @Test
  void aRetryAtALeaderWhoseClockIsHoursAheadIsStillRecognized() {
    ShardEntry write = stamped(1_000_000, CLIENT, 1);
    List<CommandResult> first = store.steps().apply(write, Stores.step(3, 0));

    long ahead = 1_000_000 + Duration.ofHours(5).toMillis();
    List<CommandResult> retry = store.steps().apply(stamped(ahead, CLIENT, 1), Stores.step(4, 1));

    assertThat(retry).isEqualTo(first);
    assertThat(engine.applied().sequence()).isEqualTo(1);
  }

  @Test
  void clientsThatNeverAcknowledgeDoNotMakeAnotherClientsRetryApplyTwice() {
    List<CommandResult> first = store.steps().apply(stamped(10, CLIENT, 1), Stores.step(3, 0));
    long index = 1;
    for (int other = 2; other < 200; other++) {
      List<Command> commands = new ArrayList<>();
      for (int sequence = 1; sequence <= 1_024; sequence++) {
        commands.add(command(new UUID(9, other), sequence));
      }
      assertThat(store.steps().apply(new ShardEntry(10, 0, commands), Stores.step(3, index++)))
          .hasSize(1_024);
    }
    long written = engine.applied().sequence();

    assertThat(store.steps().apply(stamped(10, CLIENT, 1), Stores.step(3, index))).isEqualTo(first);
    assertThat(engine.applied().sequence()).isEqualTo(written);
  }

  @Test
  void afterAFailedApplyTheSessionTableIsNotStored() throws Exception {
    ShardEntry entry =
        new ShardEntry(
            10,
            0,
            List.of(
                command(CLIENT, 1),
                new Command(
                    new SessionStamp(CLIENT, 2, 0),
                    List.of(new Condition.Absent(Slice.utf8("b"))),
                    new WriteBatch().put(Slice.utf8("b"), Slice.utf8("v")))));
    duringGet =
        () -> {
          CompletableFuture.runAsync(engineListener::flushWanted).join();
          throw new EngineIoException("reading a block", new IOException("the disk is gone"));
        };
    assertThatThrownBy(() -> store.steps().apply(entry, Stores.step(3, 0)))
        .isInstanceOf(EngineIoException.class);
    engineListener.flushWanted();
    assertThat(store.flushes().flush()).isCompletedExceptionally();
    assertThat(engine.rotations).isZero();
    duringGet = () -> {};
    store.close();
    open();

    assertThat(store.steps().apply(entry, Stores.step(3, 0)))
        .containsExactly(new Applied(1), new Applied(2));

    assertThat(store.engine().get(Slice.utf8("key1"))).isNotNull();
    assertThat(store.flushes().flush()).isCompletedWithValue(new LogPosition(3, 0, 2));
  }

  private static ShardEntry stamped(long leaderMillis, UUID client, long sequence) {
    return new ShardEntry(leaderMillis, 0, List.of(command(client, sequence)));
  }

  private static Command command(UUID client, long sequence) {
    return new Command(
        new SessionStamp(client, sequence, 0),
        List.of(),
        new WriteBatch().put(Slice.utf8("key" + sequence), Slice.utf8("v")));
  }

  private void apply(long index, long version) {
    List<CommandResult> results = store.steps().apply(entry(version), Stores.step(3, index));
    assertThat(results).containsExactly(new Applied(version));
  }

  private static ShardEntry entry(long version) {
    return new ShardEntry(
        10,
        0,
        List.of(Command.of(new WriteBatch().put(Slice.utf8("key" + version), Slice.utf8("v")))));
  }

  /** The engine that is opened next has what is on {@link #disk}. */
  private LogPosition receive() throws Exception {
    store
        .checkpoints()
        .receive(
            50,
            (directory, minIndex) -> {
              files.createDirectories(directory);
              return disk.flushed();
            });
    return store.flushed();
  }
}
