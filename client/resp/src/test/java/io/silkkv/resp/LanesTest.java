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
class LanesTest {
  private final EventLoop loop = new DefaultEventLoop();
  private final Lanes lanes = new Lanes(loop);
  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  @AfterEach
  void stop() {
    gate.complete(null);
    lanes.close();
    var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private Function<Effort, String> taking(long steps) {
    return effort -> {
      effort.spend(steps);
      return loop.inEventLoop() ? "loop" : Thread.currentThread().getName();
    };
  }

  private CompletableFuture<String> start(Supplier<CompletableFuture<String>> play) {
    var started = new AtomicReference<CompletableFuture<String>>();
    CompletableFuture.runAsync(() -> started.set(play.get()), loop).join();
    return started.get();
  }

  /** Returns when the play is under way. It ends once the gate opens. */
  private CompletableFuture<String> startStuck(long bytes, long steps) {
    var begun = new CompletableFuture<Void>();
    Function<Effort, String> stuck =
        taking(steps)
            .andThen(
                thread -> {
                  begun.complete(null);
                  gate.join();
                  return thread;
                });
    CompletableFuture<String> played = start(() -> lanes.play(bytes, stuck));
    begun.join();
    return played;
  }

  @Test
  void shorterPlaysPassLongerOnes() {
    CompletableFuture<String> stuck = startStuck(0, Lanes.MAX_STEPS);
    for (int i = 0; i < 8; i++) {
      var unused = start(() -> lanes.play(0, taking(Lanes.MAX_STEPS)));
    }

    assertThat(start(() -> lanes.play(0, taking(Lanes.LOOP_STEPS))).join()).isEqualTo("loop");
    assertThat(start(() -> lanes.play(0, taking(Lanes.MIDDLE_STEPS))).join()).contains("middle");
    gate.complete(null);
    assertThat(stuck.join()).contains("long");
  }

  @Test
  void aPlayBeyondTheLastLaneIsRefusedUnlessItsWriteIsApplied() {
    assertThatThrownBy(start(() -> lanes.play(0, taking(Lanes.MAX_STEPS + 1)))::join)
        .hasMessageContaining("split it");
    assertThat(start(() -> lanes.replay(taking(Lanes.MAX_STEPS + 1))).join()).contains("long");
  }

  @Test
  void aLaneThatHoldsTooMuchTakesNoMoreValues() {
    CompletableFuture<String> stuck = startStuck(Lanes.MAX_HELD_BYTES + 1, Lanes.MIDDLE_STEPS);

    assertThatThrownBy(start(() -> lanes.play(1, taking(Lanes.MIDDLE_STEPS)))::join)
        .matches(Refusal::isOverload);
    assertThat(start(() -> lanes.replay(taking(Lanes.MIDDLE_STEPS))).join()).contains("middle");
    gate.complete(null);
    stuck.join();
    assertThat(start(() -> lanes.play(1, taking(Lanes.MIDDLE_STEPS))).join()).contains("middle");
  }
}
