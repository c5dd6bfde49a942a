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
 * Finds the Ratis division of a state machine, and its log. Ratis makes both after the state
 * machine, and takes them away before it. Thread-safe.
 */
final class DivisionLookup {
  private static final Logger LOG = LoggerFactory.getLogger(DivisionLookup.class);

  private final BaseStateMachine machine;

  DivisionLookup(BaseStateMachine machine) {
    this.machine = machine;
  }

  RaftServer.@Nullable Division division() {
    try {
      RaftServer server = machine.getServer().getNow(null);
      return server == null ? null : server.getDivision(machine.getGroupId());
    } catch (IOException gone) {
      LOG.debug("{}: the group is not here yet or is being removed", machine, gone);
      return null;
    }
  }

  /** Null until Ratis has opened it, which it does after it has started the state machine. */
  @Nullable RaftLog log() {
    RaftServer.Division division = division();
    try {
      return division == null ? null : division.getRaftLog();
    } catch (IllegalStateException notOpenYet) {
      return null;
    }
  }

  boolean isOpeningLog() {
    return division() != null && log() == null;
  }

  /** -1 while there is no entry, or no log. */
  long lastIndex() {
    RaftLog log = log();
    TermIndex last = log == null ? null : log.getLastEntryTermIndex();
    return last == null ? -1 : last.getIndex();
  }

  /** -1 while nothing is committed, or there is no log. */
  long committedIndex() {
    RaftLog log = log();
    return log == null ? -1 : log.getLastCommittedIndex();
  }
}
