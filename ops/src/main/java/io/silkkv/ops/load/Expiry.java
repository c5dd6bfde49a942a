package io.silkkv.ops.load;

import io.silkkv.engine.api.Quantities;
import io.silkkv.router.Limits;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;

/** When the key of a record expires. */
public sealed interface Expiry {
  /** The members of JSON, or columns of CSV, that hold one. */
  Set<String> FIELDS = Set.of("ttl_millis", "expires_at");

  /** The TTL of a key that is stored now; not positive when it has ended. */
  Duration left(Instant now);

  /** At a date. */
  record At(Instant date) implements Expiry {
    @Override
    public Duration left(Instant now) {
      return Duration.between(now, date);
    }

    /** Part of the {@link LoadLine#fingerprint}. */
    @Override
    public String toString() {
      return date.toString();
    }
  }

  /** So long after the record is loaded. */
  record After(Duration ttl) implements Expiry {
    @Override
    public Duration left(Instant now) {
      return ttl;
    }

    /** Part of the {@link LoadLine#fingerprint}. */
    @Override
    public String toString() {
      return ttl.toString();
    }
  }

  /**
   * @param field one of {@link #FIELDS}
   * @throws IllegalArgumentException with a reason for the author of the file
   */
  static Expiry parse(String field, String text) {
    if (field.equals("ttl_millis")) {
      String rule = "\"ttl_millis\" is not a whole number from 1 ms to 100 years";
      long millis;
      try {
        millis = Quantities.whole(text);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            rule + ": " + HeaderHeuristics.show(List.of(String.valueOf(e.getMessage()))), e);
      }
      if (Limits.checkTtl(field, millis) != null) {
        throw new IllegalArgumentException(rule + "; leave it out for no TTL");
      }
      return new After(Duration.ofMillis(millis));
    }
    try {
      return new At(Instant.parse(text));
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "\"expires_at\" is not a time such as 2030-01-31T14:07:00Z", e);
    }
  }
}
