package io.silkkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeepTogether;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTest {
  private static final List<Class<?>> TYPES =
      List.of(Long.class, Instant.class, UUID.class, byte[].class, String.class);
  private static final int[] CHARACTERS =
      "\0\n !\"#$%&-./019AZabtz\\~\u007f\u00e9\ue000\uffff\ud83d\ude00".codePoints().toArray();

  private final long seed = Long.getLong("silkkv.seed", 1);
  private final Random random = new Random(seed);

  private record Vector(Object part, String stored) {}

  @Test
  void theStoredFormsNeverChangeAndAscend() {
    List<Vector> vectors =
        List.of(
            new Vector(Long.MIN_VALUE, "%H0776627963145224191-9223372036854775808#"),
            new Vector(-17L, "%Y82-17#"),
            new Vector(-1L, "%Z8-1#"),
            new Vector(0L, "%a0#"),
            new Vector(17L, "%b17#"),
            new Vector(Long.MAX_VALUE, "%s9223372036854775807#"),
            new Vector(Instant.MIN, "%t-Q8999999999-1000000000-01-01T00:00:00#"),
            new Vector(Instant.parse("-0001-01-01T00:00:00Z"), "%t-Z8-1-01-01T00:00:00#"),
            new Vector(Instant.parse("0000-01-01T00:00:00Z"), "%t0000-01-01T00:00:00#"),
            new Vector(Instant.parse("2027-01-05T13:30:00Z"), "%t2027-01-05T13:30:00#"),
            new Vector(Instant.parse("2027-01-05T13:30:00.250Z"), "%t2027-01-05T13:30:00.25#"),
            new Vector(Instant.parse("+10000-01-01T00:00:00Z"), "%te10000-01-01T00:00:00#"),
            new Vector(Instant.MAX, "%tj1000000000-12-31T23:59:59.999999999#"),
            new Vector(
                UUID.fromString("7C9E6679-7425-40DE-944B-E07FC1F90AE7"),
                "%u7c9e6679-7425-40de-944b-e07fc1f90ae7#"),
            new Vector(new byte[0], "%x#"),
            new Vector(new byte[] {0, -1}, "%x00ff#"),
            new Vector("", "%z#"),
            new Vector("\0\n", "%z%00%0A#"),
            new Vector("%b17", "%z%25b17#"),
            new Vector("17", "17#"),
            new Vector("ada", "ada#"),
            new Vector("ada #1", "ada%20%231#"),
            new Vector("ada@example.com", "ada@example.com#"),
            new Vector("zoë", "zoë#"));

    for (Vector vector : vectors) {
      assertThat(Key.of(vector.part()).bytes()).asString(UTF_8).isEqualTo(vector.stored());
      assertThat(Key.parse(vector.stored()).parts().get(0)).isEqualTo(vector.part());
    }
    assertThat(vectors.stream().map(vector -> Key.of(vector.part())).toList()).isSorted();
  }

  @Test
  void keysSortAndBeginAsTheirPartsDo() {
    for (int round = 0; round < 20_000; round++) {
      List<Object> one = extended(List.of());
      List<Object> other = extended(one.subList(0, random.nextInt(one.size() + 1)));
      Key first = Key.of(one.toArray());
      Key second = Key.of(other.toArray());
      Comparator<Object> order = KeyTest::compareParts;
      int differs = Arrays.mismatch(one.toArray(), other.toArray(), order);

      assertThat(Integer.signum(first.compareTo(second)))
          .as("seed %d: %s and %s", seed, first, second)
          .isEqualTo(Integer.signum(Arrays.compare(one.toArray(), other.toArray(), order)));
      assertThat(stored(second).startsWith(stored(first)))
          .as("seed %d: %s begins %s", seed, first, second)
          .isEqualTo(differs < 0 || differs == one.size());
      assertThat(Arrays.deepEquals(Key.parse(first.bytes()).parts().toArray(), one.toArray()))
          .as("seed %d: %s", seed, first)
          .isTrue();
    }
  }

  @Test
  void damagedKeysAreRefusedOrAreOtherKeys() {
    for (int round = 0; round < 5_000; round++) {
      byte[] bytes = Key.of(extended(List.of()).toArray()).bytes();
      bytes[random.nextInt(bytes.length)] = (byte) CHARACTERS[random.nextInt(CHARACTERS.length)];
      try {
        assertThat(Key.parse(bytes).bytes()).as("seed %d", seed).isEqualTo(bytes);
      } catch (IllegalArgumentException refused) {
        assertThat(refused).as("seed %d", seed).hasMessageContaining("not made by Key.of");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "#",
        "ada",
        "ada##",
        "a b#",
        "%zada#",
        "a%2D#",
        "%a17#",
        "%b07#",
        "%Z9-0#",
        "%s9223372036854775808#",
        "%xFF#",
        "%t2027-01-05T13:30:00.0#",
        "%t2027-02-30T13:30:00#",
        "a\ud800#"
      })
  void onlyTheOneStoredFormIsParsed(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Key.parse(text))
        .withMessageContaining("not made by Key.of");
  }

  @Test
  void integersOfAllWidthsAreAlike() {
    assertThat(Stream.of((byte) -7, (short) -7, -7).map(Key::of)).containsOnly(Key.of(-7L));
  }

  @Test
  void aWrongPartIsNamedWithItsRemedy() {
    refused("index 1 has the type java.lang.Double: give a String", "a", 1.5);
    refused("index 1 is null", "a", null);
    refused("name()", DayOfWeek.MONDAY);
    refused("and(...)", Key.of("a"), 1);
    refused("surrogate", "\ud83d");
    refused("surrogate", "\ude00\ud83d");
    refused("at least one part");
    Key key = Key.of("order").and("ada", 17);
    assertThat(key.number(2)).isEqualTo(17);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> key.number(1))
        .withMessageContaining("no Long at index 1, but a part of the type String");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> key.text(3))
        .withMessageContaining("parts from 0 to 2");
  }

  @Test
  void keepTogetherCountsParts() {
    KeepTogether rule = KeepTogether.parse("2:#");

    assertThat(rule.cutBefore(stored(Key.of("order", "a#b", 17))))
        .isEqualTo(stored(Key.of("order", "a#b")));
  }

  @Test
  void optionsTakeTheStoredForm() {
    Key first = Key.of("a", 9);
    Key end = Key.of("a", 10);
    ScanOptions narrowed = ScanOptions.prefix(Key.of("a")).from(first).to(end);

    for (ScanOptions range : List.of(narrowed, ScanOptions.range(first, end))) {
      assertThat(range.start().toByteArray()).isEqualTo(first.bytes());
      assertThat(range.end().toByteArray()).isEqualTo(end.bytes());
    }
    assertThat(WatchOptions.key(end).start()).isEqualTo(WatchOptions.key("a#%b10#").start());
    assertThat(WatchOptions.prefix(end).start()).isEqualTo(WatchOptions.prefix("a#%b10#").start());
    assertThat(LockOptions.key(end).keyBytes()).isEqualTo(end.bytes());
  }

  private static void refused(String message, Object... parts) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Key.of(parts))
        .withMessageContaining(message);
  }

  private static ByteString stored(Key key) {
    return ByteString.copyFrom(key.bytes());
  }

  private List<Object> extended(List<Object> first) {
    List<Object> parts = new ArrayList<>(first);
    while (parts.isEmpty() || random.nextBoolean()) {
      parts.add(part());
    }
    return parts;
  }

  /** Of all magnitudes, and often close to each other. */
  private Object part() {
    long number = random.nextLong() >> random.nextInt(64);
    return switch (random.nextInt(6)) {
      case 0 -> number;
      case 1 ->
          Instant.ofEpochSecond(
              number >> 9, random.nextInt(100) * (long) Math.pow(10, random.nextInt(8)));
      case 2 -> new UUID(number, random.nextLong());
      case 3 -> Arrays.copyOf(new byte[] {(byte) number, (byte) (number >> 8)}, random.nextInt(4));
      default -> {
        int[] points =
            random.ints(random.nextInt(4), 0, CHARACTERS.length).map(i -> CHARACTERS[i]).toArray();
        yield new String(points, 0, points.length);
      }
    };
  }

  private static int compareParts(Object one, Object other) {
    int byType = TYPES.indexOf(one.getClass()) - TYPES.indexOf(other.getClass());
    if (byType != 0) {
      return byType;
    } else if (one instanceof Long number) {
      return number.compareTo((Long) other);
    } else if (one instanceof Instant instant) {
      return instant.compareTo((Instant) other);
    } else if (one instanceof UUID uuid) {
      return Arrays.compareUnsigned(bits(uuid), bits((UUID) other));
    } else if (one instanceof byte[] bytes) {
      return Arrays.compareUnsigned(bytes, (byte[]) other);
    }
    return Arrays.compare(
        ((String) one).codePoints().toArray(), ((String) other).codePoints().toArray());
  }

  private static long[] bits(UUID uuid) {
    return new long[] {uuid.getMostSignificantBits(), uuid.getLeastSignificantBits()};
  }
}
