package io.silkkv.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;

class LogBytesTest {
  private final byte[] array = {1, 2, 3, 4};
  private final ByteString whole = UnsafeByteOperations.unsafeWrap(array);

  @Test
  void aWholeArrayIsNotCopied() {
    assertThat(LogBytes.of(whole)).isSameAs(array);
  }

  @Test
  void whatIsNotAWholeArrayIs() {
    assertThat(LogBytes.of(whole.substring(1, 3))).containsExactly(2, 3);
    assertThat(LogBytes.of(ByteString.EMPTY)).isEmpty();
    ByteString pieces = UnsafeByteOperations.unsafeWrap(new byte[200]).concat(whole);
    assertThat(LogBytes.of(pieces)).hasSize(204).endsWith(3, 4);
  }
}
