package io.silkkv.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.Codec;
import io.silkkv.client.Key;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.KvSnapshot;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.TypedClient;
import io.silkkv.client.TypedPage;
import io.silkkv.example.Order.Status;
import io.silkkv.testkit.SilkKvExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("system")
class OrdersIT {
  private static final Instant NOON = Instant.parse("2027-01-05T12:00:00Z");

  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  private final KvClient client = silkkv.client().withDeadline(Duration.ofMinutes(1));
  private final JobQueue shipping =
      new JobQueue(
          client, "shipping", Duration.ofHours(1), new Random(Long.getLong("silkkv.seed", 1)));
  private final Orders orders = new Orders(client, shipping);
  private final ExecutorService threads = Executors.newFixedThreadPool(8);

  /** Orders and indexes lie apart, and a boundary cuts through Ada's open orders. */
  @BeforeAll
  static void split() {
    silkkv.node().split(Key.of("placed").bytes());
    silkkv.node().split(Key.of("status", "OPEN", "ada", new UUID(0, 4)).bytes());
  }

  @BeforeEach
  void empty() {
    client.deleteAll();
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  @Test
  void concurrentOrdersKeepTheLimitOfEachCustomer() {
    List<CompletableFuture<Boolean>> tries =
        IntStream.range(0, 16)
            .mapToObj(
                i -> CompletableFuture.supplyAsync(() -> place(i < 8 ? "ada" : "adam", i), threads))
            .toList();

    assertThat(tries.stream().filter(CompletableFuture::join)).hasSize(6);
    assertThat(orders.withStatus(Status.OPEN, 100))
        .extracting(Order::customer)
        .containsExactly("ada", "ada", "ada", "adam", "adam", "adam");
    assertThat(shipAll()).isEqualTo(6);
    assertThat(place("ada", 16)).isTrue();
  }

  @Test
  void concurrentCustomersBuyExactlyTheStock() {
    orders.restock("tea", 10);

    List<CompletableFuture<Boolean>> tries =
        IntStream.range(0, 24)
            .mapToObj(i ->
                CompletableFuture.supplyAsync(
                    () -> orders.place(new UUID(0, i), "customer " + i, NOON, "tea"), threads))
            .toList();

    assertThat(tries.stream().map(each -> each.handle((placed, failure) -> failure).join()))
        .filteredOn(failure -> failure != null)
        .hasSize(14)
        .allMatch(failure -> failure.getCause() instanceof KvException.BoundExceeded);
    assertThat(client.snapshotGet(Key.of("stock", "tea"), Key.of("ordered")))
        .map(found -> found.orElseThrow().valueText())
        .containsExactly("0", "10");
  }

  @Test
  void threadsStreamThePartsOfOneSnapshot() {
    IntStream.range(0, 30).forEach(i -> place("customer " + i, i));
    ScanOptions all = ScanOptions.prefix(Key.of("order"));
    ScanOptions open = ScanOptions.prefix(Key.of("status", "OPEN"));

    try (KvSnapshot snapshot = client.snapshot(all, open)) {
      assertThat(shipAll()).isEqualTo(30);
      List<ScanOptions> parts = snapshot.split(4);
      assertThat(parts).hasSizeBetween(3, 5);
      assertThat(parts.parallelStream().flatMap(snapshot::stream).map(KvEntry::keyText).toList())
          .hasSize(60)
          .isSorted()
          .doesNotHaveDuplicates();
      assertThat(snapshot.view().count(open)).isEqualTo(30);
    }
    assertThat(client.estimate(ScanOptions.prefix(Key.of("placed"))).keys()).isBetween(15L, 60L);
  }

  @Test
  void anOrderThatIsSentAgainIsPlacedOnce() {
    assertThat(place("ada", 1)).isTrue();
    assertThat(place("ada", 1)).isTrue();

    assertThat(shipAll()).isEqualTo(1);
  }

  @Test
  void aQueryNeverShowsAnOrderOfAnotherStatus() {
    IntStream.range(0, 30).forEach(i -> place("customer " + i, i));

    CompletableFuture<Integer> shipped = CompletableFuture.supplyAsync(this::shipAll, threads);
    do {
      assertThat(orders.withStatus(Status.OPEN, 100))
          .allMatch(order -> order.status() == Status.OPEN);
    } while (!shipped.isDone());

    assertThat(shipped.join()).isEqualTo(30);
    assertThat(orders.withStatus(Status.SHIPPED, 100)).hasSize(30);
    assertThat(client.count(ScanOptions.prefix(Key.of("status")))).isEqualTo(30);
  }

  @Test
  void pagesGoOnAfterASplitAndANewOrderAndStayWithTheirCustomer() {
    place("adam", 99);
    for (int i = 8; i < 12; i++) {
      place("ada", i);
      shipAll();
    }

    TypedPage<Order> first = orders.newestFirst("ada", null, 2);
    String token = first.next().orElseThrow();
    silkkv.node().split(Key.of("placed", "ada", NOON.plusMillis(900)).bytes());
    place("ada", 12);
    TypedPage<Order> second = orders.newestFirst("ada", token, 2);

    assertThat(first.entries()).extracting(Order::item).containsExactly("item 11", "item 10");
    assertThat(second.entries()).extracting(Order::item).containsExactly("item 9", "item 8");
    assertThat(second.next()).isEmpty();
    assertThatThrownBy(() -> orders.newestFirst("adam", token, 2))
        .isInstanceOf(KvException.InvalidRequest.class);
  }

  @Test
  void aTokenAlsoWorksInViewsTransactionsAndSnapshots() {
    IntStream.of(1, 2, 9).forEach(number -> place("ada", number));
    ScanOptions open = ScanOptions.prefix(Key.of("status", "OPEN", "ada"));
    ScanOptions rest = open.after(client.page(open, 1).next().orElseThrow());
    List<KvEntry> expected = client.page(open, 3).entries().subList(1, 3);
    TypedClient<Key, String> index = client.typed(Codec.KEY, Codec.UTF8);

    try (KvScan snapshot = client.scan(rest.snapshot())) {
      assertThat(snapshot).toIterable().containsExactlyElementsOf(expected);
    }
    assertThat(client.<List<KvEntry>>transact(tx -> tx.scan(rest))).isEqualTo(expected);
    assertThat(index.async().read(view -> view.scanAsync(rest)).join())
        .isEqualTo(index.read(view -> view.scan(rest)))
        .isEqualTo(expected.stream().map(index::decode).toList());
  }

  private boolean place(String customer, int number) {
    orders.restock("item " + number, 1);
    return orders.place(
        new UUID(0, number), customer, NOON.plusMillis(100L * number), "item " + number);
  }

  private int shipAll() {
    return IntStream.generate(() -> shipping.work(orders::ship)).takeWhile(done -> done > 0).sum();
  }
}
