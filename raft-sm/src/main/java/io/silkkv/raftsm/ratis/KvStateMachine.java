package io.silkkv.raftsm.ratis;

import static io.silkkv.raftsm.ratis.FlushedSnapshot.termIndexOf;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.io.FileSystem;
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
import io.silkkv.raftsm.ratis.log.LogDirectory;
import io.silkkv.raftsm.ratis.log.LogEnd;
import io.silkkv.raftsm.ratis.log.LogSyncHook;
import io.silkkv.raftsm.ratis.log.LogSyncs;
import io.silkkv.raftsm.ratis.log.Segment;
import io.silkkv.raftsm.ratis.log.SegmentChannel;
import io.silkkv.raftsm.ratis.log.TermFile;
import io.silkkv.raftsm.ratis.log.ZerosAhead;
import io.silkkv.raftsm.ratis.transport.TermFileSlot;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.status.ReplicaListener;
import java.io.IOException;
import java.nio.file.Path;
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
 * Connects Ratis to the {@link HostedGroup} of one group; decides nothing about data. It translates
 * Ratis' calls, and leaves checkpoints to {@link SnapshotInstaller} and the care of the log to
 * {@link LogMaintenance}.
 *
 * <p>A Ratis snapshot is nothing but the position of a shard set whose shards are flushed: it costs
 * no copy, and after a restart Ratis replays what comes after it. Ratis is never asked to take one.
 *
 * <p>Threads: Ratis applies entries and reinitializes on one thread per group, starts transactions
 * on the proposing thread, and sends notifications from any thread, some while it holds its lock.
 * Nothing here holds a lock while it calls Ratis. A failure to apply, and a failed log, are
 * reported as fatal.
 */
