package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.rebuild.CheckpointCopy;
import io.silkkv.engine.rebuild.EngineCopy;
import io.silkkv.engine.rebuild.UnreadableKeys;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.engine.tools.CheckedDigest;
import io.silkkv.engine.tools.EngineInspector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two engines with the same writes and different files. Bits flip anywhere in the first one. */
class EngineRebuildTest {
  private static final Path CHECKPOINT = Path.of("/data/checkpoint");
  private static final Path REBUILT = Path.of("/data/rebuilt");

  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void aDamagedCopyThatIsPatchedByAnEqualOneKeepsValuesVersionsAndTtls() throws Exception {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < Rounds.of(40); round++) {
      try (Pair pair = new Pair(random);
          CheckpointCopy own = pair.damaged();
          CheckpointCopy peer = checkpoint(pair.peer)) {
        assertThat(pair.rebuild(own, own.patchedBy(peer))).isEqualTo(content(pair.peer.engine));
      }
    }
  }

  @Test
  void aCopyThatIsAheadNeverBringsItsNewerWrites() throws Exception {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < Rounds.of(40); round++) {
      try (Pair pair = new Pair(random);
          CheckpointCopy own = pair.damaged()) {
        List<String> before = content(pair.peer.engine);
        for (int i = 0; i < 50; i++) {
          pair.peer.write(anyWrite(random));
        }
        try (CheckpointCopy peer = checkpoint(pair.peer)) {
          EngineCopy patched = own.patchedBy(peer);
          if (UnreadableKeys.in(patched, List.of(own.allKeys())).isEmpty()) {
            assertThat(pair.rebuild(own, patched)).isEqualTo(before);
          } else {
            assertThatThrownBy(() -> pair.rebuild(own, patched)).hasMessageContaining("unreadable");
            assertThat(pair.files.exists(REBUILT)).isFalse();
          }
        }
      }
    }
  }

  private static final class Pair implements AutoCloseable {
    final MemFileSystem files = new MemFileSystem();
    final EngineFixture own = new EngineFixture(files, EngineFixture.BLOBS);
    final EngineFixture peer = new EngineFixture(new MemFileSystem(), EngineFixture.BLOBS);
    final RandomGenerator random;

    Pair(RandomGenerator random) {
      this.random = random;
      for (int i = 0; i < 400; i++) {
        WriteBatch batch = anyWrite(random);
        for (EngineFixture each : List.of(own, peer)) {
          each.write(batch);
          if (random.nextInt(60) == 0) {
            each.engine.rotate(new byte[0]).join();
          }
        }
      }
    }

    CheckpointCopy damaged() throws IOException {
      CheckpointCopy copy = checkpoint(own);
      List<Path> tables =
          files.list(CHECKPOINT).stream()
              .map(CHECKPOINT::resolve)
              .filter(CheckedDigest::isTable)
              .toList();
      for (int flips = random.nextInt(1, 6); flips > 0; flips--) {
        Path table = tables.get(random.nextInt(tables.size()));
        files.corrupt(table, random.nextLong(files.size(table)), 1 << random.nextInt(8));
      }
      return copy;
    }

    List<String> rebuild(CheckpointCopy original, EngineCopy patched) throws IOException {
      EngineMerge.rebuilder(own.resources, own.options)
          .write(original, patched, original.allKeys(), 0, REBUILT);
      assertThat(new EngineInspector(files).verify(REBUILT, progress -> {})).isEmpty();
      try (StorageEngine engine = LsmEngine.open(REBUILT, own.options, own.resources, own.told)) {
        assertThat(engine.flushed()).isEqualTo(own.engine.flushed());
        assertThat(engine.attachment()).isEqualTo(own.engine.attachment());
        return content(engine);
      }
    }

    @Override
    public void close() {
      own.close();
      peer.close();
    }
  }

  private static CheckpointCopy checkpoint(EngineFixture fixture) throws IOException {
    fixture.engine.rotate(new byte[] {7}).join();
    LogPosition _ = fixture.engine.checkpoint(CHECKPOINT);
    return new CheckpointCopy(fixture.resources.files(), CHECKPOINT, name -> {});
  }

  private static WriteBatch anyWrite(RandomGenerator random) {
    int number = random.nextInt(100, 300);
    Slice key = Slice.utf8("k" + number);
    Slice value = Slice.utf8(Integer.toString(random.nextInt(1000)).repeat(random.nextInt(25)));
    return switch (random.nextInt(12)) {
      case 0 -> new WriteBatch().deleteRange(key, Slice.utf8("k" + (number + 5)));
      case 1, 2 -> new WriteBatch().delete(key);
      case 3, 4 -> new WriteBatch().add(new WriteBatch.Put(key, value, random.nextLong(1, 1000)));
      default -> new WriteBatch().put(key, value);
    };
  }

  private static List<String> content(StorageEngine engine) {
    List<String> entries = new ArrayList<>();
    try (ReadView view = engine.view();
        Cursor cursor = view.cursor(null, null)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        entries.add(
            cursor.key()
                + "@"
                + cursor.version()
                + "="
                + cursor.value()
                + " until "
                + cursor.expiresAt());
      }
    }
    return entries;
  }
}
