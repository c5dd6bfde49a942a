package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.setting.TierCompression;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random operations on engines of very different shapes, each beside a sorted map. Background work
 * is one of the operations, so every interleaving of it can come up. Most have the default
 * compaction.
 */
class EngineModelTest {
  private static final List<JobPool> POOLS = List.of(JobPool.values());
  private static final int STEPS = Rounds.of(1500);
  private static final int MAX_STEPS = 50_000;

  @RegisterExtension final Seeded seeded = new Seeded();

  private record PinnedState(ReadView view, NavigableMap<Slice, VersionedValue> state) {}

  private final MemFileSystem files = new MemFileSystem();
  private final EngineModel model = new EngineModel();
  private final List<PinnedState> views = new ArrayList<>();
  private final List<CursorWalk> cursors = new ArrayList<>();
  private final RunWatch watch = new RunWatch();
  private RandomGenerator random;
  private EngineFixture fixture;
  private int keys;

  /** Null while the writes are those of the model, which keep no tree of many runs. */
  private TieredLoad load;

  private int checkpoints;

  static Stream<EngineOptions> tieredShapes() {
    EngineOptions usual = TieredLoad.OPTIONS;
    EngineOptions raw =
        usual.toBuilder()
            .set(EngineOption.COMPRESSION, TierCompression.all(Compression.NONE))
            .build();
    return Stream.of(
        usual,
        usual.toBuilder()
            .set(EngineOption.TARGET_FILE_BYTES, 64 << 10)
            .set(EngineOption.DICTIONARY_BYTES, 256)
            .build(),
        usual.toBuilder()
            .set(EngineOption.BLOCK_BYTES, 64)
            .set(EngineOption.DICTIONARY_BYTES, 256)
            .set(EngineOption.BLOB_MIN_BYTES, 0)
            .build(),
        raw.toBuilder()
            .set(EngineOption.MEMTABLE_BYTES, 1 << 10)
            .set(EngineOption.BLOCK_BYTES, 64)
            .set(EngineOption.BLOOM_BITS_PER_KEY, 0)
            .build(),
        // More than the base level, so deletes go to a middle level, which later runs take along.
        raw.toBuilder()
            .set(EngineOption.LEVEL_BASE_BYTES, 16 << 10)
            .set(EngineOption.BLOOM_BITS_PER_KEY_LAST, 0)
            .set(EngineOption.PREFIXES, PrefixRule.length(4))
            .build(),
        // More than four times the base level, so level 0 does not go straight to the last one.
        raw.toBuilder()
            .set(EngineOption.TARGET_FILE_BYTES, 2 << 10)
            .set(EngineOption.LEVEL_BASE_BYTES, 7 << 10)
            .build(),
        EngineOptions.DEFAULTS);
  }

  static Stream<EngineOptions> leveledShapes() {
    EngineOptions tiny = EngineFixture.TINY;
    return Stream.of(
        EngineFixture.BLOBS,
        tiny.toBuilder()
            .set(EngineOption.TARGET_FILE_BYTES, 1 << 10)
            .set(EngineOption.LEVEL_BASE_BYTES, 1 << 10)
            .build(),
        tiny.toBuilder()
            .set(EngineOption.L0_COMPACTION_TRIGGER, 1)
            .set(EngineOption.L0_STOP_WRITES, 2)
            .set(EngineOption.MANIFEST_ROLL_BYTES, 1 << 10)
            .build(),
        tiny.toBuilder()
            .set(EngineOption.L0_COMPACTION_TRIGGER, 9)
            .set(EngineOption.L0_STOP_WRITES, 12)
            .set(EngineOption.LEVEL_MULTIPLIER, 2)
            .build(),
        tiny.toBuilder()
            .set(EngineOption.LEVEL_BASE_BYTES, 1 << 10)
            .set(EngineOption.LEVEL_MULTIPLIER, 100)
            .set(EngineOption.L0_STOP_WRITES, 36)
            .set(EngineOption.L0_OVERLAP_PERCENT, 100)
            .set(EngineOption.MAX_APPENDED_RUNS, 4)
            .build());
  }

  /** Many runs gather, are merged and are read. Then any writes go to that tree. */
  @ParameterizedTest
  @MethodSource("tieredShapes")
  void treeOfManyRunsShowsWhatTheModelShows(EngineOptions options) {
    open(options);
    keys = 400;
    load = new TieredLoad(keys, EngineModel::key);
    fixture.apply(model.append(load.fill(random)));
    stepUntil(watch::sawMerge);
    assertThat(watch.sawMerge()).as("many runs merge").isTrue();
    verifyAll();
    load = null;
    stepUntil(watch::sawWholeCycle);
    assertThat(watch.sawWholeCycle()).as("the runs are compacted").isTrue();
    finish();
  }

  @ParameterizedTest
  @MethodSource("leveledShapes")
  void leveledTreeShowsWhatTheModelShows(EngineOptions options) {
    open(options);
    keys = 20 + random.nextInt(400);
    for (int step = 0; step < STEPS; step++) {
      step();
    }
    finish();
  }

  /** Half of the steps, and as many more as it takes. */
  private void stepUntil(BooleanSupplier reached) {
    for (int i = 0; i < STEPS / 2 || (i < MAX_STEPS && !reached.getAsBoolean()); i++) {
      step();
    }
  }

  private void open(EngineOptions options) {
    random = seeded.random();
    fixture = new EngineFixture(files, options, BackgroundJobs.manual(), seeded.seed());
  }

