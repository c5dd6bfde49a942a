package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TypedClientTest {
  private record User(String name) {}

  private record OrderId(long number) {}

  private record Line(OrderId order, User user) {}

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
  void aCodecThatMayChangeTheOrderHasNoRanges() {
    Codec<Long> own =
        new Codec<>() {
          @Override
          public byte[] encode(Long number) {
            return Codec.LONG.encode(number);
          }

          @Override
          public Long decode(byte[] bytes) {
            return Codec.LONG.decode(bytes);
          }
        };
    List.of(
            Codec.LONG,
            own,
            Codec.of(own::encode, own::decode),
            Codec.UTF8.<Long>map(
                number -> "order/" + number, key -> Long.valueOf(key.substring(6))),
            Codec.BYTES.map(own::encode, own::decode),
            Codec.ORDERED_LONG.<Long>map(number -> -number, number -> -number),
            Codec.ORDERED_LONG.ordered().map(Long::reverse, Long::reverse),
            Codec.KEY.<Long>map(n -> Key.of("order", n.toString()), k -> Long.valueOf(k.text(1))),
            Codec.KEY.<Long>map(n -> Key.of("order", n % 16, n), key -> key.number(2)),
            Codec.KEY.<Long>map(n -> Key.of("order", n, "total"), key -> key.number(1)))
        .forEach(codec -> {
          assertHasNoRange(codec, 1L, 3L);
          assertHasNoRange(codec, 16L, 160L);
          assertHasNoRange(
              codec.map(OrderId::number, OrderId::new), new OrderId(1), new OrderId(3));
        });
  }

  private <K> void assertHasNoRange(Codec<K> codec, K start, K end) {
    TypedClient<K, String> orders = client.typed(codec, Codec.UTF8);
    orders.put(start, "paid");
    List<ThrowingCallable> calls =
        List.of(
            () -> orders.range(start, end),
            () -> orders.deleteRange(start, end),
            () -> orders.async().range(start, end),
            () -> orders.async().deleteRange(start, end).join(),
            () ->
                orders.transact(tx -> {
                  tx.deleteRange(start, end);
                  return true;
                }));
    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("ordered()");
    }
    assertThat(orders.get(start)).isPresent();
  }

  @Test
  void aCodecThatKeepsTheOrderHasRanges() {
    assertHasRanges(Codec.ORDERED_LONG.map(OrderId::number, OrderId::new), OrderId::new);
    assertHasRanges(Codec.KEY.map(n -> Key.of("invoice", n), key -> (int) key.number(1)), n -> n);
    assertHasRanges(Codec.KEY, n -> Key.of("day", Instant.ofEpochSecond(n), new byte[] {7}));
    assertHasRanges(
        Codec.KEY.map(
            line -> Key.of("user", line.user().name(), "order", line.order().number()),
            key -> new Line(new OrderId(key.number(3)), new User(key.text(1)))),
        n -> new Line(new OrderId(n), ada));
    assertHasRanges(Codec.UTF8, n -> "text/" + (1000 + n));
    assertHasRanges(Codec.BYTES, n -> new byte[] {-1, (byte) n});
    assertHasRanges(
        Codec.ORDERED_LONG.map(LocalDate::toEpochDay, LocalDate::ofEpochDay).ordered(),
        LocalDate::ofEpochDay);
  }

  private <K> void assertHasRanges(Codec<K> codec, IntFunction<K> key) {
    TypedClient<K, Long> typed = client.typed(codec, Codec.LONG);
    IntStream.of(1, 2, 3, 10, 20, 200).forEach(n -> typed.put(key.apply(n), (long) n));

    typed.deleteRange(key.apply(1), key.apply(3));

    assertThat(typed.stream(typed.range(key.apply(0), key.apply(200))).map(TypedEntry::value))
        .containsExactly(3L, 10L, 20L);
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
