package io.silkkv.node.observe.recorder;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.v1.ClientLoad;
import io.silkkv.v1.Event;
import io.silkkv.v1.EventDetail;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.HotKey;
import io.silkkv.v1.Interval;
import io.silkkv.v1.RecordedInterval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowCallLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlightRecorderTest {
  private static final long SIZE = 64 << 20;
  private static final long PERIOD = 2_000;
  private static final long DAY = Duration.ofDays(1).toMillis();

  @TempDir private Path dir;
  private long now = 1_700_000_000_000L;
  private String gaps = "";

  private FlightRecorder open(long bytes, boolean withKeys) {
    return new FlightRecorder(new RecordingFiles(new LocalMount(), folder(), bytes), withKeys);
  }

  private Path folder() {
    return dir.resolve("diagnostics");
  }

  private void record(FlightRecorder recorder, int intervals, int slowCalls) {
    for (int i = 0; i < intervals; i++) {
      now += PERIOD;
      for (int call = 1; call <= slowCalls; call++) {
        recorder.add(
            SlowCallLine.newBuilder()
                .setUnixMillis(now)
                .setTotalMicros(call)
                .setLine("x".repeat(300))
                .build());
      }
      recorder.end(
          Interval.newBuilder()
              .setEndMillis(now)
              .setMillis(PERIOD)
              .setWrites(100)
              .setWriteP99(i == 7 ? 2 : 0.01f)
              .addBusiest(HotKey.newBuilder().setKey("secret").setCount(10)),
          false);
      recorder.write();
    }
  }

  private List<RecordedInterval> read(FlightRecorder recorder) {
    List<RecordedInterval> records = new ArrayList<>();
    gaps = recorder.read(0, Long.MAX_VALUE, records::add);
    return records;
  }

  @Test
  void aClockThatIsSetBackRepeatsNoRecord() {
    FlightRecorder recorder = open(SIZE, false);
    record(recorder, 10, 0);
    now -= DAY;
    record(recorder, 10, 0);

    assertThat(read(recorder)).hasSize(20);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder())) {
      return files.sorted().toList();
    }
  }

  private long diskBytes() throws IOException {
    return files().stream().mapToLong(file -> file.toFile().length()).sum();
  }

  @Test
  void aDayOfNothingButSlowCallsFitsAndTheOldestFilesGo() throws IOException {
    FlightRecorder recorder = open(SIZE, true);
    record(recorder, (int) (1.1 * DAY / PERIOD), 8);
    recorder.add(Event.newBuilder().setKind("split").build());
    record(recorder, 1, 8);

    List<RecordedInterval> kept = read(open(SIZE, true));

    assertThat(diskBytes()).isLessThanOrEqualTo(SIZE);
    assertThat(now - kept.get(0).getInterval().getEndMillis()).isBetween(DAY, DAY + DAY / 12);
    RecordedInterval last = kept.getLast();
    assertThat(last.getEventsList()).hasSize(1);
    assertThat(last.getSlowCallsList())
        .extracting(SlowCallLine::getTotalMicros)
        .startsWith(8L, 7L)
        .hasSizeLessThan(8);
  }

  @Test
  void prefixesAreStoredWhereAnOlderReleaseDoesNotPassThemOn() throws IOException {
    ClientLoad load = ClientLoad.newBuilder().setPrefix("secret/").build();
    FlightRecorder recorder = open(SIZE, true);
    recorder.end(Interval.newBuilder().setEndMillis(now).addClients(load), false);
    recorder.write();
    byte[] file = Files.readAllBytes(files().get(0));

    assertThat(
            RecordedInterval.parser()
                .parseFrom(file, 12, file.length - 12)
                .getInterval()
                .getClientsList())
        .isEmpty();
    assertThat(read(open(SIZE, true)).get(0).getInterval().getClientsList()).containsExactly(load);
  }

  @Test
  void aRestartedNodeHasEachIntervalOnce() {
    record(open(SIZE, true), 10, 1);
    FlightRecorder restarted = open(SIZE, true);
    record(restarted, 2 * FlightRecorder.KEPT, 1);

    assertThat(read(restarted))
        .extracting(record -> record.getInterval().getEndMillis())
        .hasSize(10 + 2 * FlightRecorder.KEPT)
        .doesNotHaveDuplicates()
        .isSorted();
    assertThat(gaps).isEmpty();
  }

  @Test
  void damageAtAnyByteCostsOneRecord() throws IOException {
    record(open(SIZE, true), 5, 0);
    Path file = files().get(0);
    byte[] whole = Files.readAllBytes(file);
    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) 0x80;
      Files.write(file, damaged);

      assertThat(read(open(SIZE, true))).as("byte %d", at).hasSize(4);
      assertThat(gaps).contains("damaged");
    }
  }

  @Test
  void recordsAfterATornOneAreRead() throws IOException {
    record(open(SIZE, true), 3, 0);
    Path file = files().get(0);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 5));
    Files.writeString(folder().resolve("notes.txt"), "of an operator");
    record(open(SIZE, true), 3, 0);

    assertThat(read(open(SIZE, true))).hasSize(5);
  }

  @Test
  void aDiskThatFailsLeavesTheMinutesInMemoryAndIsTriedAgain() throws IOException {
    Files.createFile(folder());
    FlightRecorder recorder = open(SIZE, true);
    record(recorder, FlightRecorder.KEPT + 10, 0);
    assertThat(read(recorder)).hasSize(FlightRecorder.KEPT);
    assertThat(gaps).contains("cannot write");

    Files.delete(folder());
    record(recorder, 2, 0);
    assertThat(read(open(SIZE, true))).hasSize(2);
  }

  @Test
  void noKeyReachesTheDiskIfKeysAreOffOrAreInAnEvent() throws IOException {
    FlightRecorder recorder = open(SIZE, false);
    recorder.add(
        Event.newBuilder()
            .setKind("placement")
            .addDetails(EventDetail.newBuilder().setName("action").setValue("split at \"secret\""))
            .build());
    record(recorder, 1, 0);

    assertThat(read(open(SIZE, true)).toString())
        .contains("split at", "count: 10")
        .doesNotContain("secret");
  }

  @Test
  void aSizeOfZeroWritesNothing() {
    FlightRecorder recorder = open(0, true);
    record(recorder, 3, 1);

    assertThat(folder()).doesNotExist();
    assertThat(read(recorder)).hasSize(3);
  }

  @Test
  void aCoarseExcerptKeepsPeaksCountsAndTheSlowestCalls() {
    FlightRecorder recorder = open(SIZE, true);
    long from = now + 1;
    record(recorder, 1_000, 3);
    var request = GetRecordingRequest.newBuilder().setMostIntervals(10).setMostSlowCalls(5).build();
    Excerpt excerpt = new Excerpt(from, now + 1, request);

    recorder.read(from, now, excerpt);

    Recording.Builder recording = excerpt.recording();
    assertThat(recording.getIntervalsList()).hasSize(10).allMatch(each -> each.getWrites() == 100);
    assertThat(recording.getIntervals(0).getWriteP99()).isEqualTo(2);
    assertThat(recording.getIntervals(1).getBusiest(0).getCount()).isEqualTo(1_000);
    assertThat(recording.getSlowCallsList())
        .hasSize(5)
        .allMatch(call -> call.getTotalMicros() == 3);
  }

  @Test
  void onAFullDiskNothingIsWrittenAndTheAnswerSaysSo() {
    FlightRecorder recorder = open(SIZE, true);

    assertThat(recorder.end(Interval.newBuilder().setEndMillis(now), true)).isFalse();
    assertThat(read(recorder)).hasSize(1);
    assertThat(gaps).contains("disk is full");

    record(recorder, 1, 0);
    assertThat(read(open(SIZE, true))).hasSize(2);
  }

  @Test
  void theLastFiveMinutesNeedNoFileUnlessTheNodeHasRestarted() {
    FlightRecorder recorder = open(SIZE, true);
    record(recorder, 2 * FlightRecorder.KEPT, 0);
    assertThat(recorder.remembers(now - 300_000)).isTrue();

    FlightRecorder restarted = open(SIZE, true);
    record(restarted, 10, 0);
    assertThat(restarted.remembers(now - 300_000)).isFalse();
  }
}
