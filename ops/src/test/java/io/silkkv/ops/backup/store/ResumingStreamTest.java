package io.silkkv.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ResumingStreamTest {
  private static final byte[] CONTENT = "a download that breaks every three bytes".getBytes(UTF_8);

  private final AtomicLong nanos = new AtomicLong();
  private final StoreRetries retries =
      new StoreRetries(Duration.ofMillis(500), nanos::get, nanos::addAndGet, notice -> {});

  @Test
  void goesOnWhereEachConnectionEnded() throws IOException {
    ResumingStream.Source source = offset -> new ByteArrayInputStream(CONTENT, (int) offset, 3);
    assertThat(new ResumingStream("f", source.from(0), CONTENT.length, source, retries))
        .hasBinaryContent(CONTENT);
  }

  @Test
  void givesUpWithoutProgress() {
    InputStream first = new ByteArrayInputStream(CONTENT, 0, 3);
    InputStream stream =
        new ResumingStream("f", first, 9, offset -> InputStream.nullInputStream(), retries);
    assertThatThrownBy(stream::readAllBytes)
        .hasMessage(
            "the download of f stopped after 3 bytes: the connection ended; gave up after 4 tries");
  }
}
