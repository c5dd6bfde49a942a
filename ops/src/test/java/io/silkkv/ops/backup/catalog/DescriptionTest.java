package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class DescriptionTest {
  private static final String HASH = "ab".repeat(32);
  private static final ByteString AT = ByteString.fromHex("00ff");
  private static final Backup BACKUP =
      new Backup(
          "b",
          Instant.EPOCH,
          "c",
          "c",
          3,
          List.of(
              new Backup.Shard(
                  2, ByteString.EMPTY, AT, 7, "n1", List.of(new Backup.File("CURRENT", 5, HASH))),
              new Backup.Shard(3, AT, ByteString.EMPTY, (1L << 53) + 1, "n2", List.of())),
          ByteString.fromHex("01"));
  private static final String GOLDEN =
      """
      "backup":{"format":1,"id":"b","taken":"1970-01-01T00:00:00Z","cluster":"c","featureLevel":3,\
      "access":"01","shards":[{"id":2,"start":"","end":"00ff","sequence":7,"node":"n1",\
      "files":[{"name":"CURRENT","bytes":5,"sha256":"HASH"}]},\
      {"id":3,"start":"00ff","end":"","sequence":9007199254740993,"node":"n2","files":[]}]}}
      """
          .replace("HASH", HASH);

  @Test
  void theFormatStays() throws Exception {
    assertThat(Description.encode(BACKUP, false, Encryption.NONE)).isEqualTo(sealed(GOLDEN));
    assertThat(Description.decode("d", "b", sealed(GOLDEN), Encryption.NONE)).isEqualTo(BACKUP);
  }

  @Test
  void anIncarnationIdIsOneMoreField() throws Exception {
    Backup founded = new Backup("b", Instant.EPOCH, "c", "f", 3, BACKUP.shards(), BACKUP.access());
    byte[] golden = sealed(GOLDEN.replace("\"featureLevel", "\"founding\":\"f\",\"featureLevel"));

    assertThat(Description.encode(founded, false, Encryption.NONE)).isEqualTo(golden);
    assertThat(Description.decode("d", "b", golden, Encryption.NONE)).isEqualTo(founded);
  }

  @Test
  void theSpacingOfABaseIsOneMoreField() throws Exception {
    Backup spaced = BACKUP.withSpacing(Duration.ofSeconds(5));
    byte[] golden =
        sealed(GOLDEN.replace(":1,", ":2,").replace("\"shards", "\"spacingMillis\":5000,\"shards"));

    assertThat(Description.encode(spaced, true, Encryption.NONE)).isEqualTo(golden);
    assertThat(Description.decode("d", "b", golden, Encryption.NONE)).isEqualTo(spaced);
  }

  @Test
  void aFlipOrACutAtAnyByteIsFound() throws Exception {
    byte[] whole = Description.encode(BACKUP, false, Encryption.NONE);
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) (1 << (at % 8));
      assertRefused(flipped, "d has a wrong checksum");
      assertRefused(Arrays.copyOf(whole, at), "d has a wrong checksum");
    }
  }

  @Test
  void newerFormatsPathsAndGapsAreRefused() throws Exception {
    assertRefused(sealed(GOLDEN.replace("\"format\":1", "\"format\":3")), "newer release");
    assertRefused(sealed(GOLDEN.replace("CURRENT", "../CURRENT")), "bad file name");
    assertRefused(sealed(GOLDEN.replace("\"start\":\"00ff", "\"start\":\"01")), "gap");
    assertRefused(sealed(GOLDEN.replace("\"end\":\"\"", "\"end\":\"7a\"")), "no shard has");
  }

  private static void assertRefused(byte[] file, String why) {
    assertThatThrownBy(() -> Description.decode("d", "b", file, Encryption.NONE))
        .hasMessageContaining(why);
  }

  private static byte[] sealed(String rest) {
    MessageDigest digest = Sha256.start();
    digest.update(rest.getBytes(UTF_8));
    return ("{\"sha256\":\"" + Sha256.hex(digest) + "\",\n" + rest).getBytes(UTF_8);
  }
}
