package io.silkkv.ops.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class PackedFilesTest {
  private static byte[] member(String text) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return packed.toByteArray();
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static String unpack(byte[] packed) throws IOException {
    Dialect dialect = Dialect.of(LoadFormat.AUTO, false);
    try (InputStream in = PlainText.of(new ByteArrayInputStream(packed), dialect).bytes()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void membersWithAllOptionalFieldsAreRead() throws IOException {
    byte[] plain = member("two");
    byte[] header = Arrays.copyOf(plain, 10);
    header[3] = 2 | 4 | 8 | 16;
    byte[] fields = {6, 0, 'B', 'C', 2, 0, 9, 9, 'n', 0, 'c', 0, 7, 7};
    byte[] rich = join(header, fields, Arrays.copyOfRange(plain, 10, plain.length));

    assertThat(unpack(join(member("one "), member(""), rich))).isEqualTo("one two");
  }

  @Test
  void noFlippedBitAndNoCutInsideAMemberLosesDataQuietly() throws IOException {
    byte[] first = member("a\t1\n".repeat(50));
    byte[] whole = join(first, member("b\t2\n".repeat(50)));
    String text = unpack(whole);

    // Without its first three bytes, a file is not taken for gzip.
    for (int bit = 8 * 3; bit < 8 * whole.length; bit++) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      try {
        assertThat(unpack(flipped)).isEqualTo(text);
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("damaged or cut off");
      }
    }
    for (int length = 3; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      if (length != first.length) {
        assertThatThrownBy(() -> unpack(cut)).hasMessageContaining("damaged or cut off");
      }
    }
    assertThatThrownBy(() -> unpack(join(whole, new byte[] {0, 0, 'x'})))
        .hasMessageContaining("damaged or cut off");
  }
}
