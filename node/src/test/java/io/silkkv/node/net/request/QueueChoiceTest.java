package io.silkkv.node.net.request;

import static io.silkkv.node.net.request.RequestClass.DISK_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_READ;
import static io.silkkv.node.net.request.RequestClass.LONG_WRITE;
import static io.silkkv.node.net.request.RequestClass.SHORT_READ;
import static io.silkkv.node.net.request.RequestClass.SHORT_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Algorithm 2, with one and two queues for each of its five classes. */
class QueueChoiceTest {
  @RegisterExtension final Seeded seeded = new Seeded();

  private static final List<RequestClass> FIVE =
      List.of(SHORT_WRITE, SHORT_READ, LONG_WRITE, LONG_READ, DISK_READ);

  private static final List<RequestClass> EIGHT =
      List.of(
          SHORT_READ,
          SHORT_READ,
          SHORT_WRITE,
          LONG_READ,
          LONG_READ,
          LONG_WRITE,
          DISK_READ,
          DISK_READ);

  @Test
  void anEmptyQueueOfTheOwnClassComesFirst() {
    assertThat(choose(EIGHT, SHORT_READ, 3, 0, 0, 0, 0, 0, 0, 0)).isEqualTo(1);
    assertThat(choose(EIGHT, DISK_READ, 0, 0, 0, 0, 0, 0, 2, 0)).isEqualTo(7);
  }

  @Test
  void whenAllAreFullTheShortestOfTheOwnClassIsTaken() {
    assertThat(choose(EIGHT, SHORT_READ, 5, 4, 1, 1, 1, 1, 1, 1)).isEqualTo(1);
    assertThat(choose(EIGHT, LONG_READ, 1, 1, 1, 9, 8, 1, 1, 1)).isEqualTo(4);
  }

  @Test
  void anEmptyQueueOfACostlierClassIsStolenTheCheapestFirst() {
    assertThat(choose(EIGHT, SHORT_READ, 1, 1, 0, 1, 1, 0, 0, 0)).isEqualTo(5);
    assertThat(choose(EIGHT, SHORT_READ, 1, 1, 0, 1, 1, 1, 1, 0)).isEqualTo(7);
    assertThat(choose(EIGHT, LONG_WRITE, 0, 0, 0, 0, 0, 1, 1, 0)).isEqualTo(7);
  }

  @Test
  void nobodyStealsFromTheCheaperOrTheEquallyCheap() {
    assertThat(choose(EIGHT, DISK_READ, 0, 0, 0, 0, 0, 0, 3, 2)).isEqualTo(7);
    assertThat(choose(FIVE, LONG_READ, 0, 0, 0, 2, 1)).isEqualTo(3);
    assertThat(choose(FIVE, SHORT_WRITE, 2, 0, 1, 1, 1)).isEqualTo(0);
  }

  @Test
  void aClassWithoutAQueueIsAMistake() {
    assertThatThrownBy(() -> choose(List.of(DISK_READ), SHORT_READ, 0))
        .hasMessageContaining("SHORT_READ");
  }

  @Test
  void itIsTheAlgorithmOfThePaperForAllLengths() {
    RandomGenerator random = seeded.random();
    for (int round = 0; round < 20_000; round++) {
      List<RequestClass> queues = new ArrayList<>(FIVE);
      int more = random.nextInt(5);
      for (int i = 0; i < more; i++) {
        queues.add(FIVE.get(random.nextInt(5)));
      }
      int[] lengths = queues.stream().mapToInt(queue -> random.nextInt(3)).toArray();
      RequestClass wanted = FIVE.get(random.nextInt(5));

      int chosen = new QueueChoice(queues).choose(wanted, queue -> lengths[queue]);

      assertThat(allowed(queues, wanted, lengths))
          .as("%s into %s with lengths %s", wanted, queues, lengths)
          .contains(chosen);
    }
  }

  /** Line by line what research and paper say; several queues may be right. */
  private static List<Integer> allowed(
      List<RequestClass> queues, RequestClass wanted, int[] lengths) {
    List<Integer> own =
        IntStream.range(0, lengths.length).filter(i -> queues.get(i) == wanted).boxed().toList();
    List<Integer> empty =
        IntStream.range(0, lengths.length).filter(i -> lengths[i] == 0).boxed().toList();
    int least = own.stream().mapToInt(i -> lengths[i]).min().orElseThrow();
    List<Integer> shortest = own.stream().filter(i -> lengths[i] == least).toList();
    if (own.stream().anyMatch(empty::contains)) {
      return own.stream().filter(empty::contains).toList();
    }
    if (empty.isEmpty()) {
      return shortest;
    }
    List<Integer> upward = empty.stream().filter(i -> wanted.cheaperThan(queues.get(i))).toList();
    return upward.isEmpty() ? shortest : upward;
  }

  private static int choose(List<RequestClass> queues, RequestClass wanted, int... lengths) {
    return new QueueChoice(queues).choose(wanted, queue -> lengths[queue]);
  }
}