public final class KvStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(KvStateMachine.class);

  private final long number;
  private final ReplicaFiles own;
  private final FileSystem files;
  private final GroupEnvironment environment;
  private final ReplicaListener listener;
  private final GroupMember member;
  private final ShardStores.Claims stores;

  private final LogSyncs syncs;
  private final DivisionLookup ratis = new DivisionLookup(this);
  private final EntryClock clock;
  private final SnapshotInstaller installer;
  private final EntryCompression compression = new EntryCompression();

  /** The snapshot that Ratis knows. Never goes back: the log is purged up to it. */
  private final AtomicReference<Position> reported = new AtomicReference<>(Position.NONE);

  // Set before the log is opened.
  private volatile @Nullable LogSyncHook syncHook;
  private volatile @Nullable TermFile termFile;
  private volatile @Nullable HostedGroup hosted;

  /** Set once the log is open. */
  private volatile @Nullable LogMaintenance maintenance;

  /**
   * @param member this replica in its Raft group
   */
  public KvStateMachine(
      long number, ReplicaFiles own, GroupMember member, GroupEnvironment environment) {
    this.number = number;
    this.own = own;
    this.member = member;
    this.environment = environment;
    this.files = environment.files();
    this.listener = environment.listener();
    this.stores = environment.stores().newClaims();
    this.syncs = new LogSyncs(environment.nanoTime(), listener::logSynced);
    this.clock = new EntryClock(syncs, ratis::committedIndex, environment.nanoTime());
    this.installer =
        new SnapshotInstaller(
            ratis, () -> Objects.requireNonNull(syncHook).durableIndex(), environment.later());
  }

  public boolean isInitialized() {
    return hosted != null;
  }

  public HostedGroup group() {
    return Objects.requireNonNull(hosted, "the group is not initialized");
  }

  public GroupMember member() {
    return member;
  }

  /** Begins the background work that is due. Call it every 100 ms; never waits. */
  public void tick() {
    Executor background = environment.threads().apply(ReplicaThreads.Work.LOG_RECLAIM);
    own.members().tick(background);
    own.endMarker().tick(background);
    TermFile terms = termFile;
    if (terms != null) {
      terms.tick(background);
    }
    if (getLifeCycleState() != LifeCycle.State.RUNNING || ratis.isOpeningLog()) {
      return;
    }
    group().tick(ratis.committedIndex(), getLastAppliedTermIndex().getIndex());
    Position durable = group().state().snapshots().durable().position();
    // A peer's shard set may be ahead of what Ratis has applied.
    if (durable.index() <= getLastAppliedTermIndex().getIndex()) {
      report(durable);
    }
    LogMaintenance log = maintenance;
    if (log != null) {
      log.tick(group(), reported().index(), background);
    }
  }

  // ---- start, replacement, end

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    getLifeCycle()
        .startAndTransition(
            () -> {
              super.initialize(server, groupId, storage);
              start(storage, givenVoters(server));
            },
            IOException.class);
  }

  private void start(RaftStorage storage, Set<String> voters) throws IOException {
    Path log = storage.getStorageDir().getCurrentDir().toPath();
    own.members().in(log);
    LogDirectory.syncNames(files, log);
    StartingShardSet start = new StartingShards(files, own, log).open(stores, voters);
    Position position = start.shardSet().position();
    new StartingLog(
            number,
            files,
            own,
            listener,
            environment.wallClock(),
            environment.options().allUpgraded())
        .prepare(storage, new LogEnd(position.term(), position.index()), voters);
    Path root = storage.getStorageDir().getRoot().toPath();
    TermFile terms =
        new TermFile(files, root, getId().toString(), storage.getMetadataFile().getMetadata());
    TermFileSlot.fill(storage, terms);
    termFile = terms;
    syncHook =
        new LogSyncHook(
            files, log, own.endMarker(), syncs, this::takeOver, this::logWritten, listener::fatal);
    if (own.ban().inForce()) {
      member.mayVote(false);
    }
    // Ratis would wait for ever for entries that are neither flushed nor in the log. A repair
    // brings what they did. The term is put right once the log is open; nobody needs it before.
    long passed = Math.max(position.index(), Segment.firstIndex(files, log) - 1);
    report(new Position(position.term(), passed));
    setLastAppliedTermIndex(termIndexOf(reported()));
    LogTail tail = new RaftLogTail(number, ratis::log);
    hosted =
        new HostedGroup(
            start, passed, tail, member, own.ban(), own.members()::durable, environment);
  }

  /** On the log's thread, after each sync. */
  private void logWritten(long bytes, long zeros, boolean extended) {
    listener.logWritten(bytes, extended);
    listener.logPreallocated(zeros);
  }

  private @Nullable SegmentChannel takeOver(ZerosAhead zeros) throws IOException {
    LogMaintenance log = maintenance;
    return log == null ? null : log.takeOverSegment(zeros);
  }

  private Set<String> givenVoters(RaftServer server) {
    try {
      return server.getDivision(getGroupId()).getRaftConf().getCurrentPeers().stream()
          .map(peer -> peer.getId().toString())
          .collect(Collectors.toSet());
    } catch (IOException gone) {
      return Set.of();
    }
  }

  @Override
  public DataApi data() {
    LogSyncHook started = syncHook;
    return started == null ? DataApi.DEFAULT : started;
  }

  /** Called under Ratis' lock when it takes note of a received checkpoint. */
  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
    Position received = group().download().received();
    if (received != null) {
      report(received);
      Objects.requireNonNull(syncHook).installing(new LogEnd(received.term(), received.index()));
    }
  }

  /**
   * Called on the applying thread after {@link #pause}. Shard set and shards are in place already.
   */
  @Override
  public void reinitialize() {
    getLifeCycle()
        .startAndTransition(() -> {
          setLastAppliedTermIndex(termIndexOf(reported()));
          LOG.info("{}: now at the received checkpoint {}", this, reported());
          group().installed(reported().index());
        });
  }

  /**
   * From here on entries are passed over. Ratis closes a group only when it has applied all that is
   * committed, however long that takes, and waits for ever when applying fails meanwhile.
   */
  public void beginClose() {
    if (isInitialized()) {
      group().close();
    }
  }

  /** The stores stay open: they are the node's. */
  @Override
  public void close() {
    getLifeCycle().checkStateAndClose(this::beginClose);
    // Ratis closes the log next, however the group ends.
    LogMaintenance log = maintenance;
    if (log != null) {
      log.beforeClose();
    }
    try {
      own.endMarker().close();
    } catch (IOException e) {
      LOG.warn("{}: cannot close its log end marker", this, e);
    }
  }

  /** The group has left the node, or has another machine: this one needs no store any more. */
  public void releaseStores() {
    stores.close();
  }

  // ---- snapshots

  /** From now on the log is purged up to the snapshot, but for what other members lack. */
  public void logIsOpen(RaftServer.Division division, LogBudget budget) {
    maintenance = new LogMaintenance(division, files, own, budget);
    RaftLog log = division.getRaftLog();
    TermIndex first = log.getTermIndex(log.getStartIndex());
    Position position = reported();
    if (first != null && first.getIndex() == position.index() + 1 && !group().state().isCurrent()) {
      reported.compareAndSet(position, new Position(first.getTerm(), position.index()));
    }
  }

  private Position reported() {
    return Objects.requireNonNull(reported.get());
  }

  private void report(Position position) {
    reported.updateAndGet(known -> position.index() > known.index() ? position : known);
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    Position position = reported();
    return position.index() < 0 ? null : new FlushedSnapshot(termIndexOf(position));
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstAvailable) {
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
    return installer.install(group(), leader, firstAvailable);
  }

  @Override
  public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer peer) {
    // A leader is told of its followers' installs, and SUCCESS follows later, outside the lock.
    if (result != InstallSnapshotResult.SUCCESS && peer.getId().equals(getId())) {
      installer.answerTaken();
    }
  }

  /** Called under Ratis' lock, before it looks at what the new leader sent. */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    group().ledBy(leader.toString());
  }

  @Override
  public void notifyLeaderReady() {
    group().leaderReady();
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    own.members().changed(term, index, configuration);
    group()
        .votersAre(
            index, configuration.getPeersList().stream().map(peer -> peer.getId().toStringUtf8()));
  }

  // ---- entries

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    group().replayed().begin(ratis::lastIndex);
    TransactionContext.Builder context =
        TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
    if (request.getMessage() instanceof EntryMessage message) {
      context.setLogData(logData(message)).setStateMachineContext(message.proposal());
    } else {
      context.setLogData(ByteString.EMPTY);
    }
    TransactionContext built = context.build();
    return request.getMessage() instanceof EntryMessage
        ? built
        : built.setException(
            new IOException(this + " takes commands only through its own node's API"));
  }

  private ByteString logData(EntryMessage message) {
    return environment.compressesEntries().getAsBoolean()
        ? UnsafeByteOperations.unsafeWrap(compression.compress(message.proposal().bytes()))
        : message.getContent();
  }

  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    group().replayed().begin(ratis::lastIndex);
    return super.startTransaction(entry, role);
  }

  /** Called right before the entry is appended, in log order. Must not refuse. */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext context) {
    if (context.getStateMachineContext() instanceof Proposal proposal) {
      proposal.markAppended(environment.nanoTime().getAsLong());
    }
    return context;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext context) {
    LogEntryProto raw = context.getLogEntry();
    group().replayed().begin(ratis::lastIndex);
    ByteString bytes = raw.getStateMachineLogEntry().getLogData();
    int size = EntryCompression.uncompressedBytes(bytes.asReadOnlyByteBuffer());
    Position at = new Position(raw.getTerm(), raw.getIndex());
    if (context.getStateMachineContext() instanceof Proposal proposal) {
      proposal.markApplying();
      clock.applying(at.index());
      List<@Nullable CommandResult> results = apply(proposal::entry, at, size);
      // Before the answer, so that a caller finds its own write in the metrics.
      group().replayed().applied(at.index(), bytes.size());
      proposal.complete(results, clock.applied(at.index(), proposal.appendedNanos()));
    } else {
      apply(() -> EntryCodec.decode(number, LogBytes.of(bytes)), at, size);
      group().replayed().applied(at.index(), bytes.size());
    }
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /** Raft's own entries: they hold nothing for us, but the position must pass them. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    apply(LogEntry.Blank::new, new Position(term, index), 0);
  }

  @CanIgnoreReturnValue
  private List<@Nullable CommandResult> apply(Supplier<LogEntry> entry, Position at, int bytes) {
    List<@Nullable CommandResult> results = group().apply(entry, at, bytes, ratis::committedIndex);
    if (!group().state().isClosed()) {
      updateLastAppliedTermIndex(at.term(), at.index());
    }
    return results;
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    // Ratis lives on as a zombie: every later write to its log fails, and followers are misled.
    String what = entry == null ? "" : " at entry " + entry.getIndex();
    listener.fatal(this + " cannot write its Raft log" + what, cause);
  }

  @Override
  public String toString() {
    return "group " + number;
  }
}
