package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.host.HostedGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Answers a leader's notice that this replica needs a snapshot: has the group fetch a checkpoint,
 * and tells Ratis once its log can take the install. Ratis calls it under its lock.
 */
final class SnapshotInstaller {
  private static final Duration LOG_POLL = Duration.ofMillis(10);

  private final DivisionLookup ratis;
  private final LongSupplier durableIndex;
  private final Function<Duration, Executor> later;

  /** The newest one. Guarded by Ratis' lock. */
  private @Nullable CheckpointOffer offer;

  /**
   * @param durableIndex the last entry that may be acknowledged
   */
  SnapshotInstaller(
      DivisionLookup ratis, LongSupplier durableIndex, Function<Duration, Executor> later) {
    this.ratis = ratis;
    this.durableIndex = durableIndex;
    this.later = later;
  }

  /** Completes with the position of the checkpoint; with null when the log will do. */
  CompletableFuture<TermIndex> install(HostedGroup group, String leader, TermIndex firstAvailable) {
    RaftServer.Division division = ratis.division();
    CheckpointOffer offered =
        division == null ? null : new CheckpointOffer(division, firstAvailable);
    offer = offered;
    // Below the end of our log Ratis would find entries that it thinks it has not written.
    long minIndex = Math.max(firstAvailable.getIndex() - 1, ratis.lastIndex());
    return group
        .download()
        .start(leader, minIndex, firstAvailable.getIndex() <= 0)
        .thenCompose(received -> {
          var answer = new CompletableFuture<TermIndex>();
          whenLogIsWritten(
              group,
              () -> {
                answer.complete(received.map(FlushedSnapshot::termIndexOf).orElse(null));
                if (offered != null) {
                  offered.answered(later);
                }
              });
          return answer;
        });
  }

  /** Ratis has taken the answer of the last {@link #install}. */
  void answerTaken() {
    if (offer != null) {
      offer.taken();
    }
  }

  /**
   * An install drops the tasks that the log has queued, and Ratis closes the group when it then
   * misses a segment. It takes no entries while it waits for a checkpoint, so the queue runs empty.
   * It has no signal for that.
   */
  private void whenLogIsWritten(HostedGroup group, Runnable then) {
    RaftLog log = ratis.log();
    if (log == null || group.state().isClosed() || isWritten(log)) {
      then.run();
    } else {
      later.apply(LOG_POLL).execute(() -> whenLogIsWritten(group, then));
    }
  }

  /** Ratis' own index stays ahead while a truncation is queued, and ours moves before it. */
  private boolean isWritten(RaftLog log) {
    return Math.min(durableIndex.getAsLong(), log.getFlushIndex()) >= ratis.lastIndex();
  }
}
