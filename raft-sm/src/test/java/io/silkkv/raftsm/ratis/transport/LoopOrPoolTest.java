package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.junit.jupiter.api.Test;

/** The test plays the event loop, and steps the pool. */
class LoopOrPoolTest {
  private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
  private final List<String> seen = new ArrayList<>();
  private final LoopOrPool callbacks =
      new LoopOrPool(pool::add, failure -> seen.add("failed: " + failure.getMessage()));

  @Test
  void aQuickCallbackStaysOnTheLoopUnlessItWouldOvertakeASlowOne() {
    callbacks.run(() -> true, () -> seen.add("first"));
    callbacks.run(() -> false, () -> seen.add("slow"));
    callbacks.run(() -> true, () -> seen.add("behind it"));
    assertThat(seen).containsExactly("first");

    pool.remove().run();
    callbacks.run(() -> true, () -> seen.add("last"));

    assertThat(seen).containsExactly("first", "slow", "behind it", "last");
    assertThat(pool).isEmpty();
  }

  @Test
  void aCallbackOnThePoolSeesThatItsStreamWasCancelled() {
    try (Context.CancellableContext stream = Context.current().withCancellation()) {
      stream.run(
          () -> callbacks.onPool(() -> seen.add("cancelled " + Context.current().isCancelled())));
    }
    pool.remove().run();

    assertThat(seen).containsExactly("cancelled true");
  }

  @Test
  void aFailureOnThePoolEndsTheStream() {
    callbacks.onPool(() -> {
      throw new IllegalStateException("broken");
    });
    pool.remove().run();

    assertThat(seen).containsExactly("failed: broken");
  }
}
