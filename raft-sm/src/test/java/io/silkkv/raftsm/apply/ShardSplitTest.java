package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.testkit.CrashRecorder;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A shard gives half of its keys to a new one, over the real engine. */
class ShardSplitTest {
  private static final long PARENT = 7;
  private static final long CHILD = 8;
  private static final UUID CLIENT = new UUID(1, 2);
  private static final Slice MIDDLE = Slice.utf8("m");
  private static final LogEntry SPLIT =
      new LogEntry.SoloSplit(1_000, 0, new Split(8, MIDDLE, Slice.utf8("zz")));

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final List<LogEntry> log = new ArrayList<>();

  /** A replica's store with an engine of its own. */
  private final class Opened implements AutoCloseable {
    private final EngineResources resources;
    private final GroupState group;
    private final ReplicaStore store;
    private final LogPosition flushed;

    Opened(FileSystem files, long shardId) throws IOException {
      resources =
          EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, seeded.seed());
      group =
          Stores.solo(files, new ShardStores(Stores.setup(files, Stores.lsm(resources))), shardId);
      store = group.stores().get(shardId);
      flushed = store.flushed();
    }

    /** Applies all of the log that the engine does not hold. */
    void replay() throws IOException {
      for (int index = (int) store.applied().index() + 1; index < log.size(); index++) {
        apply(log.get(index));
      }
    }

    List<String> keys() {
      List<String> keys = new ArrayList<>();
      try (ReadView view = store.engine().view();
          Cursor cursor = view.cursor(null, null)) {
        for (cursor.first(); cursor.valid(); cursor.next()) {
          keys.add(cursor.key().toUtf8());
        }
      }
      return keys;
    }

    CommandResult write(Command command) throws IOException {
      return apply(Entries.of(store.shardId(), 1_000, 0, List.of(command))).get(0);
    }

    List<CommandResult> apply(LogEntry entry) throws IOException {
      return group.apply(entry, new Position(3, group.passed() + 1), 100, false);
    }

    @Override
    public void close() {
      store.close();
      resources.close();
    }
  }

  private static Command put(String key, long sequence) {
    return new Command(
        new SessionStamp(CLIENT, sequence, 1),
        List.of(),
        new WriteBatch().put(Slice.utf8(key), Slice.utf8("of " + sequence)));
  }

  /** One entry for each letter from a to z. */
  private void fillLog() {
    IntStream.rangeClosed('a', 'z')
        .forEach(letter ->
            log.add(
                Entries.of(PARENT, 1_000, 0, List.of(put(Character.toString(letter), letter)))));
  }

  private static List<String> letters(char from, char to) {
    return IntStream.rangeClosed(from, to).mapToObj(Character::toString).toList();
  }

  @Test
  void eachKeyIsServedByOneOfTheTwoAndBothKnowWhatWasApplied() throws IOException {
    fillLog();
    try (Opened parent = new Opened(disk, PARENT)) {
      parent.replay();
      assertThat(parent.store.end()).isNull();
      int index = log.size();
      assertThat(parent.apply(SPLIT)).containsExactly(new CommandResult.Applied(27));

      assertThat(parent.store.end()).isEqualTo(MIDDLE);
      assertThat(parent.keys()).isEqualTo(letters('a', 'l'));
      // A retry of what was applied before learns its outcome at either.
      assertThat(parent.write(put("x", 'x'))).isEqualTo(new CommandResult.Applied(24));
      assertThat(parent.write(put("x", 500))).isEqualTo(new CommandResult.Moved());
      assertThat(parent.write(put("c", 501))).isEqualTo(new CommandResult.Applied(28));
      assertMoved(parent, List.of(new Condition.Absent(MIDDLE)), new WriteBatch());
      assertMoved(
          parent, List.of(), new WriteBatch().deleteRange(Slice.utf8("b"), Slice.utf8("ma")));
      assertThat(parent.apply(SPLIT))
          .as("a split that comes twice")
          .containsExactly(new CommandResult.Applied(28));

      try (Opened child = new Opened(disk, CHILD)) {
        assertThat(child.flushed).isEqualTo(new LogPosition(3, index - 1, 26));
        assertThat(child.keys()).isEqualTo(letters('a', 'z'));
        assertThat(child.store.end()).isNull();
        assertThat(child.write(put("x", 'x'))).isEqualTo(new CommandResult.Applied(24));
        assertThat(child.write(put("x", 500))).isEqualTo(new CommandResult.Applied(27));
      }
    }
  }

  private static void assertMoved(Opened shard, List<Condition> conditions, WriteBatch batch)
      throws IOException {
    assertThat(shard.write(new Command(null, conditions, batch)))
        .isEqualTo(new CommandResult.Moved());
  }

  @Test
  void aNewShardThatIsSplitAgainEndsWhereTheOldOneDid() throws IOException {
    fillLog();
    log.add(SPLIT);
    log.add(new LogEntry.SoloSplit(1_000, 0, new Split(9, Slice.utf8("f"), MIDDLE)));
    try (Opened parent = new Opened(disk, PARENT);
        Opened second = replayed(parent, 9)) {
      assertThat(parent.keys()).isEqualTo(letters('a', 'e'));
      assertThat(second.keys()).isEqualTo(letters('a', 'l'));
      assertThat(second.store.end()).isEqualTo(MIDDLE);
      assertThat(second.write(put("n", 600))).isEqualTo(new CommandResult.Moved());
    }
  }

  private Opened replayed(Opened parent, long other) throws IOException {
    parent.replay();
    return new Opened(disk, other);
  }

  @Test
  void bothShardsAreIntactWhereverACrashComes() throws Exception {
    fillLog();
    CrashRecorder recorder = new CrashRecorder(disk, seeded, 1);
    try (Opened parent = new Opened(recorder.files(), PARENT)) {
      parent.replay();
      var _ = recorder.take();
      log.add(SPLIT);
      parent.replay();
      parent.store.flushes().flush().join();
    }
    List<MemFileSystem> crashes = recorder.take();
    assertThat(crashes).hasSizeGreaterThan(20);
    for (MemFileSystem crash : crashes) {
      try (Opened parent = new Opened(crash, PARENT)) {
        parent.replay();
        assertThat(parent.store.end()).isEqualTo(MIDDLE);
        assertThat(parent.keys()).isEqualTo(letters('a', 'l'));
        try (Opened child = new Opened(crash, CHILD)) {
          assertThat(child.flushed).isEqualTo(new LogPosition(3, 25, 26));
          assertThat(child.keys()).isEqualTo(letters('a', 'z'));
          assertThat(child.write(put("x", 'x'))).isEqualTo(new CommandResult.Applied(24));
        }
      }
    }
  }
}
