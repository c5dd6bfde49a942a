package io.silkkv.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.tools.CheckedDigest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TableChecksumsTest {
  private static String digest(byte[] table, boolean stopped) throws IOException {
    MemFileSystem files = new MemFileSystem();
    try (WritableFile file = files.create(Tables.FILE, IoClass.FLUSH)) {
      file.write(ByteBuffer.wrap(table));
    }
    return CheckedDigest.of(files, Tables.FILE, () -> stopped);
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void theDigestCoversTheWholeFile(Compression compression) throws Exception {
    var options = new SSTableOptions(512, 16, 10, compression, 1024, PrefixRule.NONE);
    byte[] table = Tables.bytes(options, Tables.numbered(3_000, 100));

    assertThat(digest(table, false))
        .isEqualTo(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(table)));
    assertThatThrownBy(() -> digest(table, true)).isInstanceOf(InterruptedIOException.class);
  }

  @Test
  void aTableWithAFlippedBitAnywhereGetsNoDigest() {
    var options = new SSTableOptions(64, 16, 10, Compression.NONE, 0, PrefixRule.NONE);
    byte[] table = Tables.bytes(options, Tables.numbered(12, 20));
    for (int at = 0; at < table.length; at++) {
      byte[] damaged = table.clone();
      damaged[at] ^= 4;
      assertThatThrownBy(() -> digest(damaged, false), "byte %d", at)
          .isInstanceOf(CorruptionException.class);
    }
  }
}
