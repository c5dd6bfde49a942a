package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import java.nio.CharBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GlobTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  @Test
  void longPatternsMatchWhatTheirExpressionDoes() {
    var random = new SplittableRandom(seeded.seed());
    for (int round = 0; round < 2000; round++) {
      var pattern = new StringBuilder();
      var text = new StringBuilder();
      int length = random.nextInt(200);
      for (int i = 0; i < length; i++) {
        char letter = random.nextBoolean() ? 'a' : '\377';
        boolean star = random.nextInt(length) < 2;
        pattern.append(star ? '*' : random.nextInt(5) == 0 ? '?' : letter);
        boolean odd = star || random.nextInt(length) == 0;
        text.append(String.valueOf(letter).repeat(odd ? random.nextInt(3) : 1));
      }
      String expression = pattern.toString().replace("?", ".").replace("*", ".*");

      assertThat(new Glob(pattern.toString()).matches(text))
          .as("%s on %s", pattern, text)
          .isEqualTo(text.toString().matches(expression));
    }
  }

  @Test
  void thePrefixEndsAtTheFirstChoice() {
    assertThat(new Glob("a\\*[b]c*d").prefix()).isEqualTo("a*bc");
    assertThat(new Glob("a?c").prefix()).isEqualTo("a");
    assertThat(new Glob("*a").prefix()).isEmpty();
  }

  @Test
  void eachByteIsReadOnce() {
    var reads = new AtomicLong();
    CharSequence text =
        new CharSequence() {
          @Override
          public int length() {
            return 10_000;
          }

          @Override
          public char charAt(int index) {
            reads.incrementAndGet();
            return 'a';
          }

          @Override
          public CharSequence subSequence(int start, int end) {
            return CharBuffer.wrap(this, start, end);
          }

          @Override
          public String toString() {
            return "a".repeat(length());
          }
        };

    assertThat(new Glob("*" + "a".repeat(1000) + "b").matches(text)).isFalse();
    assertThat(reads).hasValue(text.length());
  }
}
