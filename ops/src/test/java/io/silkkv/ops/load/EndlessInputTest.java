package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Input that never ends is refused when it passes a limit. */
class EndlessInputTest {
  private static final int BUFFERS = 1 << 20;

  /** A text, and then letters for ever. It fails the test that takes more than a limit allows. */
  private static InputStream endless(String start, int limit) {
    InputStream letters =
        new InputStream() {
          private long taken;

          @Override
          public int read() {
            return read(new byte[1], 0, 1) * 'x';
          }

          @Override
          public int read(byte[] into, int from, int length) {
            taken += length;
            if (taken > limit + BUFFERS) {
              throw new AssertionError("it reads on beyond its limit");
            }
            Arrays.fill(into, from, from + length, (byte) 'x');
            return length;
          }
        };
    return new SequenceInputStream(new ByteArrayInputStream(start.getBytes(ISO_8859_1)), letters);
  }

  @ParameterizedTest
  @CsvSource({"TSV, 'a\t1\nb\t'", "JSONL, '{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"'"})
  void aLine(LoadFormat format, String start) throws IOException {
    try (var reader = new LoadReader(endless(start, LoadReader.LINE_BYTES_MAX), format)) {
      assertThat(reader.next()).isInstanceOf(LoadLine.Entry.class);
      assertThat(reader.next()).isEqualTo(new LoadLine.Unreadable(2, "longer than 16777216 bytes"));
    }
  }

  @Test
  void aLineThatIsPassedOver() throws IOException {
    try (var reader = new LoadReader(endless("a\t", 256 << 20), LoadFormat.TSV)) {
      assertThat(reader.next()).isInstanceOf(LoadLine.Unreadable.class);
      assertThatThrownBy(reader::next).hasMessageContaining("line 1 has no end within 256 MiB");
    }
  }

  @Test
  void aTitle() throws IOException {
    Dialect dialect = Dialect.of(LoadFormat.TSV, false);
    PlainText text = PlainText.of(endless("title\n", LoadReader.LINE_BYTES_MAX), dialect);
    assertThatThrownBy(() -> text.skipLines(2))
        .hasMessageContaining("line 2 is longer than 16777216 bytes");
  }

  @Test
  void theNameInAGzipHeader() {
    InputStream packed = endless("\037\213\010\010\0\0\0\0\0\3", LoadReader.LINE_BYTES_MAX);
    assertThatThrownBy(() -> new LoadReader(packed, LoadFormat.AUTO))
        .hasMessageContaining("its gzip data is damaged");
  }

  /** The check of a whole file does not get to the damage behind the limit, unless it has to. */
  @Test
  void aPackedLine(@TempDir Path dir) throws IOException {
    Path file = dir.resolve("bomb.tsv.gz");
    try (OutputStream saved = Files.newOutputStream(file)) {
      var packing = new GZIPOutputStream(saved);
      packing.write("a\t1\nb\t".getBytes(ISO_8859_1));
      packing.write("x".repeat(LoadReader.LINE_BYTES_MAX + BUFFERS).getBytes(ISO_8859_1));
      packing.finish();
      saved.write("damage".getBytes(ISO_8859_1));
    }

    assertThatThrownBy(() -> new LoadFileOptions().verify(file))
        .hasMessageContaining("line 2 is longer than 16777216 bytes")
        .hasMessageContaining("--on-error skip");
    var skipping = CommandLine.populateCommand(new LoadFileOptions(), "--on-error", "skip");
    assertThatThrownBy(() -> skipping.verify(file)).hasMessageContaining("damaged");
  }
}
