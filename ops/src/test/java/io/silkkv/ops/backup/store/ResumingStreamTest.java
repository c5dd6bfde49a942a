package io.silkkv.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class ResumingStreamTest {
  private static final byte[] CONTENT = "a download that breaks every three bytes".getBytes(UTF_8);

  @Test
  void goesOnWhereEachConnectionEnded() throws IOException {
    ResumingStream.Source source = offset -> new ByteArrayInputStream(CONTENT, (int) offset, 3);
    assertThat(new ResumingStream(source.from(0), CONTENT.length, source))
        .hasBinaryContent(CONTENT);
  }

  @Test
  void givesUpWithoutProgress() {
    InputStream stream =
        new ResumingStream(
            new ByteArrayInputStream(CONTENT, 0, 3), 9, offset -> InputStream.nullInputStream());
    assertThatThrownBy(stream::readAllBytes).hasMessage("the connection ended after 3 of 9 bytes");
  }
}
