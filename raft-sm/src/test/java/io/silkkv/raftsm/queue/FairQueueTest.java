package io.silkkv.raftsm.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  /** An item costs its length. */
  private final FairQueue<String> queue = new FairQueue<>(ArrayDeque::new, String::length);

  @Test
  void sendersGetEqualSharesOfTheCostEachInItsOrder() {
    List.of("AAAA", "BBBB", "CCCC").forEach(item -> queue.add("large", item));
    List.of("a", "b", "c", "d", "e").forEach(item -> queue.add(null, item));

    assertThat(queue.sizeOf("large")).isEqualTo(3);
    assertThat(queue.costOf("large")).isEqualTo(12);
    assertThat(queue.drain()).containsExactly("a", "b", "c", "AAAA", "d", "e", "BBBB", "CCCC");
    assertThat(queue.costOf("large")).isZero();
  }

  @Test
  void aSenderGainsNothingByHavingBeenAway() {
    for (int i = 0; i < 100; i++) {
      queue.add("early", "e");
    }
    for (int i = 0; i < 98; i++) {
      queue.remove();
    }
    List.of("l", "l", "l").forEach(item -> queue.add("late", item));

    assertThat(queue.drain()).containsExactly("e", "l", "e", "l", "l");
  }

  @Test
  void newSendersThatKeepComingStarveNobody() {
    queue.add("old", "expensive");
    List<String> served = new ArrayList<>();
    for (int sender = 0; sender < 10; sender++) {
      queue.add(sender, "n");
      served.add(queue.remove());
    }
    assertThat(served).contains("expensive");
  }
}
