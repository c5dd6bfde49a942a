package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class PeerRetriesTest {
  private record Due(long millis, FutureTask<?> task) {}

  private final PriorityQueue<Due> timers =
      new PriorityQueue<>(Comparator.comparingLong(Due::millis));
  private final List<CompletableFuture<String>> attempts = new ArrayList<>();
  private long now;
  private final CompletableFuture<String> call = new PeerRetries(this::after).call(this::send);

  private Future<?> after(Duration delay, Runnable task) {
    Due due = new Due(now + delay.toMillis(), new FutureTask<>(task, null));
    timers.add(due);
    return due.task();
  }

  private CompletableFuture<String> send() {
    attempts.add(new CompletableFuture<>());
    return attempts.getLast();
  }

  private void advanceTo(long millis) {
    while (!timers.isEmpty() && timers.peek().millis() <= millis) {
      now = timers.peek().millis();
      timers.remove().task().run();
    }
    now = millis;
  }

  @Test
  void aSilentServerIsAskedAgainUntilTheDeadline() {
    advanceTo(4_999);
    assertThat(call).isNotDone();
    advanceTo(60_000);
    assertThat(attempts).hasSize(3);
    assertThatThrownBy(() -> call.getNow("")).hasMessageContaining("after 3 attempts: no answer");
  }

  @Test
  void anErrorIsRetriedOnceAfterAShortPause() {
    attempts.get(0).completeExceptionally(new IOException("leader changed"));
    advanceTo(5);
    assertThat(attempts).hasSize(2);
    advanceTo(2_004);
    assertThat(attempts).hasSize(2);
    attempts.get(1).complete("value");
    assertThat(call).isCompletedWithValue("value");
  }

  @Test
  void aLateAnswerCountsAndLeavesNoTimer() {
    advanceTo(3_000);
    attempts.get(0).complete("late");
    assertThat(call).isCompletedWithValue("late");
    assertThat(timers).isNotEmpty().allMatch(due -> due.task().isCancelled());
  }
}
