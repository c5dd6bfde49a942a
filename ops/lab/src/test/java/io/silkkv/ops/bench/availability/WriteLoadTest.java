package io.silkkv.ops.bench.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.EntrySink;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WriteLoadTest {
  private final AtomicLong nanos = new AtomicLong();
  private final BlockingQueue<CompletableFuture<Void>> calls = new LinkedBlockingQueue<>();

  /** Answers when the test says so. */
  private final AsyncLoadTarget target =
      new AsyncLoadTarget() {
        @Override
        public CompletableFuture<Void> put(byte[] key, byte[] value) {
          return new Call();
        }

        @Override
        public CompletableFuture<byte @Nullable []> get(byte[] key) {
          throw new AssertionError("only puts are expected");
        }

        @Override
        public CompletableFuture<Integer> scan(byte[] start, int limit, EntrySink sink) {
          throw new AssertionError("only puts are expected");
        }

        @Override
        public CompletableFuture<Void> delete(byte[] key) {
          throw new AssertionError("only puts are expected");
        }

        @Override
        public void close() {}
      };

  /** Is there for the test only when the load waits for its end, and so learns of it at once. */
  private final class Call extends CompletableFuture<Void> {
    @Override
    public CompletableFuture<Void> whenComplete(BiConsumer<? super Void, ? super Throwable> end) {
      CompletableFuture<Void> result = super.whenComplete(end);
      calls.add(this);
      return result;
    }
  }

  private CompletableFuture<Void> nextCall() throws InterruptedException {
    CompletableFuture<Void> call = calls.poll(30, TimeUnit.SECONDS);
    assertThat(call).as("the next call").isNotNull();
    return call;
  }

  @Test
  void soManyCallsAreUnderWayAndOpenWindowsSeeHowTheyEnd() throws InterruptedException {
    try (WriteLoad load = new WriteLoad(target, 2, 10, 16, nanos::get)) {
      CompletableFuture<Void> first = nextCall();
      CompletableFuture<Void> second = nextCall();
      Window early = load.open();
      nanos.set(TimeUnit.MILLISECONDS.toNanos(300));
      first.complete(null);
      CompletableFuture<Void> third = nextCall();
      assertThat(calls).as("calls beside the two under way").isEmpty();
      load.shut(early);
      Window late = load.open();
      nanos.set(TimeUnit.MILLISECONDS.toNanos(500));
      second.completeExceptionally(new IllegalStateException("no leader"));
      third.complete(null);
      assertThat(early.done()).isEqualTo(1);
      assertThat(early.failed()).isZero();
      assertThat(early.silenceMillis(TimeUnit.MILLISECONDS.toNanos(310))).isEqualTo(300);
      assertThat(late.done()).isEqualTo(1);
      assertThat(late.failed()).isEqualTo(1);
      assertThat(late.silenceMillis(nanos.get())).isEqualTo(200);
      assertThat(load.firstErrors()).singleElement().asString().contains("no leader");
    }
  }
}
