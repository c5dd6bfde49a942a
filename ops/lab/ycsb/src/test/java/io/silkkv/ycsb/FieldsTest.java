package io.silkkv.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FieldsTest {
  @Test
  void goldenBytes() {
    byte[] record = Fields.encode(Map.of("b", new byte[0], "a", new byte[] {7, 8}));

    assertThat(record)
        .asHexString()
        .isEqualTo("0000000161" + "000000020708" + "0000000162" + "00000000");
    assertThat(Fields.decode(record))
        .containsOnlyKeys("a", "b")
        .containsEntry("a", new byte[] {7, 8});
  }

  @ParameterizedTest
  @ValueSource(strings = {"00", "0000000161", "7fffffff61", "ffffffff"})
  void otherValuesAreRefused(String hex) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Fields.decode(HexFormat.of().parseHex(hex)))
        .withMessageContaining("no record");
  }
}
