package io.silkkv.raftsm.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.apply.CommandModel;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.RandomCommands;
import io.silkkv.raftsm.command.ShardEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The store over the real engine, on a disk that forgets what was not synced. */
class ReplicaStoreCrashTest {

  @RegisterExtension final Seeded seeded = new Seeded();

  private MemFileSystem files = new MemFileSystem();
  private EngineResources resources;
  private ReplicaStore store;

  @Test
  void afterEveryCrashTheLogBringsBackTheSameStateAndTheSameAnswers() throws Exception {
    Random random = new Random(seeded.seed());
    CommandModel model = new CommandModel();
    List<ShardEntry> log = new ArrayList<>();
    List<List<CommandResult>> answers = new ArrayList<>();
    open();
    for (int step = 0; step < 400; step++) {
      long now = step;
      List<Command> commands =
          Stream.generate(() -> RandomCommands.timed(random, now))
              .limit(random.nextInt(6))
              .toList();
      ShardEntry entry = Entries.decode(Entries.encode(1_000 + step, 0, commands));
      log.add(entry);
      answers.add(model.apply(entry));
      assertThat(store.steps().apply(entry, Stores.step(1, step))).isEqualTo(answers.get(step));
      if (random.nextInt(10) == 0) {
        CompletableFuture<LogPosition> flush = store.flushes().flush();
        if (random.nextBoolean()) {
          assertThat(flush.get().index()).isEqualTo(step);
        }
      }
      if (random.nextInt(25) == 0) {
        MemFileSystem survivor =
            random.nextBoolean() ? files.crashCloneLosingAll() : files.crashClone(seeded.random());
        close();
        files = survivor;
        LogPosition flushed = open();
        for (int index = (int) flushed.index() + 1; index < log.size(); index++) {
          assertThat(store.steps().apply(log.get(index), Stores.step(1, index)))
              .isEqualTo(answers.get(index));
        }
        assertThat(content()).isEqualTo(model.data());
      }
    }
    assertThat(content()).isEqualTo(model.data());
    close();
  }

  private LogPosition open() {
    resources = EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, seeded.seed());
    store = Stores.open(Stores.setup(files, Stores.lsm(resources)));
    return store.flushed();
  }

  private void close() {
    store.close();
    resources.close();
  }

  private Map<Slice, VersionedValue> content() {
    Map<Slice, VersionedValue> content = new TreeMap<>();
    try (ReadView view = store.engine().view();
        Cursor cursor = view.cursor(null, null)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        content.put(
            cursor.key().copy(),
            new VersionedValue(cursor.value().copy(), cursor.version(), cursor.expiresAt()));
      }
    }
    return content;
  }
}
