package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.resp.Databases.Database;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DatabasesTest {
  private static final List<String> KEYS =
      List.of("", "a", "01/a", "\377", "\377/01/a", "~silkkv/01/a", "turn/");

  @Test
  void storedKeysHaveTheirDocumentedForm() {
    var databases = new Databases("redis/");

    KEYS.forEach(key -> assertThat(databases.first().stored(key)).isEqualTo("redis/" + key));
    assertThat(database(databases, 1).stored("a")).isEqualTo("redis\377/01/a");
    assertThat(databases.named("16")).isNull();
  }

  @Test
  void theRangeOfADatabaseHoldsExactlyItsKeysAlsoBesideOtherGateways() {
    List<Databases> gateways =
        Stream.of("redis/", "redis0", "redis:", "redisÿ/", "a", "b", "é", "è")
            .map(Bytes::utf8)
            .map(Databases::new)
            .toList();
    var stored = new TreeSet<String>();
    for (Databases databases : gateways) {
      stored.add(databases.internal("turn/"));
      databases.all().forEach(database -> stored.addAll(database.stored(KEYS)));
    }

    assertThat(stored).hasSize(gateways.size() * (1 + 16 * KEYS.size()));
    for (Databases databases : gateways) {
      assertThat(within(stored, databases.otherRanges())).hasSize(15 * KEYS.size());
      for (Database database : databases.all()) {
        assertThat(database.stored(KEYS)).map(databases::of).containsOnly(database);
        assertThat(within(stored, List.of(database.range(""))).map(database::key))
            .containsExactlyInAnyOrderElementsOf(KEYS);
      }
    }
  }

  private static Database database(Databases databases, int number) {
    return Objects.requireNonNull(databases.named(Integer.toString(number)));
  }

  private static Stream<String> within(NavigableSet<String> keys, List<StoredRange> ranges) {
    return ranges.stream().flatMap(range -> keys.subSet(range.start(), range.end()).stream());
  }
}
