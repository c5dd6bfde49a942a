package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.ratis.transport.SegmentOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test plays Ratis' log thread, with Ratis' own writer. */
class SegmentChannelTest {
  private static final int SMALL = 1_000;
  private static final int LARGE = 50_000;

  @RegisterExtension final Seeded seeded = new Seeded();
  @TempDir Path directory;
  private final FileSystem files = new LocalFileSystem(new IoCounters());
  private Path segment;
  private SegmentedRaftLogOutputStream writer;
  private SegmentChannel channel;
  private long entries;
  private long writtenBytes;
  private long zeroBytes;

  @BeforeEach
  void start() throws IOException {
    segment = directory.resolve("log_inprogress_0");
    writer =
        new SegmentedRaftLogOutputStream(
            segment.toFile(), false, 64 << 20, 0, ByteBuffer.allocateDirect(1 << 20));
    channel = SegmentOutput.takeOver(writer, new ZerosAhead());
  }

  @AfterEach
  void stop() throws IOException {
    writer.close();
  }

  /** The entries carry zeros, which must not be taken for the end of the log. */
  private void write(int... sizes) throws IOException {
    for (int size : sizes) {
      var data =
          StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[size]));
      writer.write(
          LogEntryProto.newBuilder()
              .setTerm(1)
              .setIndex(entries++)
              .setStateMachineLogEntry(data)
              .build());
    }
  }

  /** Whether it had to make a new length durable. */
  private boolean sync() throws IOException {
    writer.flush();
    SegmentChannel.Written written = channel.lastSync();
    writtenBytes += written.bytes();
    zeroBytes += written.zeros();
    return written.extended();
  }

  /** Whether the sync of some entries changes the file's length. */
  private boolean append(int... sizes) throws IOException {
    long before = Files.size(segment);
    write(sizes);
    sync();
    return Files.size(segment) != before;
  }

  /** Also checks that all entries are whole. */
  private long trailingZeros() throws IOException {
    Segment open = Objects.requireNonNull(Segment.parse("log_inprogress_0"));
    SegmentScan.Found found = SegmentScan.of(files, directory, open, 0);
    assertThat(found.wrong()).isNull();
    assertThat(found.last()).isEqualTo(entries - 1);
    return found.bytes() - found.end();
  }

  @Test
  void smallEntriesMostlyOverwriteZeros() throws IOException {
    int extending = 0;
    for (int i = 0; i < 300; i++) {
      extending += append(SMALL) ? 1 : 0;
    }

    assertThat(extending).isEqualTo(3);
    assertThat(trailingZeros()).isPositive();
  }

  @Test
  void largeEntriesAreWrittenOnce() throws IOException {
    for (int i = 0; i < 20; i++) {
      append(32 << 10);
      assertThat(trailingZeros()).isZero();
    }
  }

  @Test
  void nothingIsWrittenBeforeTheSync() throws IOException {
    write(LARGE, LARGE);

    assertThat(segment).hasSize(SegmentScan.FIRST_ENTRY);
  }

  @Test
  void zerosEndWhenEntriesBecomeLargeAndReturnWhenTheyAreSmall() throws IOException {
    append(SMALL);
    for (int i = 0; i < 40; i++) {
      append(LARGE);
    }
    assertThat(trailingZeros()).isZero();

    for (int i = 0; i < 8; i++) {
      append(SMALL);
    }
    assertThat(trailingZeros()).isGreaterThan(ZerosAhead.MIN_BYTES - 8 * 2 * SMALL);
  }

  @Test
  void oneEntryOfAnotherSizeChangesNothing() throws IOException {
    append(SMALL);
    append(500_000);
    assertThat(append(SMALL)).as("extends the file").isFalse();

    for (int i = 0; i < 40; i++) {
      append(LARGE);
    }
    append(SMALL);
    assertThat(trailingZeros()).isZero();
  }

  @Test
  void largeEntriesAmongSmallOnesAreCountedOnce() throws IOException {
    for (int i = 0; i < 300; i++) {
      append(i % 100 == 99 ? 500_000 : SMALL);
    }

    assertThat(writtenBytes - zeroBytes)
        .isEqualTo(Files.size(segment) - trailingZeros() - SegmentScan.FIRST_ENTRY);
  }

  @Test
  void entriesOfAnySizeStayWhole() throws IOException {
    RandomGenerator random = seeded.random();
    for (int i = 0; i < 200; i++) {
      append(random.ints(1 + random.nextInt(3), 0, 2 << random.nextInt(17)).toArray());
    }
    for (int i = 0; i < 4; i++) {
      // More than Ratis' buffer holds.
      append(500_000, 500_000, 500_000);
    }

    assertThat(trailingZeros()).isZero();
  }

  @Test
  void aClosedSegmentEndsWithItsEntries() throws IOException {
    append(SMALL);
    assertThat(trailingZeros()).isPositive();

    writer.close();

    assertThat(trailingZeros()).isZero();
    assertThat(channel.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"4000, 13", "16000, 25"})
  void entriesOverZerosAreCountedAndNeedNoMetadata(int bytes, int extensions) throws IOException {
    int extended = 0;
    for (int i = 0; i < 400; i++) {
      write(bytes);
      extended += sync() ? 1 : 0;
    }

    long size = Files.size(segment);
    assertThat(writtenBytes).isBetween(size * 18 / 10, size * 2);
    assertThat(writtenBytes - zeroBytes).isCloseTo(400L * bytes, withinPercentage(2));
    assertThat(extended).isCloseTo(extensions, within(1));
  }
}
