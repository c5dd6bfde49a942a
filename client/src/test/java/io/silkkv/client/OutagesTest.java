package io.silkkv.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutagesTest {
  private static final Need DOWN = new Need(Need.Kind.WRITE, 2);
  private static final Need OTHER = new Need(Need.Kind.WRITE, 3);

  private final Outages outages = new Outages();

  /** Each need fails ten times a second. Returns the seconds at which a connection is left. */
  private List<Long> fail(long fromSecond, long toSecond, Need... needs) {
    List<Long> left = new ArrayList<>();
    for (long millis = fromSecond * 1000; millis < toSecond * 1000; millis += 100) {
      for (Need need : needs) {
        if (outages.failed(need, 0, MILLISECONDS.toNanos(millis))) {
          outages.retired(MILLISECONDS.toNanos(millis));
          left.add(millis / 1000);
        }
      }
    }
    return left;
  }

  @Test
  void groupsThatAreDownEverywhereCostEverFewerConnections() {
    assertThat(fail(0, 40, DOWN, OTHER)).containsExactly(2L, 2L, 2L, 3L, 5L, 9L, 17L, 25L, 33L);
  }

  @Test
  void aLongOutageDelaysNoEscapeFromAnother() {
    fail(0, 34, DOWN);

    assertThat(fail(34, 38, DOWN, OTHER)).startsWith(36L, 36L);
  }

  @Test
  void anAnswerEndsOnlyItsOwnOutage() {
    fail(0, 2, DOWN, OTHER);
    outages.served(OTHER);

    assertThat(fail(2, 3, OTHER)).isEmpty();
    assertThat(fail(2, 3, DOWN)).isNotEmpty();
  }

  @Test
  void anAvoidedAddressGetsAnotherChance() {
    fail(0, 3, DOWN);

    assertThat(outages.avoids(DOWN, MILLISECONDS.toNanos(3_000))).isTrue();
    assertThat(outages.avoids(OTHER, MILLISECONDS.toNanos(3_000))).isFalse();
    assertThat(outages.avoids(DOWN, MILLISECONDS.toNanos(8_000))).isFalse();
  }
}
