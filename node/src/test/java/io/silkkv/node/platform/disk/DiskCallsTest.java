package io.silkkv.node.platform.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiskCallsTest {
  private static final Path DIRECTORY = Path.of("/d");
  private static final Path FILE = DIRECTORY.resolve("a");

  private final FaultInjectingFileSystem disk = new FaultInjectingFileSystem(new MemFileSystem());
  private final DiskCalls files = new DiskCalls(disk);

  @Test
  void aCallIsUnderWayWithItsFileUntilItReturns() throws IOException {
    Set<String> seen = new LinkedHashSet<>();
    disk.failWhen(call -> {
      assertThat(files.underWay()).as("%s", call).hasSize(1);
      seen.add(files.underWay().get(0).toString());
      return false;
    });

    files.createDirectories(DIRECTORY);
    try (WritableFile file = files.createUncached(FILE, IoClass.FLUSH)) {
      file.write(ByteBuffer.allocate(1));
      file.sync();
    }
    try (ReadableFile file = files.openUncached(FILE)) {
      file.read(0, ByteBuffer.allocate(1), IoClass.CLIENT_READ);
    }
    files.rename(FILE, DIRECTORY.resolve("b"));
    files.syncDirectory(DIRECTORY);
    files.delete(DIRECTORY.resolve("b"));

    assertThat(seen)
        .containsSubsequence(
            "creation of /d/a",
            "write of /d/a",
            "fsync of /d/a",
            "open of /d/a",
            "read of /d/a",
            "rename of /d/a",
            "fsync of /d",
            "deletion of /d/b");
    assertThat(files.underWay()).isEmpty();
  }

  @Test
  void aCallThatFailsHasReturned() {
    assertThatThrownBy(() -> files.open(FILE)).isInstanceOf(NoSuchFileException.class);
    assertThat(files.underWay()).isEmpty();
  }

  @Test
  void theNextCallForTheSameFileIsAnotherOne() {
    Runnable end = files.announce("read", FILE);
    DiskCalls.Call first = files.underWay().get(0);
    end.run();
    var _ = files.announce("read", FILE);

    assertThat(files.underWay()).hasSize(1).doesNotContain(first);
  }

  @Test
  void noOperationOfAFileSystemIsLeftOut() {
    assertThat(Stream.of(DiskCalls.class.getDeclaredMethods()).map(Method::getName))
        .containsAll(Stream.of(FileSystem.class.getMethods()).map(Method::getName).toList());
  }
}
