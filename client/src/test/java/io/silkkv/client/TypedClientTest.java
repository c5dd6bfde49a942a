package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TypedClientTest {
  private record User(String name) {}

  private final FakeCluster cluster = new FakeCluster(1);
  private final KvClient client = cluster.client(() -> 0);
  private final TypedClient<User, Long> scores =
      client.typed(
          Codec.UTF8.map(user -> "score/" + user.name(), key -> new User(key.substring(6))),
          Codec.LONG);
  private final User ada = new User("ada");
  private final User grace = new User("grace");

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void keysAndValuesPassTheirCodecs() {
    long version = scores.put(ada, 7L);
    scores.async().put(grace, -1L).join();

    assertThat(client.get("score/ada").orElseThrow().valueText()).isEqualTo("7");
    assertThat(scores.get(ada)).contains(new TypedEntry<>(ada, 7L, version, Optional.empty()));
    assertThat(scores.stream(ScanOptions.prefix("score/")).map(TypedEntry::key))
        .containsExactly(ada, grace);
    scores.delete(ada);
    assertThat(scores.async().batchGet(List.of(ada, grace)).join())
        .extracting(found -> found.map(TypedEntry::value).orElse(0L))
        .containsExactly(0L, -1L);
  }

  @Test
  void conditionalPutsApplyOnce() {
    long version = scores.putIfAbsent(ada, 1L).version();

    assertThat(scores.async().putIfAbsent(ada, 2L).join().applied()).isFalse();
    assertThat(scores.putIfVersion(ada, version, 3L).applied()).isTrue();
    assertThat(scores.async().putIfVersion(ada, version, 4L).join().applied()).isFalse();
    assertThat(scores.get(ada).orElseThrow().value()).isEqualTo(3);
  }

  @Test
  void aValueThatCannotBeDecodedFailsOnlyItsRead() {
    client.put("score/ada", "many");

    assertThatThrownBy(scores.async().get(ada)::join)
        .hasCauseInstanceOf(NumberFormatException.class);
    assertThat(scores.get(grace)).isEmpty();
  }
}
