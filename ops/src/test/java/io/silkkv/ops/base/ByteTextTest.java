package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteTextTest {
  @Test
  void anyBytesComeBack() {
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      assertThat(ByteText.encode(ByteText.decode(bytes))).isEqualTo(bytes);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1b5b6d07,\\x1b[m\\x07",
    "000d7f,\\x00\\x0d\\x7f",
    "c29b,\\xc2\\x9b",
    "61fc,a\\xfc",
    "e69db1,東",
    "f09f9280,💀",
    "edb280,\\xed\\xb2\\x80"
  })
  void onlyTextReachesATerminal(String hex, String shown) {
    assertThat(ByteText.printable(HexFormat.of().parseHex(hex))).isEqualTo(shown);
  }
}
