package io.silkkv.example;

import io.silkkv.client.Codec;
import io.silkkv.client.Key;
import java.time.Instant;
import java.util.UUID;

/** What a customer has ordered, and how far that has come. */
record Order(UUID id, String customer, Instant placed, String item, Status status) {
  /** A service would use its JSON mapper. A key holds a few fields without one. */
  static final Codec<Order> CODEC =
      Codec.KEY.map(
          order -> Key.of(order.id, order.customer, order.placed, order.item, order.status.name()),
          fields ->
              new Order(
                  fields.uuid(0),
                  fields.text(1),
                  fields.instant(2),
                  fields.text(3),
                  Status.valueOf(fields.text(4))));

  enum Status {
    OPEN,
    SHIPPED
  }

  Order shipped() {
    return new Order(id, customer, placed, item, Status.SHIPPED);
  }
}
