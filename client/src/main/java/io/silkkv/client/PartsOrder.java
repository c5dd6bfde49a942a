package io.silkkv.client;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a range means the same after a codec has mapped its bounds to {@link Key}s.
 *
 * <p>Keys sort by their parts, but a mapping may compute the parts: a number as text, negated, or
 * behind its hash. So the parts from the first in which the bounds differ must be the application's
 * own values, unchanged: the bound itself, or the components of its record. The stored range then
 * holds no key whose values lie outside of the bounds. The parts before those only name the range.
 */
final class PartsOrder {
  private PartsOrder() {}

  /**
   * @param codec one that is built on {@link Codec#KEY}
   */
  static <K> boolean isKept(Codec<K> codec, K start, K end) {
    List<Object> first = Key.parse(codec.encode(start)).parts();
    List<Object> last = Key.parse(codec.encode(end)).parts();
    int shared = 0;
    while (shared < Math.min(first.size(), last.size())
        && Objects.deepEquals(first.get(shared), last.get(shared))) {
      shared++;
    }
    return areValuesOf(start, first.subList(shared, first.size()))
        && areValuesOf(end, last.subList(shared, last.size()))
        && !isScattered(codec, first, last, shared);
  }

  /** Each value counts once, because a small number equals its own remainder. */
  private static boolean areValuesOf(Object bound, List<Object> parts) {
    List<Object> missing = new ArrayList<>(parts);
    strike(bound, missing);
    return missing.isEmpty();
  }

  private static void strike(@Nullable Object value, List<Object> parts) {
    switch (value) {
      case null -> {}
      case Key key -> key.parts().forEach(part -> strike(part, parts));
      case Record record -> {
        for (RecordComponent component : record.getClass().getRecordComponents()) {
          strike(read(component.getAccessor(), record), parts);
        }
      }
      default -> {
        Object stored = KeyPart.isInteger(value) ? (Object) ((Number) value).longValue() : value;
        parts.stream()
            .filter(part -> Objects.deepEquals(part, stored))
            .findFirst()
            .ifPresent(parts::remove);
      }
    }
  }

  /** Null if the record's module hides it. */
  private static @Nullable Object read(Method accessor, Record record) {
    try {
      return accessor.trySetAccessible() ? accessor.invoke(record) : null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot read a bound of the range: " + accessor, e);
    }
  }

  /**
   * Whether the number after the start is stored under other first parts. Round bounds often share
   * a remainder, so that a bucket looks like a name, and the range would miss the other buckets.
   */
  private static <K> boolean isScattered(
      Codec<K> codec, List<Object> first, List<Object> last, int shared) {
    if (shared == Math.min(first.size(), last.size())
        || !(first.get(shared) instanceof Long from && last.get(shared) instanceof Long to)
        || from >= to) {
      return false;
    }
    Object[] parts = first.toArray();
    parts[shared] = from + 1;
    Key next = Key.of(parts);
    try {
      return !Key.parse(codec.encode(codec.decode(next.bytes()))).equals(next);
    } catch (RuntimeException noKeyOfTheApplication) {
      return false;
    }
  }
}
