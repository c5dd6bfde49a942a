package io.silkkv.engine;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.setting.EngineOption;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Writes under which the default compaction builds a tree of many runs. Runs gather only while they
 * are small beside the data below them and delete little of it. So one batch fills the engine, and
 * each of the others changes a few keys; the wide deletes and huge values of {@link
 * EngineModel#randomBatch} would send level 0 down at once.
 */
final class TieredLoad {
  /** The defaults with smaller sizes, and nothing else changed. */
  static final EngineOptions OPTIONS =
      EngineOptions.DEFAULTS.toBuilder()
          .set(EngineOption.MEMTABLE_BYTES, 16 << 10)
          .set(EngineOption.BLOCK_BYTES, 256)
          .set(EngineOption.TARGET_FILE_BYTES, 8 << 10)
          .set(EngineOption.LEVEL_BASE_BYTES, 64 << 10)
          .set(EngineOption.MAX_JOB_BYTES, 200 << 10)
          .set(EngineOption.MANIFEST_ROLL_BYTES, 4 << 10)
          .set(EngineOption.BLOB_MIN_BYTES, 256)
          .build();

  private static final int HOT_KEYS = 6;

  private final List<Slice> keys;

  /** A load on the keys of the numbers below a count. */
  TieredLoad(int count, IntFunction<Slice> key) {
    this.keys = IntStream.range(0, count).mapToObj(key).distinct().sorted().toList();
  }

  /** A value for every key. */
  WriteBatch fill(RandomGenerator random) {
    WriteBatch batch = new WriteBatch();
    keys.forEach(key -> batch.put(key, value(random)));
    return batch;
  }

  /** Two or three puts, at times with the deletion of a key or of two neighbours. */
  WriteBatch change(RandomGenerator random) {
    WriteBatch batch = new WriteBatch();
    int at = place(random);
    int choice = random.nextInt(12);
    if (choice == 0) {
      batch.deleteRange(keys.get(at), keys.get(at + 2));
    } else if (choice < 6) {
      batch.delete(keys.get(at));
    }
    table(random).forEach(batch::put);
    return batch;
  }

  /** Two or three keys with values, to put or to ingest. */
  NavigableMap<Slice, Slice> table(RandomGenerator random) {
    NavigableMap<Slice, Slice> table = new TreeMap<>();
    int size = 2 + random.nextInt(2);
    while (table.size() < size) {
      table.put(keys.get(place(random)), value(random));
    }
    return table;
  }

  /**
   * The index of a key with two more after it. One in three is that of a hot key, so that runs hold
   * versions of the same keys, and their order matters.
   */
  private int place(RandomGenerator random) {
    int places = keys.size() - 2;
    return random.nextInt(3) == 0
        ? random.nextInt(HOT_KEYS) * places / HOT_KEYS
        : random.nextInt(places);
  }

  /** One in twenty is large enough for a blob file. */
  private static Slice value(RandomGenerator random) {
    byte[] value = new byte[random.nextInt(20) == 0 ? 300 : 60 + random.nextInt(80)];
    random.nextBytes(value);
    return Slice.wrap(value);
  }
}
