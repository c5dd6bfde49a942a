package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Node.js client has its own proto files, so that it works wherever it is copied. */
class NodeJsProtosTest {
  private static final String ORIGINALS = "router/src/main/protobuf/silkkv/v1/";
  private static final String COPIES = "client/nodejs/proto/silkkv/v1/";

  @ParameterizedTest
  @ValueSource(strings = {"kv.proto", "watch.proto", "error.proto", "shard.proto"})
  void theyEqualTheOriginals(String name) {
    assertThat(Checkout.file(COPIES + name))
        .as("cp %s%s %s", ORIGINALS, name, COPIES)
        .hasSameTextualContentAs(Checkout.file(ORIGINALS + name));
  }
}
