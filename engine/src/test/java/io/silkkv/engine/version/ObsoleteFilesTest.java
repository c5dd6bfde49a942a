package io.silkkv.engine.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.EngineIoException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ObsoleteFilesTest {
  @Test
  void fileIsDeletedAlthoughClosingItFails() throws IOException {
    MemFileSystem files = new MemFileSystem();
    Path file = Path.of("/data/000001.sst");
    files.createDirectories(Path.of("/data"));
    files.create(file, IoClass.FLUSH).close();
    ObsoleteFiles obsolete =
        new ObsoleteFiles(files, file.getParent(), () -> 0, () -> 1000, () -> {});
    obsolete.leftCurrent(10);
    obsolete.add(
        file,
        10,
        () -> {
          throw new EngineIoException("close " + file, new IOException("no"));
        });
    obsolete.deletePending();
    assertThat(files.exists(file)).isFalse();
    assertThat(obsolete.bytes()).isZero();
  }

  /** cockroachdb/pebble#129: latency spikes when many files are removed at once. */
  @Test
  void manyFilesGoAtAPaceThatGrowsWithWhatIsLeft() throws IOException {
    MemFileSystem files = new MemFileSystem();
    AtomicLong now = new AtomicLong(5);
    AtomicInteger wanted = new AtomicInteger();
    Path directory = Path.of("/data");
    ObsoleteFiles obsolete =
        new ObsoleteFiles(files, directory, now::get, () -> 100, wanted::incrementAndGet);
    files.createDirectories(directory);
    for (int i = 0; i < 20; i++) {
      Path file = directory.resolve(i + ".sst");
      files.create(file, IoClass.FLUSH).close();
      obsolete.leftCurrent(50);
      obsolete.add(file, 50, () -> {});
    }
    obsolete.deletePending();
    assertThat(files.list(directory)).as("one second's worth at once").hasSize(18);
    obsolete.deletePending();
    assertThat(files.list(directory)).hasSize(18);
    int asked = wanted.get();
    for (int second = 1; second <= 9; second++) {
      now.addAndGet(1_000_000_000);
      obsolete.resume();
      obsolete.deletePending();
      assertThat(files.list(directory)).hasSize(18 - 2 * second);
    }
    obsolete.resume();
    assertThat(wanted.get()).as("asked while files are left").isEqualTo(asked + 9);
    for (int i = 0; i < 100; i++) {
      Path file = directory.resolve(i + ".sst");
      files.create(file, IoClass.FLUSH).close();
      obsolete.add(file, 1000, () -> {});
    }
    for (int second = 1; second <= 200; second++) {
      now.addAndGet(1_000_000_000);
      obsolete.deletePending();
    }
    assertThat(files.list(directory)).as("1000 seconds at the pace of few files").isEmpty();
  }

  /** A bulk load filled a disk of 15 GB with 10 GB of garbage that waited for its deletion. */
  @Test
  void garbageGoesAtOnceWhileItHoldsMuchOfWhatIsFree() throws IOException {
    Path directory = Path.of("/data");
    MemFileSystem memory = new MemFileSystem();
    FileSystem small =
        new ForwardingFileSystem(memory) {
          @Override
          public long freeBytes(Path path) {
            assertThat(path).isEqualTo(directory);
            return 2000 - 50L * filesIn(memory, path);
          }
        };
    ObsoleteFiles obsolete = new ObsoleteFiles(small, directory, () -> 5, () -> 100, () -> {});
    memory.createDirectories(directory);
    for (int i = 0; i < 20; i++) {
      Path file = directory.resolve(i + ".sst");
      memory.create(file, IoClass.FLUSH).close();
      obsolete.add(file, 50, () -> {});
    }
    obsolete.deletePending();
    assertThat(memory.list(directory)).as("8 x 50 are a quarter of 1600").hasSize(8 - 2);
  }

  private static int filesIn(MemFileSystem files, Path directory) {
    try {
      return files.list(directory).size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
