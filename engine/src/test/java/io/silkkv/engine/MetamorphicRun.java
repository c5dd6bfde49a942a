package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.MetamorphicHistory.Step;
import io.silkkv.engine.api.Cursor;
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
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.TestVolumes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** One history on one engine, each answer compared with the model's. */
final class MetamorphicRun implements AutoCloseable {
  private record PinnedState(ReadView view, NavigableMap<Slice, VersionedValue> state) {}

  private static final int MAX_RUNS_ADDED = 1000;

  private final EngineOptions options;
  private final long cacheBytes;
  private final long seed;
  private final EngineModel model = new EngineModel();
  private final Map<Integer, PinnedState> views = new HashMap<>();
  private MemFileSystem disk = new MemFileSystem();
  private FaultInjectingFileSystem files = new FaultInjectingFileSystem(disk);
  private EngineFixture fixture;
  private TestVolumes.Layout volumes;
  private boolean faultWasSet;
  private int checkpoints;

  /** The model's state, remembered until the next write. */
  private NavigableMap<Slice, VersionedValue> state = new TreeMap<>();

  MetamorphicRun(MetamorphicCheck.Setup setup, long seed) {
    this.options = setup.options();
    this.cacheBytes = setup.cacheBytes();
    this.volumes = setup.volumes();
    this.seed = seed;
    this.fixture = open();
  }

  private EngineFixture open() {
    volumes = volumes.collectingNext();
    return new EngineFixture(files, options, BackgroundJobs.manual(), seed, cacheBytes, volumes);
  }

  /** What readers of an engine see of a state: one that keeps no versions shows none. */
  private NavigableMap<Slice, VersionedValue> shown(NavigableMap<Slice, VersionedValue> all) {
    if (!options.get(EngineOption.KEY_VERSIONS)) {
      all.replaceAll((key, value) -> new VersionedValue(value.value(), 0));
    }
    return all;
  }

  void step(Step step) {
    switch (step) {
      case MetamorphicHistory.Write write -> {
        recoverFromFault();
        EngineModel.Entry entry = model.append(write.batch());
        fixture.engine.write(entry.batch(), entry.position());
        state = shown(model.state());
      }
      case MetamorphicHistory.LostWrite lost -> {
        Slice value = Slice.utf8("lost " + model.last().index());
        EngineModel.Entry entry = model.append(new WriteBatch().put(lost.key(), value));
        fixture.engine.write(new WriteBatch().delete(lost.key()), entry.position());
        state = shown(model.state());
      }
      case MetamorphicHistory.Rotate _ -> {
        recoverFromFault();
        fixture.rotate(attachment(model.last().index()));
      }
      case MetamorphicHistory.RunJob job -> fixture.jobs.runOne(job.pool());
      case MetamorphicHistory.InterruptedJob job -> interruptedJob(job.nth());
      case MetamorphicHistory.RunAllJobs _ -> fixture.jobs.runAll();
      case MetamorphicHistory.Fault fault -> {
        files.failAt(fault.operation(), fault.nth());
        faultWasSet = true;
      }
      case MetamorphicHistory.Seconds seconds -> {
        fixture.pass(seconds.seconds());
        fixture.resources.ticker().tick();
        if (fixture.volumes != null) {
          fixture.volumes.move();
        }
      }
      case MetamorphicHistory.Reconfigure change -> reconfigure(change.seed());
      case MetamorphicHistory.GatherRuns gather -> gatherRuns(new SplittableRandom(gather.seed()));
      default -> {
        recoverFromFault();
        read(step);
      }
    }
    if (!faultWasSet) {
      assertThat(fixture.told.failures).isEmpty();
    }
  }

  private void gatherRuns(SplittableRandom random) {
    RunWatch watch = new RunWatch();
    step(MetamorphicHistory.fill(random));
    for (int i = 0; i < MAX_RUNS_ADDED && !watch.sawMerge(); i++) {
      for (Step next : MetamorphicHistory.oneMoreRun(random)) {
        step(next);
        watch.look(fixture.engine);
      }
    }
    assertThat(watch.sawMerge()).as("many runs merge").isTrue();
    try (ReadView view = fixture.engine.view()) {
      EngineModel.assertShows(view, state);
    }
  }

