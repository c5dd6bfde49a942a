package io.silkkv.ops.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ColdKeyTest {
  private final ColdKey key = new ColdKey("k");

  @Test
  void aStaleReadAndALostWriteAreFound() {
    byte[] first = key.value();
    assertThat(key.update((old, next) -> true)).isEmpty();

    assertThat(key.read(first)).contains("a read did not find round 1 of k");
    assertThat(key.read(null)).isPresent();
    assertThat(key.update((old, next) -> false)).contains("a condition did not find round 1 of k");
  }

  @Test
  void aWriteOfUnknownOutcomeMayShowButNotGoAgain() {
    List<byte[]> values = new ArrayList<>();
    assertThatThrownBy(() ->
            key.update((old, next) -> {
              values.addAll(List.of(old, next));
              throw new IllegalStateException("no answer");
            }))
        .hasMessage("no answer");

    assertThat(key.read(values.get(0))).isEmpty();
    assertThat(key.read(values.get(1))).isEmpty();
    assertThat(key.read(values.get(0))).isPresent();
  }
}
