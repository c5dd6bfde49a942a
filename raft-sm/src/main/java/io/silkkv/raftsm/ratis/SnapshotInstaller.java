package io.silkkv.raftsm.ratis;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.ReplicaListener;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.EntryCompression;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.LogTail;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.StartingShardSet;
import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.host.HostedGroup;
import io.silkkv.raftsm.host.ReplicaThreads;
import io.silkkv.raftsm.propose.Proposal;
import io.silkkv.raftsm.ratis.log.LogBudget;
import io.silkkv.raftsm.ratis.log.LogEnd;
import io.silkkv.raftsm.ratis.log.LogPurger;
import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.ratis.log.LogSyncs;
import io.silkkv.raftsm.ratis.log.Segment;
import io.silkkv.raftsm.ratis.transport.CacheEviction;
import io.silkkv.raftsm.ratis.transport.CachedEntries;
import io.silkkv.raftsm.ratis.transport.SegmentSize;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
        .thenCompose(
            received -> {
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
