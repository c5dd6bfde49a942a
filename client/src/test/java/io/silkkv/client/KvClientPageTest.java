package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvClientPageTest {
  private static final Key ADA = Key.of("order", "ada");
  private static final ScanOptions ORDERS = ScanOptions.prefix(ADA);

  private final FakeCluster cluster = new FakeCluster(1, ADA.and(6).toString());
  private final KvClient client = cluster.client(() -> 0);
  private final List<String> keys =
      IntStream.range(0, 12).mapToObj(i -> ADA.and(i).toString()).toList();

  @BeforeEach
  void fill() {
    keys.forEach(key -> cluster.put(key, "v"));
    for (String other : List.of("ad", "ada ", "adam")) {
      cluster.put(Key.of("order", other, 1).toString(), "secret");
    }
    cluster.pageEntries(4);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 5, 6, 12, 13, Integer.MAX_VALUE})
  void pagesCoverTheRangeAndOnlyTheLastHasNoToken(int size) {
    for (ScanOptions options : List.of(ORDERS, ORDERS.reversed())) {
      List<String> seen = new ArrayList<>();
      String token = null;
      do {
        KvPage page = client.page(options.after(token), size);
        assertThat(client.async().page(options.after(token), size).join()).isEqualTo(page);
        assertThat(page.entries()).isNotEmpty().hasSize(Math.min(size, 12 - seen.size()));
        seen.addAll(page.map(KvEntry::keyText).entries());
        token = page.next().orElse(null);
      } while (token != null);
      if (options.isReverse()) {
        Collections.reverse(seen);
      }
      assertThat(seen).isEqualTo(keys);
    }
    KvPage none = client.page(ScanOptions.prefix("none"), size);
    assertThat(none.entries()).isEmpty();
    assertThat(none.next()).isEmpty();
  }

  @Test
  void aTokenOutlastsItsClientItsShardAndItsKey() {
    String token = client.page(ORDERS.reversed(), 2).next().orElseThrow();
    client.delete(ADA.and(10));
    cluster.split(keys.get(9));

    try (KvClient other = cluster.client(() -> 0)) {
      assertThat(other.page(ORDERS.after(token).reversed(), 2).map(KvEntry::keyText).entries())
          .containsExactly(keys.get(9), keys.get(8));
    }
  }

  @Test
  void theTextOfATokenNeverChanges() {
    assertThat(ORDERS.reversed().tokenAfter(new byte[] {'k', -5, -1})).isEqualTo("AQFr-_8UbCBU");
  }

  @Test
  void aTokenOfAnotherScanIsRefused() {
    String ascending = client.page(ORDERS, 2).next().orElseThrow();
    String descending = client.page(ORDERS.reversed(), 2).next().orElseThrow();

    refused(ORDERS.after(descending), "other direction");
    refused(ORDERS.after(ascending).reversed(), "other direction");
    for (ScanOptions options : List.of(ORDERS, ORDERS.reversed())) {
      for (String foreign : List.of("\0", "order#ad#", "order#ada$", "order#adam#", "z")) {
        ScanOptions forged = options.after(options.tokenAfter(foreign.getBytes(UTF_8)));
        refused(forged, "another range");
        assertThat(forged.start().toStringUtf8()).isGreaterThanOrEqualTo("order#ada#");
        assertThat(forged.end().toStringUtf8()).isLessThanOrEqualTo("order#ada$");
      }
    }
  }

  @Test
  void aDamagedTokenIsRefusedAndAnEmptyOneIsTheFirstPage() {
    String token = client.page(ORDERS, 2).next().orElseThrow();
    List<String> damaged = new ArrayList<>(List.of(" ", "null", "ä", "A".repeat(100_000)));
    damaged.add(ORDERS.tokenAfter(new byte[0]));
    damaged.add(ORDERS.tokenAfter(new byte[Limits.MAX_KEY_BYTES + 1]));
    for (int i = 1; i < token.length() - 1; i++) {
      damaged.add(token.substring(0, i));
      damaged.add(
          token.substring(0, i) + (token.charAt(i) == 'A' ? 'B' : 'A') + token.substring(i + 1));
    }

    for (String text : damaged) {
      assertThatThrownBy(() -> ORDERS.after(text))
          .isInstanceOf(KvException.InvalidRequest.class)
          .hasMessageContaining("damaged");
    }
    assertThat(client.page(ORDERS.after(token).after(""), 2)).isEqualTo(client.page(ORDERS, 2));
  }

  @Test
  void aPageEndsAtFourMiB() {
    cluster.pageEntries(1);
    keys.subList(0, 5).forEach(key -> cluster.put(key, "v".repeat(1 << 20)));

    KvPage page = client.page(ORDERS, 100);

    assertThat(page.entries()).hasSize(4);
    assertThat(client.async().page(ORDERS, 100).join()).isEqualTo(page);
    assertThat(client.page(ORDERS.after(page.next().orElseThrow()), 100).entries()).hasSize(8);
  }

  @Test
  void aPageNeedsASizeAndNoLimit() {
    assertThatThrownBy(() -> client.page(ORDERS, 0)).hasMessageContaining("1 or more but is 0");
    refused(ORDERS.limit(5), "leave limit(...) out");
  }

  @Test
  void pagesCannotBeASnapshot() {
    refused(ORDERS.snapshot(), "leave snapshot() out");
    refused(ORDERS.snapshotUntilClosed(), "leave snapshot() out");
  }

  private void refused(ScanOptions options, String why) {
    assertThatThrownBy(() -> client.page(options, 2))
        .isInstanceOf(KvException.InvalidRequest.class)
        .hasMessageContaining(why);
    assertThatThrownBy(client.async().page(options, 2)::join)
        .hasCauseInstanceOf(KvException.InvalidRequest.class);
  }
}
