package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Plays that say on which thread they have ended. */
class ExecutionTiersTest {
  private final EventLoop loop = new DefaultEventLoop();
  private final ExecutionTiers tiers = new ExecutionTiers(loop);
  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  @AfterEach
  void stop() {
    gate.complete(null);
    tiers.close();
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private Function<WorkBudget, String> taking(long steps) {
    return effort -> {
      effort.spend(steps);
      return loop.inEventLoop() ? "loop" : Thread.currentThread().getName();
    };
  }

  private CompletableFuture<String> start(Supplier<CompletableFuture<String>> execute) {
    var started = new AtomicReference<CompletableFuture<String>>();
    CompletableFuture.runAsync(() -> started.set(execute.get()), loop).join();
    return started.get();
  }

  /** Returns when the play is under way. It ends once the gate opens. */
  private CompletableFuture<String> startStuck(long bytes, long steps) {
    var begun = new CompletableFuture<Void>();
    Function<WorkBudget, String> stuck =
        taking(steps)
            .andThen(thread -> {
              begun.complete(null);
              gate.join();
              return thread;
            });
    CompletableFuture<String> played = start(() -> tiers.execute(bytes, stuck));
    begun.join();
    return played;
  }

  @Test
  void shorterWorkPassesLongerWork() {
    CompletableFuture<String> stuck = startStuck(0, ExecutionTiers.MAX_STEPS);
    for (int i = 0; i < 8; i++) {
      var _ = start(() -> tiers.execute(0, taking(ExecutionTiers.MAX_STEPS)));
    }

    assertThat(start(() -> tiers.execute(0, taking(ExecutionTiers.LOOP_STEPS))).join())
        .isEqualTo("loop");
    assertThat(start(() -> tiers.execute(0, taking(ExecutionTiers.MIDDLE_STEPS))).join())
        .contains("middle");
    gate.complete(null);
    assertThat(stuck.join()).contains("long");
  }

  @Test
  void workBeyondTheLastTierIsRefusedUnlessItsWriteIsApplied() {
    assertThatThrownBy(start(() -> tiers.execute(0, taking(ExecutionTiers.MAX_STEPS + 1)))::join)
        .hasMessageContaining("split it");
    assertThat(start(() -> tiers.executeAgain(taking(ExecutionTiers.MAX_STEPS + 1))).join())
        .contains("long");
  }

  @Test
  void aTierThatHoldsTooMuchTakesNoMoreValues() {
    CompletableFuture<String> stuck =
        startStuck(ExecutionTiers.MAX_HELD_BYTES + 1, ExecutionTiers.MIDDLE_STEPS);

    assertThatThrownBy(start(() -> tiers.execute(1, taking(ExecutionTiers.MIDDLE_STEPS)))::join)
        .matches(Refusal::isOverload);
    assertThat(start(() -> tiers.executeAgain(taking(ExecutionTiers.MIDDLE_STEPS))).join())
        .contains("middle");
    gate.complete(null);
    stuck.join();
    assertThat(start(() -> tiers.execute(1, taking(ExecutionTiers.MIDDLE_STEPS))).join())
        .contains("middle");
  }
}
