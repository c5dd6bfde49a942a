package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.ratis.log.LogCheck.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LogCheckTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private final MemFileSystem disk = new MemFileSystem();
  private LogFiles log;

  @BeforeEach
  void emptyLog() throws IOException {
    log = new LogFiles(disk, seeded.random());
  }

  private LogCheck check(long flushed) throws IOException {
    return LogCheck.of(disk, LogFiles.LOG, flushed);
  }

  private static List<String> names(List<Segment> segments) {
    return segments.stream().map(Segment::name).toList();
  }

  @Test
  void anUndamagedLogIsIntact() throws IOException {
    assertThat(check(-1).state()).isEqualTo(State.INTACT);
    log.usual();
    LogCheck found = check(-1);
    assertThat(found.state()).isEqualTo(State.INTACT);
    assertThat(found.lastIndex()).isEqualTo(134);
    assertThat(found.lost()).isEmpty();
    assertThat(found.obsolete()).isEmpty();
    assertThat(found.bytes()).isGreaterThan(4 * LogFiles.PADDING);
  }

  @Test
  void anOpenFileWithoutEntriesIsIntact() throws IOException {
    log.usual();
    log.delete("log_inprogress_130");
    for (byte[] start :
        List.of(new byte[0], new byte[50], "RaftLog1".getBytes(StandardCharsets.US_ASCII))) {
      log.put(LogFiles.LOG.resolve("log_inprogress_130"), start);
      assertThat(check(-1).state()).isEqualTo(State.INTACT);
      assertThat(check(-1).lastIndex()).isEqualTo(129);
      log.delete("log_inprogress_130");
    }
  }

  @Test
  void theLastEntryOfTheOpenFileThatIsCutOffAnywhereIsTorn() throws IOException {
    log.closed(100, 109);
    List<Long> starts = log.open(110, 114);
    long end = starts.get(5);
    byte[] whole = read("log_inprogress_110");
    for (long cut = starts.get(4) + 1; cut < end; cut++) {
      byte[] torn = whole.clone();
      Arrays.fill(torn, (int) cut, torn.length, (byte) 0);
      if (Arrays.equals(torn, whole)) {
        continue; // Its last bytes are zeros anyway: nothing is missing.
      }
      log.delete("log_inprogress_110");
      log.put(LogFiles.LOG.resolve("log_inprogress_110"), torn);
      LogCheck found = check(-1);
      assertThat(found.state()).as("cut at %d", cut).isEqualTo(State.TORN);
      assertThat(found.lastIndex()).isEqualTo(113);
      assertThat(found.offset()).isEqualTo(starts.get(4));
      assertThat(found.lost()).isEmpty();
      log.truncate("log_inprogress_110", cut);
      assertThat(check(-1).state()).isEqualTo(State.TORN);
    }
  }

  @Test
  void aFlippedBitBeforeTheLastEntryOfTheOpenFileIsDamageWhereverItIs() throws IOException {
    log.closed(100, 109);
    List<Long> starts = log.open(110, 114);
    byte[] whole = read("log_inprogress_110");
    for (long at = starts.get(2); at < starts.get(3); at++) {
      log.flip("log_inprogress_110", at);
      LogCheck found = check(-1);
      assertThat(found.state()).as("flipped at %d", at).isEqualTo(State.DAMAGED);
      assertThat(found.lastIndex()).isEqualTo(111);
      assertThat(found.offset()).isEqualTo(starts.get(2));
      assertThat(names(found.lost())).containsExactly("log_inprogress_110");
      log.delete("log_inprogress_110");
      log.put(LogFiles.LOG.resolve("log_inprogress_110"), whole);
    }
  }

  @Test
  void aHoleOfZerosBeforeValidEntriesIsDamage() throws IOException {
    List<Long> starts = log.open(0, 9);
    byte[] bytes = read("log_inprogress_0");
    Arrays.fill(bytes, Math.toIntExact(starts.get(1)), Math.toIntExact(starts.get(3)), (byte) 0);
    log.delete("log_inprogress_0");
    log.put(LogFiles.LOG.resolve("log_inprogress_0"), bytes);
    assertThat(check(-1).state()).isEqualTo(State.DAMAGED);
    assertThat(check(-1).lastIndex()).isZero();
  }

  @Test
  void aFlippedBitInAClosedFileIsDamageAndWhatLiesBeforeItStays() throws IOException {
    log.usual();
    log.delete("log_110-119");
    List<Long> starts = log.closed(110, 119);
    log.flip(
        "log_110-119", starts.get(4) + seeded.random().nextLong(starts.get(5) - starts.get(4)));

    LogCheck found = check(105);

    assertThat(found.state()).isEqualTo(State.DAMAGED);
    assertThat(found.file()).isEqualTo("log_110-119");
    assertThat(found.offset()).isEqualTo(starts.get(4));
    assertThat(found.lastIndex()).isEqualTo(113);
    assertThat(found.prefix()).isNotNull();
    assertThat(found.prefix().end()).isEqualTo(starts.get(4));
    assertThat(names(found.lost()))
        .containsExactly("log_110-119", "log_120-129", "log_inprogress_130");
    assertThat(found.obsolete()).isEmpty();
  }

  @Test
  void everyByteOfAClosedFileIsGuarded() throws IOException {
    log.closed(100, 101);
    log.open(102, 103);
    byte[] whole = read("log_100-101");
    for (long at = 0; at < whole.length; at++) {
      log.flip("log_100-101", at);
      assertThat(check(-1).state()).as("flipped at %d", at).isEqualTo(State.DAMAGED);
      log.delete("log_100-101");
      log.put(LogFiles.LOG.resolve("log_100-101"), whole);
    }
  }

  @Test
  void damageToEntriesThatTheEngineHasCostsNothing() throws IOException {
    log.usual();
    log.flip("log_110-119", log.size("log_110-119") / 2);

    LogCheck found = check(119);

    assertThat(found.state()).isEqualTo(State.FLUSHED);
    assertThat(found.lastIndex()).isEqualTo(134);
    assertThat(names(found.obsolete())).containsExactly("log_100-109", "log_110-119");
    assertThat(found.lost()).isEmpty();
    assertThat(check(118).state()).isEqualTo(State.DAMAGED);
  }

  @Test
  void aMissingFileIsDamageUnlessTheEngineHasItsEntries() throws IOException {
    log.usual();
    log.delete("log_110-119");

    assertThat(check(118).state()).isEqualTo(State.DAMAGED);
    // What is left would end before the engine does.
    assertThat(check(118).lastIndex()).isEqualTo(-1);
    assertThat(names(check(118).lost())).hasSize(3);
    assertThat(check(108).lastIndex()).isEqualTo(109);
    assertThat(names(check(108).lost())).containsExactly("log_120-129", "log_inprogress_130");
    assertThat(check(119).state()).isEqualTo(State.FLUSHED);
    assertThat(names(check(119).obsolete())).containsExactly("log_100-109");
  }

  @Test
  void aDamagedFileBeforeAMissingOneIsDamageWhateverTheEngineHasOfTheFirst() throws IOException {
    log.usual();
    log.flip("log_100-109", log.size("log_100-109") / 2);
    log.delete("log_110-119");
    LogCheck found = check(109);
    assertThat(found.state()).isEqualTo(State.DAMAGED);
    assertThat(found.lastIndex()).isEqualTo(109);
    assertThat(names(found.lost())).containsExactly("log_120-129", "log_inprogress_130");
  }

  @Test
  void closedFilesThatAreEmptyOrShortOrHeadlessAreDamage() throws IOException {
    for (int kind = 0; kind < 4; kind++) {
      log.usual();
      switch (kind) {
        case 0 -> log.truncate("log_120-129", 0);
        case 1 -> log.truncate("log_120-129", 5);
        case 2 -> log.truncate("log_120-129", log.size("log_120-129") / 2);
        default -> log.flip("log_120-129", 3);
      }
      LogCheck found = check(-1);
      assertThat(found.state()).as("kind %d", kind).isEqualTo(State.DAMAGED);
      assertThat(found.file()).isEqualTo("log_120-129");
      assertThat(found.reason()).isNotEmpty();
      for (String name : LogFiles.names(disk)) {
        log.delete(name);
      }
    }
  }

  @Test
  void entriesOfOtherIndexesOrOlderTermsAreDamage() throws IOException {
    log.closed(100, 109);
    log.write("log_110-119", 111, 120, 3, 0);
    assertThat(check(-1).reason()).isEqualTo("entry 111 is where 110 belongs");
    log.delete("log_110-119");
    log.write("log_110-119", 110, 119, 2, 0);
    assertThat(check(-1).reason()).contains("term of entry 110 is older");
    assertThat(check(-1).lastIndex()).isEqualTo(109);
  }

  @Test
  void filesThatOverlapOrFollowAnOpenOneAreDamage() throws IOException {
    log.usual();
    log.closed(115, 118);
    assertThat(check(-1).state()).isEqualTo(State.DAMAGED);
    assertThat(check(-1).lastIndex()).isEqualTo(119);
    log.delete("log_115-118");
    log.closed(135, 140);
    assertThat(check(-1).state()).isEqualTo(State.DAMAGED);
    assertThat(check(-1).lastIndex()).isEqualTo(134);
  }

  @Test
  void bytesThatTheMediumDoesNotGiveBackAreDamage() throws IOException {
    log.usual();
    FaultInjectingFileSystem failing = new FaultInjectingFileSystem(disk);
    failing.failWhen(call ->
        call.operation() == FaultInjectingFileSystem.Operation.READ
            && call.path().endsWith("log_120-129"));
    LogCheck found = LogCheck.of(failing, LogFiles.LOG, -1);
    assertThat(found.state()).isEqualTo(State.DAMAGED);
    assertThat(found.file()).isEqualTo("log_120-129");
    assertThat(found.reason()).startsWith("it cannot be read");
  }

  @Test
  void theVotersAreThoseOfTheNewestConfiguration() throws IOException {
    log.usual();
    assertThat(check(-1).voters()).isEmpty();
    log.storedConfiguration("n1");
    assertThat(check(-1).voters()).containsExactly("n1");
    log.delete("log_inprogress_130");
    log.configuration(130, "n1", "n2", "n3");
    assertThat(check(-1).voters()).containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @Test
  void sectorsOfTheLastWriteMayReachTheDiskInAnyOrder() throws IOException {
    int synced = Math.toIntExact(log.open(0, 39).get(10));
    byte[] whole = read("log_inprogress_0");
    for (int round = 0; round < 200; round++) {
      byte[] left = whole.clone();
      for (int at = synced / 512 * 512; at < left.length; at += 512) {
        if (seeded.random().nextInt(4) == 0) {
          Arrays.fill(left, Math.max(at, synced), Math.min(at + 512, left.length), (byte) 0);
        }
      }
      log.delete("log_inprogress_0");
      log.put(LogFiles.LOG.resolve("log_inprogress_0"), left);
      LogCheck found = LogCheck.of(disk, LogFiles.LOG, -1, 9);
      assertThat(found.state()).isIn(State.INTACT, State.TORN);
      assertThat(found.lastIndex()).isGreaterThanOrEqualTo(9);
      if (!found.lost().isEmpty()) {
        assertThat(LogCheck.of(disk, LogFiles.LOG, -1, 39).state())
            .as("the same hole in entries that were synced")
            .isEqualTo(State.DAMAGED);
      }
    }
  }

  @Test
  void aTruncationThatEndedBeforeItsRenameIsTorn() throws IOException {
    log.truncate("log_100-109", log.closed(100, 109).get(5));
    assertThat(LogCheck.of(disk, LogFiles.LOG, -1, 104).state()).isEqualTo(State.TORN);
    assertThat(LogCheck.of(disk, LogFiles.LOG, -1, 105).state()).isEqualTo(State.DAMAGED);
  }

  @Test
  void storedMembersCountWhenTheLogHasOnlyOlderOnes() throws IOException {
    log.configuration(0, "n1");
    log.put(
        LogFiles.LOG.resolve("raft-meta.conf"),
        LogFiles.configurationEntry(50, "n1", "n2").toByteArray());
    assertThat(check(-1).voters()).containsExactlyInAnyOrder("n1", "n2");
  }

  private byte[] read(String name) throws IOException {
    try (var file = disk.open(LogFiles.LOG.resolve(name))) {
      byte[] bytes = new byte[(int) file.size()];
      file.read(0, ByteBuffer.wrap(bytes), IoClass.RECOVERY);
      return bytes;
    }
  }
}
