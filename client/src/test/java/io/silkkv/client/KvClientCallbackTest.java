package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KvClientCallbackTest {
  private final FakeCluster cluster = new FakeCluster(1);
  private final KvClient client = cluster.client(() -> 0);

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aCallbackMayWaitForAnotherCall() {
    assertThat(afterPut(client, () -> client.async().get("a").join()).join()).isPresent();
    assertThat(afterPut(client, () -> client.get("a")).join()).isPresent();
  }

  @Test
  void alsoOnAnExecutorWithOneThreadOrNone() {
    ExecutorService single = Executors.newSingleThreadExecutor();
    try {
      for (Executor executor : List.<Executor>of(single, Runnable::run)) {
        try (KvClient own =
            cluster.client(cluster.withUsualTimeouts().callbackExecutor(executor), () -> 0)) {
          assertThat(afterPut(own, () -> own.async().get("a").join()).join()).isPresent();
        }
      }
    } finally {
      single.shutdown();
    }
  }

  @Test
  void noCallbackThreadOutlivesItsClient() {
    for (int round = 0; round < 20; round++) {
      Thread callbacks;
      try (KvClient own = cluster.client(() -> 0)) {
        callbacks = afterPut(own, Thread::currentThread).join();
      }
      assertThat(callbacks.getName()).isEqualTo("silkkv-client-callbacks");
      assertThat(callbacks.isAlive()).isFalse();
    }
  }

  @Test
  void moreCallbacksThanThreadsMayWaitForDerivedFutures() {
    CountDownLatch gate = new CountDownLatch(1);
    cluster.node("n1").gate(gate);
    List<CompletableFuture<Boolean>> all = new ArrayList<>();
    for (int i = 0; i < 2 * Callbacks.MAX_THREADS; i++) {
      all.add(
          client
              .async()
              .get("a")
              .thenApply(_ ->
                  client
                      .async()
                      .get("b")
                      .handle((found, e) -> e == null || e instanceof KvException.Overloaded)
                      .join()));
    }
    gate.countDown();

    assertThat(all).allMatch(CompletableFuture::join);
  }

  @Test
  void aCallbackThatNeverReturnsStopsNoOtherCall() {
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> never = new CompletableFuture<>();
    var stuck = afterPut(client, () -> entered.complete(true) && never.join());
    entered.join();

    assertThat(client.get("a")).isPresent();
    assertThat(client.async().get("a").thenApply(Optional::isPresent).join()).isTrue();
    assertThat(stuck).isNotDone();
    never.complete(true);
  }

  @Test
  void aFailureReachesDependentActionsUnwrapped() {
    cluster.script((node, call) -> FakeCluster.NO_REPLY);
    var get = client.async().get("a");
    var seen = get.handle((found, failure) -> failure);

    client.close();

    assertThat(seen.join()).isInstanceOf(KvException.Closed.class);
    assertThatThrownBy(get::join).hasCauseInstanceOf(KvException.Closed.class);
  }

  /** The gate makes sure that the action is a callback, and does not run on the caller's thread. */
  private <T> CompletableFuture<T> afterPut(KvClient by, Supplier<T> action) {
    CountDownLatch gate = new CountDownLatch(1);
    cluster.node("n1").gate(gate);
    CompletableFuture<T> result = by.async().put("a", "1").thenApply(version -> action.get());
    gate.countDown();
    return result;
  }
}
