package io.silkkv.node.platform.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableReadsTest {
  private static final long MILLI = 1_000_000;

  @TempDir Path directory;

  private final Set<String> slow = new HashSet<>();
  private final List<String> read = new ArrayList<>();
  private long now;

  private final Mount mount =
      new LocalMount(
          new ForwardingFileSystem(new LocalFileSystem(new IoCounters())) {
            @Override
            public ReadableFile openUncached(Path path) throws IOException {
              String name = path.toFile().getName();
              return new ForwardingReadableFile(super.openUncached(path)) {
                @Override
                public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
                  super.read(offset, target, why);
                  read.add(name);
                  now += slow.contains(name) ? 320 * MILLI : MILLI;
                }
              };
            }
          });

  private final TableReads reads = mount.timeReads(() -> now);

  private ReadableFile open(String name, int bytes) throws IOException {
    return mount.openUncached(Files.write(directory.resolve(name), new byte[bytes]));
  }

  private ReadTimes.Statistics take() {
    return reads.times().take(500 * MILLI);
  }

  @Test
  void onlyTablesCountAndALargeReadCountsAsSeveralRequests() throws IOException {
    slow.addAll(List.of("1.sst", "DISK_PROBE"));
    try (ReadableFile table = open("1.sst", 2 << 20);
        ReadableFile other = open("DISK_PROBE", 100)) {
      other.read(0, ByteBuffer.allocate(100), IoClass.METADATA);
      assertThat(take().nanos()).isZero();

      table.read(0, ByteBuffer.allocate(100), IoClass.CLIENT_READ);
      assertThat(take().nanos()).isEqualTo(320 * MILLI);

      table.read(0, ByteBuffer.allocate(2 << 20), IoClass.DEEP);
      assertThat(take().nanos()).isEqualTo(20 * MILLI);
    }
  }

  @Test
  void probesTakeTurnsButStayWithASlowFile() throws IOException {
    try (ReadableFile first = open("1.sst", 10);
        ReadableFile second = open("2.sst", 10_000)) {
      slow.add("2.sst");
      second.read(0, ByteBuffer.allocate(10), IoClass.CLIENT_READ);
      first.read(0, ByteBuffer.allocate(10), IoClass.CLIENT_READ);
      read.clear();
      reads.probe();
      reads.probe();
      assertThat(take().probeNanos()).isEqualTo(320 * MILLI);

      slow.clear();
      for (int i = 0; i < 3; i++) {
        reads.probe();
      }
      assertThat(read).containsExactly("2.sst", "2.sst", "2.sst", "1.sst", "2.sst");
      assertThat(take().probeNanos()).isEqualTo(MILLI);
    }
  }

  @Test
  void aSlowFileIsForgottenWhenItIsClosed() throws IOException {
    slow.add("1.sst");
    ReadableFile table = open("1.sst", 10);
    reads.probe();
    assertThat(take().longestNanos()).isEqualTo(320 * MILLI);

    table.close();
    reads.probe();
    assertThat(take().longestNanos()).isNegative();
    assertThat(read).hasSize(1);
  }
}
