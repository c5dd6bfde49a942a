package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The stored format of hashes, and changes and scans on top of it. */
class HashValueTest {
  private static final String HEAD = "\377RESP\0h";

  @RegisterExtension final Seeded seeded = new Seeded();

  private final WorkBudget effort = new WorkBudget(Long.MAX_VALUE);

  private HashValue decode(byte[] stored) {
    return (HashValue) new StoredValue(stored).decode(effort);
  }

  private static List<Map.Entry<String, String>> entries(HashValue hash) {
    List<Map.Entry<String, String>> entries = new ArrayList<>();
    hash.forEach((field, value) -> entries.add(Map.entry(field.toString(), value.toString())));
    return entries;
  }

  @Test
  void theStoredBytesStayAsTheyAre() {
    String stored = HEAD + "\0\0\0\1b\0\0\0\2\377x" + "\0\0\0\0\0\0\0\0";
    var hash = new HashValue(Fields.NONE, effort);
    hash.put("b", "\377x");
    hash.put("", "");

    assertThat(Bytes.text(hash.encode())).isEqualTo(stored);
    assertThat(entries(decode(Bytes.of(stored))))
        .containsExactly(Map.entry("b", "\377x"), Map.entry("", ""));
  }

  @Test
  void ofAFieldThatIsStoredTwiceTheLastValueCounts() {
    String stored = HEAD + "\0\0\0\1a\0\0\0\1x" + "\0\0\0\1b\0\0\0\1y" + "\0\0\0\1a\0\0\0\1z";

    assertThat(entries(decode(Bytes.of(stored))))
        .containsExactly(Map.entry("a", "z"), Map.entry("b", "y"));
  }

  @Test
  void aMalformedHashIsRefused() {
    for (String items : List.of("", "\0", "\0\0\0\1a", "\0\0\0\0\0\0\0\1", "\377\0\0\0\0\0\0\0")) {
      assertThatThrownBy(() -> decode(Bytes.of(HEAD + items))).hasMessageContaining("format");
    }
  }

  @Test
  void itBehavesLikeAnOrderedMap() {
    var random = new SplittableRandom(seeded.seed());
    Map<String, String> model = new LinkedHashMap<>();
    var hash = new HashValue(Fields.NONE, effort);
    for (int step = 0; step < 20_000; step++) {
      String field = "\351" + random.nextInt(200);
      assertThat(Objects.toString(hash.get(field), null)).isEqualTo(model.get(field));
      if (random.nextInt(3) == 0) {
        assertThat(hash.remove(field)).isEqualTo(model.remove(field) != null);
      } else {
        String value = "v".repeat(random.nextInt(300));
        assertThat(hash.putAll(Map.of(field, value)) == 1)
            .isEqualTo(model.put(field, value) == null);
      }
      if (random.nextInt(100) == 0 && !model.isEmpty()) {
        assertThat(hash.size()).isEqualTo(model.size());
        assertThat(entries(hash)).isEqualTo(List.copyOf(model.entrySet()));
        hash = decode(hash.encode());
      }
    }
  }

  @Test
  void aScanReturnsEachLastingFieldOnceWhileOthersComeAndGo() {
    var random = new SplittableRandom(seeded.seed());
    var hash = new HashValue(Fields.NONE, effort);
    for (int i = 0; i < 2000; i++) {
      hash = i == 1000 ? decode(hash.encode()) : hash;
      hash.put("lasting" + i, "v");
    }
    Set<String> seen = new HashSet<>();
    long cursor = 0;
    do {
      List<String> page = new ArrayList<>();
      cursor = hash.scan(cursor, 10, (field, value) -> page.add(field.toString()));
      assertThat(page).hasSizeLessThanOrEqualTo(20);
      for (String field : page) {
        assertThat(hash.get(field)).isNotNull();
        assertThat(seen.add(field)).isTrue();
      }
      hash.put("passing" + random.nextInt(50), "v");
      hash.remove("passing" + random.nextInt(50));
      hash = random.nextInt(60) == 0 ? decode(hash.encode()) : hash;
    } while (cursor != 0);

    assertThat(seen).filteredOn(field -> field.startsWith("lasting")).hasSize(2000);
  }

  /** A cursor may go to a gateway of another release. */
  @Test
  void theRankOfAFieldIsFixed() {
    assertThat(Fields.rank("123456789")).isEqualTo(0xE3069283L);
  }
}