  /** All options that may change take the values of another engine. */
  private void reconfigure(long seed) {
    EngineOptions other = MetamorphicCheck.randomSetup(new SplittableRandom(seed)).options();
    Map<String, String> values = new HashMap<>();
    for (EngineOption<?> option : EngineOption.CATALOG.all()) {
      if (option.isLive()) {
        values.put(option.key(), other.text(option));
      }
    }
    fixture.settings.change(values);
  }

  private void interruptedJob(int nth) {
    AtomicInteger tables = new AtomicInteger();
    AtomicBoolean waiting = new AtomicBoolean(true);
    files.failWhen(call -> {
      boolean begins =
          call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst");
      if (begins && waiting.get() && tables.incrementAndGet() == nth) {
        waiting.set(false);
        while (fixture.jobs.runOne(JobPool.FLUSH) || fixture.jobs.runOne(JobPool.L0)) {
          // All that is due.
        }
      }
      return false;
    });
    fixture.jobs.runOne(JobPool.DEEP);
    waiting.set(false);
    if (!faultWasSet) {
      files.heal();
    }
  }

  private void read(Step step) {
    if (step instanceof MetamorphicHistory.Get get) {
      assertThat(fixture.engine.get(get.key())).as("%s", get).isEqualTo(state.get(get.key()));
    } else if (step instanceof MetamorphicHistory.GetAll get) {
      List<VersionedValue> expected = new ArrayList<>();
      get.keys().forEach(key -> expected.add(state.get(key)));
      assertThat(fixture.engine.getAll(get.keys())).as("%s", get).isEqualTo(expected);
    } else if (step instanceof MetamorphicHistory.Probe probe) {
      Probe found = fixture.engine.probe(probe.key());
      VersionedValue expected = state.get(probe.key());
      if (found instanceof Probe.Found value) {
        assertThat(value.value()).as("%s", probe).isEqualTo(expected);
      } else if (found instanceof Probe.Absent) {
        assertThat(expected).as("%s", probe).isNull();
      }
    } else if (step instanceof MetamorphicHistory.Zigzag walk) {
      zigzag(walk);
    } else if (step instanceof MetamorphicHistory.OpenView open) {
      close(views.put(open.view(), new PinnedState(fixture.engine.view(), state)));
    } else if (step instanceof MetamorphicHistory.CloseView close) {
      close(views.remove(close.view()));
    } else if (step instanceof MetamorphicHistory.ReadView read) {
      PinnedState pinned = views.get(read.view());
      if (pinned != null) {
        EngineModel.assertShows(pinned.view, pinned.state);
      }
    } else if (step instanceof MetamorphicHistory.Scan scan) {
      scan(scan);
    } else if (step instanceof MetamorphicHistory.Checkpoint) {
      verifyCheckpoint();
    } else if (step instanceof MetamorphicHistory.Reopen) {
      closeViews();
      fixture.close();
      fixture = open();
      replay();
    } else if (step instanceof MetamorphicHistory.Crash crash) {
      MemFileSystem left = disk.crashClone(new SplittableRandom(crash.seed()));
      closeViews();
      fixture.close();
      disk = left;
      files = new FaultInjectingFileSystem(disk);
      fixture = open();
      replay();
    }
  }

  private void scan(MetamorphicHistory.Scan scan) {
    PinnedState pinned = views.get(scan.view());
    NavigableMap<Slice, VersionedValue> all = pinned == null ? state : pinned.state;
    NavigableMap<Slice, VersionedValue> part = all.subMap(scan.lower(), true, scan.upper(), false);
    var expected = (scan.forward() ? part : part.descendingMap()).entrySet().iterator();
    ReadView view = pinned == null ? fixture.engine.view() : pinned.view;
    try (Cursor cursor = view.cursor(scan.lower(), scan.upper())) {
      if (scan.forward()) {
        cursor.first();
      } else {
        cursor.last();
      }
      for (int i = 0; i < scan.limit() && expected.hasNext(); i++) {
        var next = expected.next();
        assertThat(cursor.valid()).as("%s reaches %s", scan, next.getKey()).isTrue();
        assertThat(cursor.key()).as("%s", scan).isEqualTo(next.getKey());
        assertThat(new VersionedValue(cursor.value(), cursor.version())).isEqualTo(next.getValue());
        if (scan.forward()) {
          cursor.next();
        } else {
          cursor.prev();
        }
      }
      assertThat(cursor.valid()).isEqualTo(expected.hasNext());
    } finally {
      if (pinned == null) {
        view.close();
      }
    }
  }

