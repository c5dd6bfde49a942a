package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.resp.Databases.Database;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabasesTest {
  /** In order. */
  private static final List<String> KEYS =
      List.of(
          "",
          "a",
          "~",
          "~silkkv/",
          "~silkkv/00/a",
          "~silkkv/01/a",
          "~silkkv/turn/",
          "~silkkv0",
          "\377");

  @Test
  void storedKeysHaveTheirDocumentedForm() {
    var databases = new Databases("redis/");

    assertThat(databases.first().stored("a")).isEqualTo("redis/a");
    assertThat(databases.first().stored("~silkkv/a")).isEqualTo("redis/~silkkv/00/~silkkv/a");
    assertThat(database(databases, 1).stored("a")).isEqualTo("redis/~silkkv/01/a");
    assertThat(databases.named("16")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis/", ""})
  void theRangesOfADatabaseHoldExactlyItsKeys(String prefix) {
    var databases = new Databases(prefix);
    List<Database> all =
        IntStream.range(0, Databases.COUNT).mapToObj(i -> database(databases, i)).toList();
    var stored = new TreeSet<>(Set.of(databases.internal("turn/")));
    all.forEach(database -> stored.addAll(database.stored(KEYS)));

    assertThat(within(stored, databases.ranges())).hasSize(Databases.COUNT * KEYS.size());
    for (Database database : all) {
      assertThat(database.stored(KEYS)).map(databases::of).containsOnly(database);
      for (String common : KEYS) {
        for (String from : KEYS) {
          assertThat(within(stored, database.ranges(common, from)).map(database::key).toList())
              .isEqualTo(
                  KEYS.stream()
                      .filter(key -> key.startsWith(common) && key.compareTo(from) >= 0)
                      .toList());
        }
      }
    }
  }

  private static Database database(Databases databases, int number) {
    return Objects.requireNonNull(databases.named(Integer.toString(number)));
  }

  private static Stream<String> within(NavigableSet<String> keys, List<KeyRange> ranges) {
    return ranges.stream()
        .map(
            range ->
                range.end().isEmpty()
                    ? keys.tailSet(range.start())
                    : keys.subSet(range.start(), range.end()))
        .flatMap(Set::stream);
  }
}
