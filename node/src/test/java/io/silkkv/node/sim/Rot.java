package io.silkkv.node.sim;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.CheckedDigest;
import io.silkkv.engine.tools.EngineInspector;
import io.silkkv.engine.volume.OfflineFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Flips bits in the SST and blob files of a simulated disk. */
record Rot(MemFileSystem files) {
  private static final Path SHARDS = Path.of("/data/shards");

  List<Path> tables(long shardId) {
    return list(SHARDS.resolve(shardId + "/engine")).filter(CheckedDigest::isTable).toList();
  }

  byte[] read(Path table) {
    try (ReadableFile file = files.open(stored(table))) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes, IoClass.SCRUB);
      return bytes.array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void flip(Path table, int offset) {
    try {
      files.corrupt(stored(table), offset, 1 << (offset % Byte.SIZE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where the bytes of a table are: in a pool, if the node has several volumes. */
  private Path stored(Path table) throws IOException {
    Path[] last = {table};
    FileSystem traced =
        new ForwardingFileSystem(files) {
          @Override
          public ReadableFile open(Path file) throws IOException {
            last[0] = file;
            return super.open(file);
          }
        };
    new OfflineFileSystem(traced).open(table).close();
    return last[0];
  }

  /** A corrupt file of any engine. */
  Optional<Path> find() {
    return list(SHARDS)
        .flatMap(shard -> list(shard.resolve("engine")))
        .filter(file -> CheckedDigest.isTable(file) && isCorrupt(file))
        .findFirst();
  }

  /** What {@code silkkv engine verify} finds in a shard. */
  List<EngineInspector.Problem> verify(long shardId) {
    try {
      return new EngineInspector(new OfflineFileSystem(files))
          .verify(SHARDS.resolve(shardId + "/engine"), progress -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isCorrupt(Path table) {
    try {
      String _ = CheckedDigest.of(new OfflineFileSystem(files), table, () -> false);
      return false;
    } catch (CorruptionException | IOException e) {
      return true;
    }
  }

  private Stream<Path> list(Path directory) {
    try {
      return files.exists(directory)
          ? files.list(directory).stream().sorted().map(directory::resolve)
          : Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
