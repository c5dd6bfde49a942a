package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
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
  void orderedNumbersHaveRangesAndPages() {
    TypedClient<Long, String> numbers = client.typed(Codec.ORDERED_LONG, Codec.UTF8);
    List.of(-20L, -5L, 1L, 10L, 100L, 2L, 9L).forEach(number -> numbers.put(number, "v"));
    ScanOptions range = numbers.range(-5L, 100L);

    var first = numbers.page(range, 3);
    var second = numbers.async().page(range.after(first.next().orElseThrow()), 3).join();

    assertThat(first.entries()).extracting(TypedEntry::key).containsExactly(-5L, 1L, 2L);
    assertThat(second.entries()).extracting(TypedEntry::key).containsExactly(9L, 10L);
    assertThat(second.next()).isEmpty();
    numbers.deleteRange(-5L, 2L);
    numbers.async().deleteRange(9L, 11L).join();
    assertThat(all(numbers.async().scan(ScanOptions.all())).join())
        .extracting(TypedEntry::key)
        .containsExactly(-20L, 2L, 100L);
  }

  @Test
  void numbersThatSortAsTextHaveNoRanges() {
    TypedClient<Long, String> numbers = client.typed(Codec.LONG, Codec.UTF8);
    numbers.put(10L, "v");

    assertThatThrownBy(() -> numbers.range(1L, 2L)).hasMessageContaining("ORDERED_LONG");
    assertThatThrownBy(() -> numbers.deleteRange(1L, 2L)).hasMessageContaining("ORDERED_LONG");
    assertThat(client.get("10")).isPresent();
  }

  @Test
  void oneTransactionHasKeysOfSeveralTypes() {
    TypedClient<Key, String> log = client.typed(Codec.KEY, Codec.UTF8);
    scores.put(ada, 7L);

    scores.transact(tx -> {
      tx.put(grace, tx.get(ada).orElseThrow().value());
      tx.delete(ada);
      log.in(tx.untyped()).put(Key.of("moved", 1), "ada");
      return true;
    });

    assertThat(scores.get(ada)).isEmpty();
    assertThat(client.get(Key.of("moved", 1))).isPresent();
    assertThat(scores.async().transact(tx -> tx.getAsync(grace)).join().orElseThrow().value())
        .isEqualTo(7);
  }

  @Test
  void aTransactionReadsAndDeletesRangesOfNumbers() {
    TypedClient<Long, String> numbers = client.typed(Codec.ORDERED_LONG, Codec.UTF8);
    List.of(2L, 9L, 10L, 100L).forEach(number -> numbers.put(number, "v"));
    ScanOptions range = numbers.range(-9L, 100L);

    var seen =
        numbers.transact(tx -> {
          tx.put(-1L, "new");
          tx.deleteRange(0L, 10L);
          return tx.scan(range);
        });

    assertThat(seen).extracting(TypedEntry::key).containsExactly(-1L, 10L);
    assertThat(numbers.async().transact(tx -> tx.countAsync(range)).join()).isEqualTo(2);
  }

  @Test
  void aPublisherEndsAtAValueThatCannotBeDecoded() {
    client.put("score/ada", "many");
    scores.put(grace, 1L);

    assertThatThrownBy(all(scores.async().scan(ScanOptions.all()))::join)
        .hasCauseInstanceOf(NumberFormatException.class);
  }

  private static <T> CompletableFuture<List<T>> all(Flow.Publisher<T> publisher) {
    CompletableFuture<List<T>> all = new CompletableFuture<>();
    publisher.subscribe(
        new Flow.Subscriber<T>() {
          private final List<T> seen = new ArrayList<>();

          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
          }

          @Override
          public void onNext(T item) {
            seen.add(item);
          }

          @Override
          public void onError(Throwable failure) {
            all.completeExceptionally(failure);
          }

          @Override
          public void onComplete() {
            all.complete(seen);
          }
        });
    return all;
  }

  @Test
  void aValueThatCannotBeDecodedFailsOnlyItsRead() {
    client.put("score/ada", "many");

    assertThatThrownBy(scores.async().get(ada)::join)
        .hasCauseInstanceOf(NumberFormatException.class);
    assertThat(scores.get(grace)).isEmpty();
  }
}
