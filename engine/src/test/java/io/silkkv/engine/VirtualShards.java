package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineStats;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.version.Levels;
import io.silkkv.engine.version.StoredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The engines of a node in virtual time. Closing it checks that each holds what was written. */
final class VirtualShards implements AutoCloseable {
  private final MemFileSystem files = new MemFileSystem();
  private final List<Shard> shards = new ArrayList<>();
  private final EngineFixture node;
  private final RandomGenerator random;
  private List<JobPool> pools = List.of(JobPool.values());

  VirtualShards(EngineOptions options, RandomGenerator random) {
    this.node = new EngineFixture(files, options, BackgroundJobs.manual(), 1);
    this.random = random;
    set("delete-bytes-per-second", "0");
  }

  static Slice key(int number) {
    return Slice.utf8(Integer.toString(100_000_000 + number));
  }

  Shard add() {
    Shard shard = new Shard(nextDirectory());
    shards.add(shard);
    return shard;
  }

  private Path nextDirectory() {
    return Path.of("/data/" + shards.size());
  }

  void set(String option, String value) {
    node.settings.change(Map.of(option, value));
  }

  /** As the I/O scheduler does in a peak. */
  void pauseDeeperJobs() {
    pools = pools.stream().filter(pool -> pool != JobPool.DEEP).toList();
  }

  void resumeDeeperJobs() {
    pools = List.of(JobPool.values());
  }

  void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      node.pass(1);
      node.resources.ticker().tick();
      work();
    }
  }

  private void work() {
    do {
      shards.stream().filter(shard -> shard.engine.wantsRotation()).forEach(Shard::rotate);
    } while (pools.stream().anyMatch(node.jobs::runOne));
  }

  @Override
  public void close() {
    for (Shard shard : shards) {
      shard.model.forEach(
          (key, value) -> assertThat(shard.engine.get(key).value()).isEqualTo(value));
      shard.model.forEach((key, value) ->
          assertThat(shard.engine.metadata(key).valueBytes()).isEqualTo(value.length()));
      shard.engine.close();
    }
    assertThat(node.told.failures).isEmpty();
    assertThat(node.resources.cacheBlocksInUse()).isZero();
    node.close();
  }

  final class Shard {
    private final NavigableMap<Slice, Slice> model = new TreeMap<>();
    private final Path directory;
    private final StorageEngine engine;

    private Shard(Path directory) {
      this.directory = directory;
      this.engine = LsmEngine.open(directory, node.settings::now, node.resources, node.told);
    }

    /** Puts a value that cannot be compressed. */
    void put(int number, int bytes) {
      byte[] value = new byte[bytes];
      random.nextBytes(value);
      put(number, Slice.wrap(value));
    }

    void put(int number, Slice value) {
      model.put(key(number), value);
      write(new WriteBatch().put(key(number), value));
    }

    void delete(int number) {
      model.remove(key(number));
      write(new WriteBatch().delete(key(number)));
    }

    void delete(int from, int to) {
      model.subMap(key(from), key(to)).clear();
      write(new WriteBatch().deleteRange(key(from), key(to)));
    }

    private void write(WriteBatch batch) {
      LogPosition last = engine.applied();
      engine.write(batch, new LogPosition(1, last.index() + 1, last.sequence() + 1));
      work();
    }

    void flush() {
      rotate();
      work();
    }

    private void rotate() {
      var _ = engine.rotate(new byte[0]);
    }

    /** A new shard with links to the files of this one, as a split makes it. */
    Shard linked() {
      flush();
      var _ = engine.checkpoint(nextDirectory());
      Shard other = add();
      other.model.putAll(model);
      return other;
    }

    EngineStats stats() {
      return engine.stats();
    }

    long diskBytes() {
      return stats().levels().stream().mapToLong(EngineStats.Level::bytes).sum();
    }

    /** Tables and blob files in its directory. */
    long files() {
      try {
        return files.list(directory).stream().filter(name -> name.endsWith(".sst")).count();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    Levels levels() {
      try {
        return StoredState.read(files, directory).levels();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
