package io.silkkv.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EntryCompressionTest {

  private final EntryCompression compression = new EntryCompression();
  private final Random random = new Random(1);

  /** An entry of one put, whose value consists of so many different bytes. */
  private byte[] entry(int valueBytes, int alphabet) {
    byte[] value = new byte[valueBytes];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) random.nextInt(alphabet);
    }
    var put =
        new Command(null, List.of(), new WriteBatch().put(Slice.utf8("k"), Slice.wrap(value)));
    return encode(new LogEntry.Commands(5, 6, List.of(new RoutedCommand(7, put))));
  }

  private static byte[] encode(LogEntry entry) {
    var commands = (LogEntry.Commands) entry;
    return EntryCodec.entry(
        7, commands, List.of(EntryCodec.encode(commands.commands().get(0).command())));
  }

  @Test
  void compressedEntryReadsTheSameAndCountsWithItsFullSize() {
    for (int bytes :
        List.of(EntryCompression.MIN_BYTES, 50_000, EntryCompression.MAX_BYTES - 100)) {
      byte[] plain = entry(bytes, 8);
      byte[] stored = compression.compress(plain);

      assertThat(stored.length).isLessThan(plain.length / 2);
      assertThat(encode(EntryCodec.decode(7, stored))).isEqualTo(plain);
      assertThat(EntryCompression.uncompressedBytes(ByteBuffer.wrap(stored)))
          .isEqualTo(plain.length);
      assertThat(EntryCompression.uncompressedBytes(ByteBuffer.wrap(plain)))
          .isEqualTo(plain.length);
    }
  }

  @Test
  void formatIsTheVersionTheLengthAndAStandardFrame() {
    byte[] stored = HexFormat.of().parseHex("09" + "00000003" + "28b52ffd2003190000" + "010203");

    assertThat(EntryCompression.decompress(stored)).containsExactly(1, 2, 3);
  }

  @Test
  void smallHugeAndRandomEntriesStayAsTheyAre() {
    for (byte[] plain :
        List.of(entry(1_000, 1), entry(EntryCompression.MAX_BYTES, 1), entry(50_000, 256))) {
      assertThat(compression.compress(plain)).isSameAs(plain);
    }
  }

  @Test
  void afterManyRandomEntriesItTriesSeldomAndStillNoticesText() {
    byte[] noise = entry(5_000, 256);
    byte[] text = entry(5_000, 8);
    for (int i = 0; i < 1_024; i++) {
      assertThat(compression.compress(noise)).isSameAs(noise);
    }

    assertThat(
            IntStream.range(0, 200).filter(i -> compression.compress(text).length == text.length))
        .hasSize(EntryCompression.MAX_SKIPPED);
  }

  @Test
  void damageIsAnErrorAndNeverAnotherEntry() {
    byte[] plain = entry(5_000, 2);
    byte[] stored = compression.compress(plain);
    for (int at = 0; at < stored.length; at++) {
      byte[] cut = Arrays.copyOf(stored, at);
      assertThatThrownBy(() -> EntryCodec.decode(7, cut)).isInstanceOf(EntryFormatException.class);
      byte[] flipped = stored.clone();
      flipped[at] ^= (byte) (1 << random.nextInt(8));
      // A frame has a few bits that mean nothing.
      assertThat(flipped)
          .satisfiesAnyOf(
              bytes ->
                  assertThatThrownBy(() -> EntryCodec.decode(7, bytes))
                      .isInstanceOf(EntryFormatException.class),
              bytes ->
                  assertThat(
                          catchThrowable(() ->
                              assertThat(encode(EntryCodec.decode(7, bytes))).isEqualTo(plain)))
                      .isNull());
    }
  }

  @Test
  void announcedLengthBoundsTheMemoryAndIsBoundedItself() {
    byte[] stored = compression.compress(entry(1 << 20, 1));
    for (int length : List.of(Integer.MAX_VALUE, -1, EntryCompression.MAX_BYTES + 1, 100)) {
      ByteBuffer.wrap(stored).putInt(1, length);

      assertThatThrownBy(() -> EntryCodec.decode(7, stored))
          .isInstanceOf(EntryFormatException.class)
          .hasMessageContaining(length == 100 ? "cannot be decompressed" : "it announces");
    }
  }
}
