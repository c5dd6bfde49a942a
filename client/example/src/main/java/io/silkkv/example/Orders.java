package io.silkkv.example;

import io.silkkv.client.Bound;
import io.silkkv.client.Codec;
import io.silkkv.client.Key;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvPage;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.TypedClient;
import io.silkkv.client.TypedEntry;
import io.silkkv.client.TypedPage;
import io.silkkv.example.Order.Status;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Orders with two indexes, whose entries are keys without values. Thread-safe.
 *
 * <pre>
 * order, ID                      the order
 * placed, CUSTOMER, TIME, ID     a customer's orders by time
 * status, STATUS, CUSTOMER, ID   the orders of a status, and those of one customer among them
 * stock, ITEM                    a quota: how many more may be ordered
 * ordered                        how many orders there have been
 * </pre>
 */
final class Orders {
  static final int MAX_OPEN = 3;

  private final KvClient client;
  private final TypedClient<UUID, Order> orders;
  private final JobQueue shipping;

  Orders(KvClient client, JobQueue shipping) {
    this.client = client;
    this.orders =
        client.typed(Codec.KEY.map(id -> Key.of("order", id), key -> key.uuid(1)), Order.CODEC);
    this.shipping = shipping;
  }

  /**
   * Stores an order, its index entries and the job to ship it, all or none. If the outcome is
   * unknown, call it again with the same id.
   *
   * @return false if the customer has too many open orders
   * @throws KvException.BoundExceeded if the item is sold out
   */
  boolean place(UUID id, String customer, Instant now, String item) {
    Order order = new Order(id, customer, now, item, Status.OPEN);
    ScanOptions open = ScanOptions.prefix(Key.of("status", Status.OPEN.name(), customer));
    return client.transact(tx -> {
      if (orders.in(tx).get(id).isPresent()) {
        return true;
      }
      // If another order enters this range before the commit, the function runs again.
      if (tx.count(open) >= MAX_OPEN) {
        return false;
      }
      orders.in(tx).put(id, order);
      tx.put(Key.of("placed", customer, now, id), "");
      tx.put(statusKey(order), "");
      // These read nothing, so orders of the same item neither conflict nor wait for each other.
      tx.increment(Key.of("stock", item), -1, Bound.atLeast(0));
      tx.increment(Key.of("ordered"), 1);
      shipping.add(tx, id.toString());
      return true;
    });
  }

  /** Lets so many more of an item be ordered. */
  void restock(String item, long count) {
    client.increment(Key.of("stock", item), count);
  }

  /** The handler of the queue's jobs. */
  void ship(KvTransaction tx, String job) {
    Order order = orders.in(tx).get(UUID.fromString(job)).orElseThrow().value();
    orders.in(tx).put(order.id(), order.shipped());
    tx.delete(statusKey(order));
    tx.put(statusKey(order.shipped()), "");
  }

  /** Index and orders are read at one moment, so each order has the status. */
  List<Order> withStatus(Status status, int most) {
    ScanOptions index = ScanOptions.prefix(Key.of("status", status.name())).limit(most);
    return client.read(view -> values(orders.in(view).batchGet(ids(view.scan(index)))));
  }

  /**
   * This index never changes for an order, so it needs no view.
   *
   * @param token from the page before; whatever it is, only this customer's orders are shown
   */
  TypedPage<Order> newestFirst(String customer, @Nullable String token, int size) {
    ScanOptions index = ScanOptions.prefix(Key.of("placed", customer)).reversed().after(token);
    KvPage page = client.page(index, size);
    return new TypedPage<>(values(orders.batchGet(ids(page.entries()))), page.next());
  }

  private static Key statusKey(Order order) {
    return Key.of("status", order.status().name(), order.customer(), order.id());
  }

  private static List<UUID> ids(List<KvEntry> index) {
    return index.stream().map(entry -> Key.parse(entry.key()).uuid(3)).toList();
  }

  private static List<Order> values(List<Optional<TypedEntry<UUID, Order>>> found) {
    return found.stream().map(entry -> entry.orElseThrow().value()).toList();
  }
}
