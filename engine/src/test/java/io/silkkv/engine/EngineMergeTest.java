package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.PinnedTables;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.UnflushedChanges;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Merged engines against sorted maps. Each part also holds keys and tombstones of the other. */
class EngineMergeTest {
  private static final int KEYS = 200;
  private static final int MAX_FLUSHES = 1000;
  private static final TieredLoad LOAD = new TieredLoad(KEYS, EngineModel::key);
  private static final Slice MIDDLE = Slice.utf8("m");
  private static final Slice END = Slice.wrap(new byte[] {-1, -1, -1, -1, -1});
  private static final Path TARGET = Path.of("/data/merged");
  private static final byte[] ATTACHMENT = {1, 2, 3};

  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);
  private EngineFixture node = nodeOn(files);
  private int directories;

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void keysAndVersionsSurviveSplitsMergesAndCompactions() {
    RandomGenerator random = seeded.random();
    Shard left = newShard();
    for (int round = 0; round < Rounds.of(72); round++) {
      Shard right =
          random.nextInt(3) == 0 ? newShard() : new Shard(left.checkpoint(), left.expected);
      Slice key = EngineModel.randomKey(random, KEYS);
      Slice at = key.isEmpty() ? MIDDLE : key;
      if (random.nextBoolean()) {
        left.write(new WriteBatch().deleteRange(at, END));
        right.write(new WriteBatch().deleteRange(Slice.EMPTY, at));
      }
      left.churn(random.nextInt(40));
      right.churn(random.nextInt(40));
      Merge merge = plan(left, at, right);
      Path target = newDirectory();
      merge.write(node, target);
      merge.verify(node, target);
      left = new Shard(target, merge.expected);
      left.churn(random.nextInt(20));
      if (random.nextBoolean()) {
        node.jobs.runAll();
      }
      assertHolds(left.engine, left.expected);
    }
    left.engine.close();
    assertThat(node.told.failures).isEmpty();
  }

  @Test
  void manyRunsOfBothPartsKeepTheirOrder() {
    node.close();
    node = new EngineFixture(files, TieredLoad.OPTIONS, BackgroundJobs.manual(), 1);
    Shard left = newShard();
    left.write(LOAD.fill(seeded.random()));
    left.flushUntil(RunWatch::hasManyRuns);
    Shard right = new Shard(left.checkpoint(), left.expected);
    right.flushUntil(watch -> watch.sawMerge() && watch.hasManyRuns());

    Merge merge = plan(left, MIDDLE, right);
    merge.write(node, TARGET);
    merge.verify(node, TARGET);
    Shard merged = new Shard(TARGET, merge.expected);
    merged.flushUntil(RunWatch::sawMerge);

    assertHolds(merged.engine, merged.expected);
    merged.engine.close();
    assertThat(node.told.failures).isEmpty();
  }

  /** The merged engine gets time to compact before it absorbs, and one part may change nothing. */
  @Test
  void anEngineThatWasMergedEarlyAbsorbsWhatItsPartsHaveWrittenSince() {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < Rounds.of(120); round++) {
      List<Shard> parts = List.of(newShard(), newShard());
      Slice key = EngineModel.randomKey(random, KEYS);
      List<Slice> bounds = List.of(Slice.EMPTY, key.isEmpty() ? MIDDLE : key, END);
      List<EngineMerge.Part> durable = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        parts.get(i).churn(random.nextInt(60));
        durable.add(
            new EngineMerge.Part(parts.get(i).checkpoint(), bounds.get(i), bounds.get(i + 1)));
      }
      Path target = newDirectory();
      new Merge(durable, new LogPosition(0, -1, newest(parts)), new TreeMap<>())
          .write(node, target);
      Shard merged = new Shard(target, new TreeMap<>());
      node.jobs.runAll();

      List<UnflushedChanges> changes = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        Shard part = parts.get(i);
        for (int writes = random.nextInt(-3, 4); writes > 0; writes--) {
          part.write(EngineModel.randomBatch(random, KEYS));
        }
        changes.add(
            part.engine.changesSince(part.engine.flushed(), bounds.get(i), bounds.get(i + 1)));
        merged.expected.putAll(part.expected.subMap(bounds.get(i), bounds.get(i + 1)));
      }
      merged.engine.absorb(changes, new LogPosition(1, 500, newest(parts)));
      parts.forEach(part -> part.engine.close());

      assertHolds(merged.engine, merged.expected);
      merged.flush();
      assertHolds(merged.engine, merged.expected);
      merged.churn(10);
      node.jobs.runAll();
      assertHolds(merged.engine, merged.expected);
      merged.engine.close();
    }
    assertThat(node.told.failures).isEmpty();
  }

  @Test
  void runsOfThePartWithLargerSequencesNeverHideWhatTheOtherHasWrittenSince() {
    node.close();
    node = new EngineFixture(files, TieredLoad.OPTIONS, BackgroundJobs.manual(), 1);
    Shard left = newShard();
    left.write(LOAD.fill(seeded.random()));
    left.flushUntil(RunWatch::hasManyRuns);
    Shard right = new Shard(left.checkpoint(), left.expected);
    right.flushUntil(watch -> watch.sawMerge() && watch.hasManyRuns());
    Slice at = List.copyOf(left.expected.keySet()).get(left.expected.size() / 2);
    long sequence = right.engine.applied().sequence();
    var parts =
        List.of(
            new EngineMerge.Part(left.checkpoint(), Slice.EMPTY, at),
            new EngineMerge.Part(right.checkpoint(), at, END));
    new Merge(parts, new LogPosition(0, -1, sequence), new TreeMap<>()).write(node, TARGET);
    Shard merged = new Shard(TARGET, right.expected.tailMap(at, true));
    node.jobs.runAll();

    left.write(new WriteBatch().deleteRange(Slice.EMPTY, at));
    merged.engine.absorb(
        List.of(left.engine.changesSince(left.engine.flushed(), Slice.EMPTY, at)),
        new LogPosition(1, 5, sequence));
    merged.flush();

    for (Slice key : right.expected.keySet()) {
      assertThat(merged.engine.get(key)).isEqualTo(merged.expected.get(key));
    }
    List.of(left, right, merged).forEach(shard -> shard.engine.close());
  }

  private static long newest(List<Shard> shards) {
    return shards.stream().mapToLong(each -> each.engine.applied().sequence()).max().orElseThrow();
  }

  @Test
  void enginesThatWereNeverWrittenGiveAnEmptyOne() {
    Merge merge = plan(newShard(), MIDDLE, newShard());
    merge.write(node, TARGET);
    merge.verify(node, TARGET);
  }

  @Test
  void onlyTablesThatCrossABoundAreRewritten() throws IOException {
    Merge merge = threeTablesEach();
    long links = files.count(Operation.LINK);
    merge.write(node, TARGET);
    assertThat(files.count(Operation.LINK) - links).isEqualTo(2);
    assertThat(files.list(TARGET)).filteredOn(name -> name.endsWith(".sst")).hasSize(4);
    merge.verify(node, TARGET);
  }

  @Test
  void aCrashLeavesAllOrNoCurrentFile() throws IOException {
    Merge merge = threeTablesEach();
    boolean done = false;
    for (int step = 1; !done; step++) {
      MemFileSystem copy = disk.crashCloneLosingAll();
      FaultInjectingFileSystem faulty = new FaultInjectingFileSystem(copy);
      faulty.crashAtMutation(step);
      try (EngineFixture crashing = nodeOn(faulty)) {
        merge.write(crashing, TARGET);
        done = true;
      } catch (EngineIoException e) {
        assertThat(faulty.crashed()).isTrue();
      }
      for (MemFileSystem left :
          List.of(copy.crashCloneLosingAll(), copy.crashClone(seeded.random()))) {
        try (EngineFixture restarted = nodeOn(left)) {
          if (done || left.exists(TARGET.resolve("CURRENT"))) {
            merge.verify(restarted, TARGET);
          }
          Path again = newDirectory();
          merge.write(restarted, again);
          merge.verify(restarted, again);
        }
      }
    }
  }

  @Test
  void badInputAndFailuresLeaveNothingAndHarmNothing() throws IOException {
    Merge merge = threeTablesEach();
    Merge behind = new Merge(merge.parts, new LogPosition(1, 1, 1), merge.expected);
    assertThatThrownBy(() -> behind.write(node, TARGET)).hasMessageContaining("smaller sequence");
    Merge reversed =
        new Merge(List.of(merge.parts.get(1), merge.parts.get(0)), merge.position, merge.expected);
    assertThatThrownBy(() -> reversed.write(node, TARGET)).hasMessageContaining("must end before");
    files.failWhen(call -> call.operation() == Operation.RENAME);
    assertThatThrownBy(() -> merge.write(node, TARGET)).isInstanceOf(EngineIoException.class);
    assertThat(files.exists(TARGET)).isFalse();
    files.heal();
    merge.write(node, TARGET);
    assertThatThrownBy(() -> merge.write(node, TARGET)).isInstanceOf(EngineIoException.class);
    merge.verify(node, TARGET);
  }

  @Test
  void pinnedTablesOutlastACompactionButNotTheirEngine() {
    Shard shard = newShard();
    shard.churn(40);
    shard.flush();
    try (PinnedTables pinned = shard.engine.pinTables()) {
      var part = new EngineMerge.Part(pinned, Slice.EMPTY, END, 0);
      Merge merge = new Merge(List.of(part), shard.engine.applied(), new TreeMap<>(shard.expected));
      shard.churn(60);
      node.jobs.runAll();
      merge.write(node, TARGET);
      merge.verify(node, TARGET);

      shard.engine.close();
      assertThatThrownBy(() -> merge.write(node, newDirectory()))
          .isInstanceOf(EngineClosedException.class);
    }
  }

  @Test
  void linkedTablesKeepTheirCachedBlocksUntilTheLastEngineCloses() {
    Shard parent = newShard();
    parent.write(new WriteBatch().put(MIDDLE, Slice.utf8("in a blob file".repeat(9))));
    Path copy = parent.checkpoint();
    VersionedValue value = parent.engine.get(MIDDLE);
    Shard child = new Shard(copy, parent.expected);
    var part = new EngineMerge.Part(child.checkpoint(), Slice.EMPTY, END);
    new Merge(List.of(part), child.engine.applied(), child.expected).write(node, TARGET);
    Shard merged = new Shard(TARGET, child.expected);

    for (Shard shard : List.of(parent, child, merged)) {
      assertThat(shard.engine.probe(MIDDLE)).isEqualTo(new Probe.Found(value));
      shard.engine.close();
    }
    try (StorageEngine again = new Shard(TARGET, child.expected).engine) {
      assertThat(again.probe(MIDDLE)).isEqualTo(new Probe.Unknown());
    }
  }

  private Merge threeTablesEach() {
    List<Shard> shards = List.of(newShard(), newShard());
    for (Shard shard : shards) {
      for (String keys : List.of("ab", "bx", "xz")) {
        Slice value = Slice.utf8(keys + shards.indexOf(shard));
        shard.write(
            new WriteBatch()
                .put(Slice.utf8(keys.substring(0, 1)), value)
                .put(Slice.utf8(keys.substring(1)), value));
        shard.flush();
      }
    }
    return plan(shards.get(0), MIDDLE, shards.get(1));
  }

  /** Closes both. */
  private static Merge plan(Shard left, Slice at, Shard right) {
    var expected = new TreeMap<>(left.expected.headMap(at));
    expected.putAll(right.expected.tailMap(at));
    long sequence = Math.max(left.engine.applied().sequence(), right.engine.applied().sequence());
    var parts =
        List.of(
            new EngineMerge.Part(left.checkpoint(), Slice.EMPTY, at),
            new EngineMerge.Part(right.checkpoint(), at, END));
    left.engine.close();
    right.engine.close();
    return new Merge(parts, new LogPosition(1, 5, sequence), expected);
  }

  private static EngineFixture nodeOn(FileSystem files) {
    return new EngineFixture(files, EngineFixture.BLOBS, BackgroundJobs.manual(), 1);
  }

  private Path newDirectory() {
    return Path.of("/data/" + directories++);
  }

  private Shard newShard() {
    return new Shard(newDirectory(), new TreeMap<>());
  }

  private static void assertHolds(
      StorageEngine engine, NavigableMap<Slice, VersionedValue> expected) {
    try (ReadView view = engine.view()) {
      EngineModel.assertShows(view, expected);
    }
  }

  private record Merge(
      List<EngineMerge.Part> parts,
      LogPosition position,
      NavigableMap<Slice, VersionedValue> expected) {
    void write(EngineFixture node, Path target) {
      EngineMerge.write(node.resources, node.options, parts, target, position, ATTACHMENT);
    }

    void verify(EngineFixture node, Path target) {
      try (StorageEngine engine = LsmEngine.open(target, node.options, node.resources, node.told)) {
        assertThat(engine.flushed()).isEqualTo(position);
        assertThat(engine.attachment()).isEqualTo(ATTACHMENT);
        assertHolds(engine, expected);
      }
    }
  }

  private final class Shard {
    final StorageEngine engine;
    final NavigableMap<Slice, VersionedValue> expected;

    Shard(Path directory, NavigableMap<Slice, VersionedValue> content) {
      engine = LsmEngine.open(directory, node.options, node.resources, node.told);
      expected = new TreeMap<>(content);
    }

    void write(WriteBatch batch) {
      LogPosition last = engine.applied();
      LogPosition next = new LogPosition(1, last.index() + 1, last.sequence() + batch.count());
      engine.write(batch, next);
      EngineModel.apply(new EngineModel.Entry(batch, next), expected);
    }

    void churn(int writes) {
      RandomGenerator random = seeded.random();
      for (int i = 0; i < writes; i++) {
        write(EngineModel.randomBatch(random, KEYS));
        switch (random.nextInt(8)) {
          case 0, 1 -> flush();
          case 2 -> node.jobs.runOne(JobPool.L0);
          case 3 -> node.jobs.runOne(JobPool.DEEP);
          default -> {
            Slice key = EngineModel.randomKey(random, KEYS);
            assertThat(engine.get(key)).isEqualTo(expected.get(key));
          }
        }
      }
    }

    void flushUntil(Predicate<RunWatch> reached) {
      RunWatch watch = new RunWatch();
      for (int i = 0; i < MAX_FLUSHES && !reached.test(watch); i++) {
        write(LOAD.change(seeded.random()));
        flush();
        node.jobs.runAll();
        watch.look(engine);
      }
      assertThat(watch).matches(reached);
    }

    void flush() {
      var flushed = engine.rotate(new byte[0]);
      node.jobs.runOne(JobPool.FLUSH);
      assertThat(flushed).isCompleted();
    }

    Path checkpoint() {
      flush();
      Path directory = newDirectory();
      assertThat(engine.checkpoint(directory)).isEqualTo(engine.applied());
      return directory;
    }
  }
}
