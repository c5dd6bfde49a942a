package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EngineFlushBarrierTest {
  private final EngineFixture node =
      new EngineFixture(new MemFileSystem(), EngineFixture.TINY, BackgroundJobs.inline(), 1);
  private final CompletableFuture<Void> condition = new CompletableFuture<>();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aFlushWaitsForAllConditions() {
    node.engine.flushAfter(condition);
    node.engine.flushAfter(CompletableFuture.allOf());
    LogPosition written = node.put("a", "1");
    CompletableFuture<LogPosition> flush = node.rotate("");
    assertThat(node.engine.flushed()).isEqualTo(LogPosition.NONE);

    condition.complete(null);
    assertThat(flush).isCompletedWithValue(written);
  }

  @Test
  void aFailedConditionFailsTheEngineAndLeavesItsFiles() {
    var cause = new CorruptionException("another engine", -1, "was not flushed");
    node.engine.flushAfter(condition);
    node.put("a", "1");
    CompletableFuture<LogPosition> flush = node.rotate("");

    condition.completeExceptionally(cause);
    assertThat(flush).isCompletedExceptionally();
    assertThat(node.told.failures).containsExactly(cause);
    assertThat(node.engine.flushed()).isEqualTo(LogPosition.NONE);
  }
}
