package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.node.platform.config.Configs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalMachineTest {
  private static final int WANTED = 10;

  @TempDir private Path dir;

  @Test
  void readsGoThroughThePageCacheIfDirectIoIsOff() throws IOException {
    assumeTrue(bytesMoved(LocalFileSystem::new) > WANTED, "the file system allows direct I/O");

    assertThat(bytesMoved(machine()::mount)).isGreaterThan(WANTED);
    assertThat(bytesMoved(machine("engine.direct-io=false")::mount)).isEqualTo(WANTED);
  }

  @Test
  void theVolumesShareTheBuffersForDirectReads() {
    String buffers = "engine.direct-io-buffer-bytes=";
    assertThat(bufferBytes(buffers + "1MiB")).isEqualTo(1 << 20);
    assertThat(bufferBytes(buffers + "1MiB", "node.data-dirs=/more")).isEqualTo(512 << 10);
    assertThat(bufferBytes(buffers + "128KiB", "node.data-dirs=/more")).isEqualTo(128 << 10);
  }

  private static long bufferBytes(String... settings) {
    return NodeOptions.directIo(Configs.with(settings)).bufferBytes();
  }

  private static LocalMachine machine(String... settings) {
    return new LocalMachine(Configs.with(settings), () -> 0, new Closers());
  }

  /** For a small read. A direct one takes a whole sector. */
  private long bytesMoved(Function<IoCounters, FileSystem> mount) throws IOException {
    Path path = Files.write(dir.resolve("table"), new byte[8 << 10]);
    IoCounters counters = new IoCounters();
    try (ReadableFile file = mount.apply(counters).openUncached(path)) {
      file.read(5, ByteBuffer.allocate(WANTED), IoClass.DEEP);
    }
    return counters.bytes(IoClass.DEEP, IoCounters.Direction.READ);
  }
}
