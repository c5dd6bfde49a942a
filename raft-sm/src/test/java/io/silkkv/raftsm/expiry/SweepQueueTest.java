package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class SweepQueueTest {
  @Test
  void lateStepsAndOthersTakeTurnsAndARefusedStepNeverRuns() {
    List<Runnable> tasks = new ArrayList<>();
    List<String> ran = new ArrayList<>();
    SweepQueue queue =
        new SweepQueue(task -> {
          if (tasks.size() == 5) {
            throw new RejectedExecutionException();
          }
          tasks.add(task);
        });
    for (String step : List.of("a", "b", "c", "late 1", "late 2")) {
      assertThat(queue.offer(() -> ran.add(step), step.startsWith("late"))).isTrue();
    }
    assertThat(queue.offer(() -> ran.add("refused"), true)).isFalse();

    tasks.forEach(Runnable::run);

    assertThat(ran).containsExactly("late 1", "a", "late 2", "b", "c");
  }
}
