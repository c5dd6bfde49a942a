package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** A leader's thread stalls when its entry is in the log, and Ratis has not noted who waits. */
class StalledAppendTest {
  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final CompletableFuture<Void> stalled = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** Ratis asks at that place whether it is to log. */
  private final TurboFilter stall =
      new TurboFilter() {
        @Override
        public FilterReply decide(
            Marker marker, Logger logger, Level level, String text, Object[] values, Throwable t) {
          if (isIn("addPendingRequest") && stalled.complete(null)) {
            released.join();
          }
          return FilterReply.NEUTRAL;
        }
      };

  @AfterEach
  void stop() {
    logging.getTurboFilterList().remove(stall);
  }

  @Test
  void theEntryIsCommittedOnlyAfterwardsAndSoIsAnswered(@TempDir Path directory) throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(
                List.of("n1"), directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(1L))
            .startAll()) {
      cluster.put(1, "first", new byte[1]);
      ShardReplica leader = cluster.replica("n1", 1);
      long committed = leader.state().committedIndex();
      Slice key = Slice.utf8("first");
      Command delete =
          Command.of(new WriteBatch().delete(key)).when(List.of(new Condition.Present(key)));

      logging.addTurboFilter(stall);
      CompletableFuture<CommandResult> result = leader.propose(delete);
      try {
        stalled.join();
        await().until(() -> leader.state().committedIndex() > committed || ratisWaitsToCommit());
        assertThat(leader.state().committedIndex()).isEqualTo(committed);
      } finally {
        released.complete(null);
      }
      assertThat(result.get()).isEqualTo(new CommandResult.Applied(2));
    }
  }

  private static boolean isIn(String method) {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals(method)));
  }

  private static boolean ratisWaitsToCommit() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread ->
            thread.getName().endsWith("-LeaderStateImpl")
                && thread.getState() == Thread.State.BLOCKED);
  }
}
