package io.silkkv.raftsm.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.v1.HistoryRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class NodeHistoryTest {
  private static final Path DIRECTORY = Path.of("/data/history");
  private static final long SHARD = 7;
  private static final int PAGE = 64 << 10;

  @RegisterExtension final Seeded seeded = new Seeded();
  private MemFileSystem files = new MemFileSystem();
  private long now;

  private NodeHistory open(FileSystem disk, long bytes) throws IOException {
    var history =
        new NodeHistory(
            disk, DIRECTORY, new HistoryOptions(Duration.ofMinutes(10), bytes), () -> now);
    history.load();
    return history;
  }

  private static HistoryRecord put(long after, int valueBytes) {
    return HistoryRecords.written(
        after, new WriteBatch().put(Slice.utf8("k"), Slice.wrap(new byte[valueBytes])));
  }

  private static void add(ChangeRecorder recorder, long from, long to, int valueBytes) {
    for (long after = from; after < to; after++) {
      recorder.record(put(after, valueBytes));
      recorder.reached(after + 1);
    }
  }

  /** How far reads get without a gap. */
  private static long follow(NodeHistory history, long from) {
    long at = from;
    for (var page = history.read(SHARD, at, PAGE);
        !page.isEmpty();
        page = history.read(SHARD, at, PAGE)) {
      for (HistoryRecord record : page) {
        assertThat(record.getAfter()).isEqualTo(at);
        assertThat(record.getChanges(0).getVersion()).isEqualTo(++at);
      }
    }
    return at;
  }

  @Test
  void aFileHasItsGoldenBytes() throws IOException {
    ChangeRecorder recorder = open(files, 1 << 20).recorder(SHARD);
    add(recorder, 5, 6, 1);
    recorder.close();

    assertThat(files.list(DIRECTORY)).containsExactly("1-7-5.v1");
    try (ReadableFile in = files.open(DIRECTORY.resolve("1-7-5.v1"))) {
      ByteBuffer bytes = ByteBuffer.allocate((int) in.size());
      in.read(0, bytes, IoClass.RECOVERY);
      assertThat(HexFormat.of().formatHex(bytes.array()))
          .isEqualTo(
              "a9f61737"
                  + "0000000e"
                  + "0000000000000005"
                  + "0000000000000006"
                  + "080510061a0812016b1a01002806");
    }
  }

  @RepeatedTest(10)
  void whatWasSyncedAndWhatIsReplayedLeaveNoGapAfterPowerCuts() throws IOException {
    RandomGenerator random = seeded.random();
    long flushed = 0;
    for (int life = 0; life < 6; life++) {
      NodeHistory history = open(files, 16 << 20);
      ChangeRecorder recorder = history.recorder(SHARD);
      long at = flushed;
      recorder.reached(at);
      assertThat(follow(history, 0)).isGreaterThanOrEqualTo(flushed);
      for (int step = 0; step < 20; step++) {
        long to = at + 1 + random.nextInt(8);
        add(recorder, at, to, random.nextInt(5) == 0 ? 30_000 : 10);
        at = to;
        if (random.nextInt(5) == 0) {
          recorder.sync(at);
          flushed = at;
        } else if (random.nextBoolean()) {
          now += TimeUnit.SECONDS.toNanos(random.nextInt(25));
          history.tick();
        }
        assertThat(follow(history, random.nextLong(at))).isGreaterThanOrEqualTo(at);
      }
      files = files.crashClone(random);
    }
  }

  @Test
  void noReadCrossesAHole() throws IOException {
    NodeHistory history = open(files, 1 << 20);
    ChangeRecorder recorder = history.recorder(SHARD);
    add(recorder, 0, 10, 1);
    add(recorder, 20, 30, 1);
    for (int tick = 0; tick < 3; tick++) {
      assertThat(follow(history, 3)).isEqualTo(10);
      assertThat(follow(history, 19)).isEqualTo(19);
      assertThat(follow(history, 20)).isEqualTo(30);
      history.tick();
    }
  }

  @Test
  void aDamagedBlockEndsItsFile() throws IOException {
    ChangeRecorder recorder = open(files, 1 << 20).recorder(SHARD);
    add(recorder, 1, 11, 1);
    recorder.close();
    Path file = DIRECTORY.resolve("1-7-1.v1");
    long offset = seeded.random().nextLong(files.size(file));
    files.corrupt(file, offset, 1 << seeded.random().nextInt(8));

    assertThat(follow(open(files, 1 << 20), 1)).isEqualTo(1 + offset / (files.size(file) / 10));
  }

  @Test
  void theOldestGoBeyondTheSizeAndAllAfterTheirAge() throws IOException {
    NodeHistory history = open(files, 1 << 20);
    ChangeRecorder recorder = history.recorder(SHARD);
    add(recorder, 0, 300, 10_000);
    history.tick();
    history.tick();
    assertThat(history.diskBytes()).isBetween(900_000L, 1L << 20);
    assertThat(follow(history, 0)).isZero();
    assertThat(follow(history, 210)).isEqualTo(300);

    recorder.close();
    now += Duration.ofMinutes(10).toNanos();
    history.tick();
    assertThat(follow(history, 210)).isEqualTo(300);
    now++;
    history.tick();
    assertThat(files.list(DIRECTORY)).isEmpty();
    assertThat(history.reached(SHARD)).isEqualTo(NodeHistory.ABSENT);
  }

  @Test
  void aFailedWriteLeavesAHoleAndRecordingGoesOn() throws IOException {
    FaultInjectingFileSystem disk = new FaultInjectingFileSystem(files);
    NodeHistory history = open(disk, 1 << 20);
    ChangeRecorder recorder = history.recorder(SHARD);
    for (int part = 0; part < 3; part++) {
      boolean fails = part == 1;
      disk.failWhen(call -> fails);
      add(recorder, 10L * part, 10L * part + 10, 1);
      recorder.sync(10L * part + 10);
      disk.heal();
      history.tick();
    }

    assertThat(history.failures()).isEqualTo(1);
    assertThat(follow(history, 0)).isEqualTo(10);
    assertThat(follow(history, 20)).isEqualTo(30);
  }
}