  private void zigzag(MetamorphicHistory.Zigzag walk) {
    PinnedState pinned = views.get(walk.view());
    NavigableMap<Slice, VersionedValue> all = pinned == null ? state : pinned.state;
    ReadView view = pinned == null ? fixture.engine.view() : pinned.view;
    try (Cursor cursor = view.cursor(null, null)) {
      Slice at;
      if (walk.fromAbove()) {
        cursor.seekForPrev(walk.start());
        at = all.floorKey(walk.start());
      } else {
        cursor.seek(walk.start());
        at = all.ceilingKey(walk.start());
      }
      for (boolean forward : walk.forward()) {
        assertThat(cursor.valid()).as("%s at %s", walk, at).isEqualTo(at != null);
        if (at == null) {
          break;
        }
        assertThat(cursor.key()).as("%s", walk).isEqualTo(at);
        assertThat(new VersionedValue(cursor.value(), cursor.version())).isEqualTo(all.get(at));
        if (forward) {
          cursor.next();
          at = all.higherKey(at);
        } else {
          cursor.prev();
          at = all.lowerKey(at);
        }
      }
    } finally {
      if (pinned == null) {
        view.close();
      }
    }
  }

  private void verifyCheckpoint() {
    Path target = Path.of("/data/checkpoint-" + checkpoints++);
    fixture.engine.checkpoint(target);
    StorageEngine copy =
        LsmEngine.open(target, options, fixture.resources, new EngineFixture.Told());
    verifyFlushed(copy);
    copy.close();
  }

  private void verifyFlushed(StorageEngine engine) {
    long index = engine.flushed().index();
    assertThat(engine.flushed()).isEqualTo(model.position(index));
    assertThat(Slice.wrap(engine.attachment()).toUtf8()).isEqualTo(attachment(index));
    try (ReadView view = engine.view()) {
      EngineModel.assertShows(view, shown(model.stateAt(index)));
    }
  }

  /** The owner's state at a position. */
  private static String attachment(long index) {
    return index < 0 ? "" : "state at " + index;
  }

  /** What the owner does after a start. */
  private void replay() {
    verifyFlushed(fixture.engine);
    for (EngineModel.Entry entry : model.after(fixture.engine.flushed().index())) {
      fixture.engine.write(entry.batch(), entry.position());
    }
  }

  /** A failed engine reads on, takes no writes, and starts again with all that was flushed. */
  private void recoverFromFault() {
    files.heal();
    if (!faultWasSet) {
      return;
    }
    faultWasSet = false;
    if (!fixture.told.failures.isEmpty() || !fixture.engine.acceptsWrites()) {
      try (ReadView view = fixture.engine.view()) {
        EngineModel.assertShows(view, state);
      }
      closeViews();
      fixture.close();
      fixture = open();
      replay();
    }
  }

  private void closeViews() {
    views.values().forEach(MetamorphicRun::close);
    views.clear();
  }

  private static void close(PinnedState pinned) {
    if (pinned != null) {
      EngineModel.assertShows(pinned.view, pinned.state);
      pinned.view.close();
    }
  }

  /** Everything is done, and everything is still there, also after a start. */
  void finish() {
    recoverFromFault();
    fixture.rotate(attachment(model.last().index()));
    fixture.jobs.runAll();
    assertThat(fixture.told.failures).isEmpty();
    assertThat(fixture.engine.stats().damagedTables()).isZero();
    closeViews();
    assertThat(fixture.cache.blocksInUse()).as("cached blocks that nobody gave back").isZero();
    fixture.close();
    fixture = open();
    verifyFlushed(fixture.engine);
    assertThat(fixture.engine.flushed().index()).isEqualTo(model.last().index());
  }

  @Override
  public void close() {
    views.values().forEach(pinned -> pinned.view.close());
    fixture.close();
  }
}
