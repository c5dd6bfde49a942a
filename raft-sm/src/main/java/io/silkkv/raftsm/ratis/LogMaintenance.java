package io.silkkv.raftsm.ratis;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.ReplicaListener;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.EntryCompression;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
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
 * Keeps an open Ratis log small: sizes its segments, evicts cached entries that nobody needs, and
 * purges what is flushed. One thread ticks.
 */
final class LogMaintenance {
  private final RaftLog log;
  private final SegmentSize segments;
  private final CachedEntries cached;
  private final LogPurger purger;

  LogMaintenance(
      RaftServer.Division division, FileSystem files, ReplicaFiles own, LogBudget budget) {
    this.log = division.getRaftLog();
    LogCalls.announce(division, files);
    this.segments = new SegmentSize(log);
    this.cached = new CachedEntries(division);
    this.purger = new LogPurger(files, division, own.purgedLog(), budget, own.members()::durable);
  }

  /**
   * Call it every 100 ms; never waits.
   *
   * @param snapshotIndex of the snapshot that Ratis knows
   */
  void tick(HostedGroup group, long snapshotIndex, Executor background) {
    GroupState state = group.state();
    segments.follow(state.passed(), group.replayed().loggedBytes());
    boolean expectsReplay = !state.isIntact() || !group.preparations().isEmpty();
    if (!expectsReplay) {
      cached.tick();
    }
    if (state.isCurrent()) {
      purger.tick(snapshotIndex, background);
    }
  }

  /** Ratis is about to close the log. Any thread may call it. */
  void beforeClose() {
    CacheEviction.stop(log);
  }
}