  private void finish() {
    closeReaders();
    fixture.rotate(attachment());
    fixture.jobs.runAll();
    verifyAll();
    fixture.reopen();
    verifyAll();
    fixture.close();
    assertThat(fixture.slabs.usedBytes()).isZero();
  }

  private void step() {
    int choice = random.nextInt(100);
    if (load != null && choice < 40) {
      addRun(choice);
    } else {
      operate(choice);
    }
    watch.look(fixture.engine);
    assertThat(fixture.told.failures).isEmpty();
  }

  /** Flushes and jobs of level 0 keep up with these writes, so that runs stay small. */
  private void addRun(int choice) {
    if (choice < 2) {
      fixture.apply(model.appendIngest(new WriteBatch(), load.table(random), 0));
    } else if (choice < 12) {
      fixture.apply(model.append(load.change(random)));
    } else if (choice < 17) {
      fixture.rotate(attachment());
    } else {
      fixture.jobs.runOne(choice < 28 ? JobPool.FLUSH : JobPool.L0);
    }
  }

  private void operate(int choice) {
    if (choice < 2) {
      fixture.apply(model.appendIngest(random, keys));
    } else if (choice < 40) {
      fixture.apply(model.append(EngineModel.randomBatch(random, keys)));
    } else if (choice < 62) {
      fixture.jobs.runOne(POOLS.get(random.nextInt(POOLS.size())));
    } else if (choice < 67) {
      fixture.rotate(attachment());
      fixture.resources.ticker().tick();
    } else if (choice < 75) {
      verifyKey();
    } else if (choice < 79) {
      views.add(new PinnedState(fixture.engine.view(), model.state()));
    } else if (choice < 82 && !views.isEmpty()) {
      PinnedState pinned = views.remove(random.nextInt(views.size()));
      EngineModel.assertShows(pinned.view, pinned.state);
      pinned.view.close();
    } else if (choice < 86 && !views.isEmpty()) {
      PinnedState pinned = views.get(random.nextInt(views.size()));
      cursors.add(new CursorWalk(pinned.view, pinned.state, random, keys));
    } else if (choice < 89 && !cursors.isEmpty()) {
      cursors.remove(random.nextInt(cursors.size())).close();
    } else if (choice < 97) {
      cursors.forEach(cursor -> cursor.move(random));
    } else if (choice == 98) {
      verifyCheckpoint();
    } else if (choice == 99) {
      restart();
    }
  }

  /** Says where the log stood, so that a mix-up of attachments shows. */
  private String attachment() {
    long index = model.last().index();
    return index < 0 ? "" : "state at " + index;
  }

  private void verifyKey() {
    Slice key = EngineModel.randomKey(random, keys);
    NavigableMap<Slice, VersionedValue> state = model.state();
    VersionedValue expected = state.get(key);
    Probe probe = fixture.engine.probe(key);
    assertThat(fixture.engine.get(key)).isEqualTo(expected);
    if (!(probe instanceof Probe.Unknown)) {
      assertThat(probe)
          .isEqualTo(expected == null ? new Probe.Absent() : new Probe.Found(expected));
    }
    List<Slice> some = new ArrayList<>();
    List<VersionedValue> values = new ArrayList<>();
    for (int i = random.nextInt(20); i > 0; i--) {
      Slice each = EngineModel.randomKey(random, keys);
      some.add(each);
      values.add(state.get(each));
    }
    assertThat(fixture.engine.getAll(some)).isEqualTo(values);
    some.stream()
        .filter(end -> key.compareTo(end) < 0)
        .forEach(end -> verifyNewer(state, key, end));
  }

  private void verifyNewer(NavigableMap<Slice, VersionedValue> state, Slice start, Slice end) {
    long after = Math.max(0, model.last().sequence() - random.nextInt(1 << random.nextInt(12)));
    assertThat(fixture.engine.firstNewer(start, end, after, 0))
        .isEqualTo(
            state.subMap(start, end).keySet().stream()
                .filter(key -> state.get(key).version() > after)
                .findFirst()
                .orElse(null));
  }

  private void verifyAll() {
    assertThat(fixture.engine.applied()).isEqualTo(model.last());
    try (ReadView view = fixture.engine.view()) {
      EngineModel.assertShows(view, model.state());
    }
  }

  private void verifyFlushed(StorageEngine engine) {
    long index = engine.flushed().index();
    assertThat(engine.flushed()).isEqualTo(model.position(index));
    assertThat(engine.applied()).isEqualTo(engine.flushed());
    assertThat(Slice.wrap(engine.attachment()).toUtf8())
        .isEqualTo(index < 0 ? "" : "state at " + index);
    try (ReadView view = engine.view()) {
      EngineModel.assertShows(view, model.stateAt(index));
    }
  }

  private void verifyCheckpoint() {
    Path target = Path.of("/data/checkpoint-" + checkpoints++);
    assertThat(fixture.engine.checkpoint(target)).isEqualTo(fixture.engine.flushed());
    StorageEngine copy =
        LsmEngine.open(target, fixture.options, fixture.resources, new EngineFixture.Told());
    verifyFlushed(copy);
    copy.close();
  }

  private void restart() {
    closeReaders();
    fixture.reopen();
    verifyFlushed(fixture.engine);
    for (EngineModel.Entry entry : model.after(fixture.engine.flushed().index())) {
      fixture.apply(entry);
    }
    verifyAll();
  }

  private void closeReaders() {
    cursors.forEach(CursorWalk::close);
    cursors.clear();
    views.forEach(pinned -> EngineModel.assertShows(pinned.view, pinned.state));
    views.forEach(pinned -> pinned.view.close());
    views.clear();
  }
}
