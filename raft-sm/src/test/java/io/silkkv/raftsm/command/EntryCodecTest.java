package io.silkkv.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.ingest.TableSummary;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.EntryFormatException.Fault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EntryCodecTest {

  @Test
  void theFormatOfAnEntryDoesNotChange() {
    Command full =
        new Command(
            new SessionStamp(new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L), 300, 299),
            List.of(
                new Condition.Absent(Slice.utf8("a")),
                new Condition.Present(Slice.utf8("b")),
                new Condition.VersionEquals(Slice.utf8("c"), 128),
                new Condition.ValueEquals(Slice.utf8("d"), Slice.utf8("v"))),
            new WriteBatch().put(Slice.utf8("k"), Slice.utf8("value")).delete(Slice.utf8("x")));
    Command plain = Command.of(new WriteBatch());

    byte[] entry = Entries.encode(1_700_000_000_000L, 0, List.of(full, plain));

    assertThat(HexFormat.of().formatHex(entry))
        .isEqualTo(
            "01" // version
                + "80d095ffbc31" // leader millis
                + "00" // no bound of sessions
                + "02" // commands
                + "01" // with session
                + "0102030405060708090a0b0c0d0e0f10"
                + "ac02" // sequence 300
                + "ab02" // acknowledged below 299
                + "04" // conditions
                + "010161"
                + "020162"
                + "0301638001"
                + "0401640176"
                + "02" // mutations
                + "01016b0576616c7565"
                + "020178"
                + "000000" // the plain command
                + HexFormat.of().toHexDigits(crcOf(entry)));
  }

  @Test
  void theFormatOfASplitDoesNotChange() {
    var split =
        new LogEntry.SoloSplit(
            1_700_000_000_000L, 5, new Split(300, Slice.utf8("m"), Slice.utf8("z")));

    byte[] entry = EntryCodec.entry(split);

    assertThat(HexFormat.of().formatHex(entry))
        .isEqualTo(
            "02" // version
                + "80d095ffbc31" // leader millis
                + "05" // bound of sessions
                + "ac02" // shard 300
                + "016d" // from m
                + "017a" // to z
                + HexFormat.of().toHexDigits(crcOf(entry)));
    assertThat(EntryCodec.decode(7, entry)).isEqualTo(split);
    assertThatThrownBy(() -> new Split(3, Slice.utf8("m"), Slice.utf8("m")))
        .hasMessageContaining("would not begin before its end");
  }

  @Test
  void whatWasEncodedIsDecoded() {
    long seed = Seeded.ofThisRun();
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      List<Command> commands = RandomCommands.some(random, random.nextInt(5));
      List<byte[]> encoded = commands.stream().map(EntryCodec::encode).toList();
      long millis = random.nextLong() >>> 1;

      ShardEntry entry = Entries.decode(Entries.encode(millis, 0, commands));

      assertThat(entry.leaderMillis()).as("seed %d", seed).isEqualTo(millis);
      assertThat(entry.commands().stream().map(EntryCodec::encode).toList())
          .as("seed %d", seed)
          .usingElementComparator(Arrays::compare)
          .isEqualTo(encoded);
      for (int i = 0; i < commands.size(); i++) {
        assertThat(EntryCodec.encodedBytes(commands.get(i))).isEqualTo(encoded.get(i).length);
        Command decoded = entry.commands().get(i);
        assertThat(decoded.session()).isEqualTo(commands.get(i).session());
        assertThat(decoded.conditions()).isEqualTo(commands.get(i).conditions());
        assertThat(decoded.mutations().mutations())
            .isEqualTo(commands.get(i).mutations().mutations());
      }
    }
  }

  @Test
  void onlyAnEntryThatClosesASessionHasVersionThree() {
    Command write = Command.of(new WriteBatch().delete(Slice.utf8("k")));
    assertThat(Entries.encode(1, 0, List.of(write))).startsWith(1);
    for (boolean settled : List.of(false, true)) {
      SessionClose close = new SessionClose(new UUID(-1, 2), settled);
      byte[] entry = Entries.encode(1, 0, List.of(write, Command.closing(close), write));
      assertThat(entry).startsWith(3);
      assertThat(Entries.decode(entry).commands())
          .extracting(Command::close)
          .containsExactly(null, close, null);
    }
  }

  @Test
  void anEntryWithACommandOfAnotherShardNamesAllShards() {
    Command write = Command.of(new WriteBatch().delete(Slice.utf8("k")));
    Command close = Command.closing(new SessionClose(new UUID(1, 2), true));

    byte[] entry =
        Entries.encode(
            new LogEntry.Commands(
                1,
                5,
                List.of(new RoutedCommand(300, write), new RoutedCommand(Entries.GROUP, close))));

    assertThat(HexFormat.of().formatHex(entry))
        .isEqualTo(
            "04010502" // version, leader millis, bound of sessions, commands
                + "ac02" // shard 300
                + "00000102016b"
                + "07" // the shard of the group's number
                + "0600000000000000010000000000000002"
                + HexFormat.of().toHexDigits(crcOf(entry)));
    var decoded = (LogEntry.Commands) EntryCodec.decode(99, entry);
    assertThat(decoded.commands()).extracting(RoutedCommand::shardId).containsExactly(300L, 7L);
    assertThat(Entries.encode(decoded)).isEqualTo(entry);
    assertEveryPrefixIsCorrupt(entry);
  }

  @Test
  void theFormatOfAShardSetChangeDoesNotChange() {
    Slice m = Slice.utf8("m");
    Slice z = Slice.utf8("z");
    assertFormat(new ShardSetChange.Found(List.of()), "0100");
    assertFormat(new ShardSetChange.Found(List.of(7L, 300L)), "010207ac02");
    assertFormat(new ShardSetChange.SplitShard(7, new Split(8, m, z)), "020708016d017a");
    assertFormat(new ShardSetChange.Merge(7, 8, 9, Slice.EMPTY, m, z), "0307080900016d017a");
    assertFormat(new ShardSetChange.Release(7, 300), "0407ac02");
    assertFormat(new ShardSetChange.Adopt(7, 3, 300), "050703ac02");
    assertFormat(new ShardSetChange.Drop(7), "0607");
  }

  @Test
  void anUnknownChangeAndHandoverZeroAreCorrupt() {
    assertCorrupt(HexFormat.of().parseHex("050102090707"));
    assertCorrupt(HexFormat.of().parseHex("05010209040700"));
  }

  private static void assertFormat(ShardSetChange change, String hex) {
    var entry = new LogEntry.Change(1, 2, 9, change);
    byte[] bytes = EntryCodec.entry(entry);
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("05010209" + hex + HexFormat.of().toHexDigits(crcOf(bytes)));
    assertThat(EntryCodec.decode(7, bytes)).isEqualTo(entry);
    assertEveryPrefixIsCorrupt(bytes);
  }

  private static void assertEveryPrefixIsCorrupt(byte[] entry) {
    for (int length = 0; length < entry.length - 4; length++) {
      assertCorrupt(Arrays.copyOf(entry, length));
    }
  }

  /** Although it gets a good checksum. */
  private static void assertCorrupt(byte[] body) {
    byte[] entry = Arrays.copyOf(body, body.length + 4);
    ByteBuffer.wrap(entry).putInt(body.length, crcOf(entry));
    assertThatThrownBy(() -> EntryCodec.decode(7, entry))
        .isInstanceOfSatisfying(
            EntryFormatException.class, e -> assertThat(e.fault()).isEqualTo(Fault.CORRUPT));
  }

  @Test
  void anIngestKeepsItsBytes() {
    var table = new TableSummary(Slice.utf8("b"), Slice.utf8("c"), 2, 100, -2);
    var clear = new WriteBatch.DeleteRange(Slice.EMPTY, Slice.utf8("d"));
    var whole = new LogEntry.Ingestion(1, 2, 3, new Ingest(new UUID(4, 5), table, clear, 9), true);
    var bare =
        new LogEntry.Ingestion(
            1, 2, 3, new Ingest(new UUID(4, 5), null, null, Ingest.MAX_FLOOR), false);

    assertThat(HexFormat.of().formatHex(EntryCodec.entry(whole)))
        .matches("0601020307" + "0{15}40{15}5" + "09" + "016201630264fffffffe" + "000164" + ".{8}");
    assertThat(EntryCodec.decode(7, EntryCodec.entry(whole))).isEqualTo(whole);
    assertThat(EntryCodec.decode(7, EntryCodec.entry(bare))).isEqualTo(bare);
  }

  @Test
  void anEntryOfANewerReleaseIsNamed() {
    byte[] entry = Entries.encode(1, 0, List.of());
    entry[0] = 12;

    assertThatThrownBy(() -> Entries.decode(entry))
        .isInstanceOfSatisfying(
            EntryFormatException.class, e -> assertThat(e.fault()).isEqualTo(Fault.TOO_NEW))
        .hasMessageContaining("format version 12")
        .hasMessageContaining("use a newer SilkKV");
  }

  @Test
  void everyDamagedEntryIsRefusedAndNothingElseHappens() {
    long seed = Seeded.ofThisRun();
    Random random = new Random(seed);
    byte[] entry = Entries.encode(77, 0, RandomCommands.some(random, 6));

    for (int length = 0; length < entry.length; length++) {
      byte[] cut = Arrays.copyOf(entry, length);
      assertThatThrownBy(() -> Entries.decode(cut))
          .as("seed %d, cut to %d bytes", seed, length)
          .isInstanceOf(EntryFormatException.class)
          .hasMessageContaining("log entry");
    }
    for (int bit = 0; bit < 8 * entry.length; bit++) {
      byte[] flipped = entry.clone();
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThatThrownBy(() -> Entries.decode(flipped))
          .as("seed %d, bit %d flipped", seed, bit)
          .isInstanceOf(EntryFormatException.class);
    }
  }

  @Test
  void nonsenseWithAGoodChecksumIsRefusedToo() {
    long seed = Seeded.ofThisRun();
    Random random = new Random(seed);
    byte[] body = Entries.encode(77, 0, RandomCommands.some(random, 4));
    List<byte[]> survivors = new ArrayList<>();
    for (int round = 0; round < 5_000; round++) {
      byte[] bytes = body.clone();
      for (int i = 0; i <= random.nextInt(3); i++) {
        bytes[1 + random.nextInt(bytes.length - 5)] = (byte) random.nextInt(256);
      }
      int crc = crcOf(bytes);
      for (int i = 0; i < 4; i++) {
        bytes[bytes.length - 4 + i] = (byte) (crc >>> (24 - 8 * i));
      }
      try {
        Entries.decode(bytes);
        survivors.add(bytes);
      } catch (EntryFormatException expected) {
        assertThat(expected.fault()).as("seed %d", seed).isEqualTo(Fault.CORRUPT);
      }
    }
    // Changed keys, values and numbers are still entries: they must decode to what they encode.
    for (byte[] bytes : survivors) {
      ShardEntry entry = Entries.decode(bytes);

      assertThat(Entries.encode(entry.leaderMillis(), entry.sessionBytes(), entry.commands()))
          .as("seed %d", seed)
          .isEqualTo(bytes);
    }
  }

  private static int crcOf(byte[] entry) {
    java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
    crc.update(entry, 0, entry.length - 4);
    return (int) crc.getValue();
  }
}
