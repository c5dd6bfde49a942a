package io.silkkv.node.serve.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
  private static ByteString hex(String digits) {
    return ByteString.fromHex(digits);
  }

  @Test
  void agreesWithTestingEachKey() {
    // Longer and more varied than the bounds, so that each gap between two bounds has a key.
    List<ByteString> keys = words(List.of("00", "01", "02", "ff"), 3);
    List<ByteString> bounds = words(List.of("00", "01", "ff"), 2);
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 200; round++) {
      List<ByteString> prefixes =
          random.ints(round % 6, 0, bounds.size()).mapToObj(bounds::get).toList();
      Predicate<ByteString> granted = key -> prefixes.stream().anyMatch(key::startsWith);
      KeyRanges ranges = new KeyRanges(prefixes);
      assertThat(keys).allMatch(key -> ranges.contains(key) == granted.test(key));
      ByteString start = bounds.get(random.nextInt(bounds.size()));
      for (ByteString end : bounds) {
        boolean all =
            keys.stream().filter(key -> KeyOrder.inRange(key, start, end)).allMatch(granted);
        assertThat(ranges.covers(start, end))
            .as("round %d", round)
            .isEqualTo(all && granted.test(start));
      }
    }
  }

  private static List<ByteString> words(List<String> letters, int longest) {
    List<ByteString> words = new ArrayList<>(List.of(ByteString.EMPTY));
    for (int i = 0; words.get(i).size() < longest; i++) {
      for (String letter : letters) {
        words.add(words.get(i).concat(hex(letter)));
      }
    }
    return words;
  }
}
