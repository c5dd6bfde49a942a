package io.silkkv.raftsm;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.apply.EngineOpener;
import io.silkkv.raftsm.apply.ReplicaStore;
import io.silkkv.raftsm.apply.StoreListener;
import io.silkkv.raftsm.log.LogBudget;
import io.silkkv.raftsm.log.LogEnd;
import io.silkkv.raftsm.log.LogPurger;
import io.silkkv.raftsm.log.LogWatch;
import io.silkkv.raftsm.log.Segment;
import io.silkkv.raftsm.log.StoredMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects Ratis to the {@link ReplicaStore} of one shard; decides nothing about data.
 *
 * <p>A Ratis snapshot is nothing but the flushed position of the engine: it costs no copy, and
 * after a restart Ratis replays exactly what comes after it ({@link SnapshotPositions}).
 *
 * <p>Threads: Ratis applies entries and reinitializes on one thread per shard, starts transactions
 * on the proposing thread, and sends notifications from any thread, some while it holds its lock.
 * Nothing here holds a lock while it calls Ratis. A failure to apply, and a failed log, are
 * reported as fatal: a replica that skipped an entry would differ from the others for ever.
 */
public final class KvStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(KvStateMachine.class);
  private static final Duration INSTALL_LIMIT = Duration.ofSeconds(60);

  private final long shardId;
  private final ReplicaFiles own;
  private final FileSystem files;
  private final ReplicaStore store;
  private final ReplicaListener listener;
  private final SnapshotRequests snapshots;

  /** Set before the log is opened. */
  private volatile @Nullable LogWatch watch;

  /** Set once the log is open. */
  private volatile @Nullable LogPurger purger;

  private final CheckpointDownload download;
  private final SnapshotPositions positions = new SnapshotPositions();
  private final ReplicaRepair repair;
  private final GroupMember member;

  private final StoredMembers members;

  private final EntryApplier applier;
  private final ReplayedLog replayed;
  private final ReplicaNews news;

  /** Told how far the engine holds the log, on the thread that applies. */
  private volatile LongConsumer appliedUpTo = index -> {};

  private final AtomicLong installedCheckpoints = new AtomicLong();

  /**
   * What the machines of a node share.
   *
   * @param checkpoints brings checkpoints when the log of the others does not reach back far
   *     enough, and knows who fetches one from here
   * @param repairs one thread, for the repairs of all replicas
   * @param loggedBytes counts entries that are written to the logs
   */
  public record Environment(
      FileSystem files,
      EngineOpener opener,
      ReplicaOptions options,
      ReplicaListener listener,
      CheckpointInstaller checkpoints,
      Executor repairs,
      LongAdder loggedBytes) {}

  /**
   * @param member this replica in its Raft group
   */
  KvStateMachine(long shardId, ReplicaFiles own, GroupMember member, Environment environment) {
    this.shardId = shardId;
    this.own = own;
    this.member = member;
    this.files = environment.files();
    this.listener = environment.listener();
    this.replayed = new ReplayedLog(environment.loggedBytes());
    this.news = new ReplicaNews(shardId, listener);
    this.members = own.members();
    this.store =
        new ReplicaStore(
            files,
            own.directory(),
            environment.opener(),
            environment.options().sessions(),
            environment.options().unflushedLogBytes(),
            new StoreEvents());
    this.download =
        new CheckpointDownload(
            shardId,
            store,
            environment.checkpoints(),
            environment.opener(),
            listener,
            member::votes,
            CheckpointDownload.after(INSTALL_LIMIT));
    this.repair =
        new ReplicaRepair(
            shardId,
            new ReplicaRepair.Parts(
                store,
                positions,
                new RaftLogTail(this::raftLog),
                member,
                environment.checkpoints(),
                environment.opener(),
                listener,
                environment.repairs()));
    this.snapshots =
        new SnapshotRequests(
            this, positions, () -> environment.checkpoints().serves(shardId) || repair.active());
    this.applier = new EntryApplier(this.toString(), store, positions, repair);
  }

  ReplicaStore store() {
    return store;
  }

  /** Whom to tell how far the log is applied; must be quick. */
  void tellApplied(LongConsumer listener) {
    appliedUpTo = listener;
  }

  ReplayedLog replayed() {
    return replayed;
  }

  SnapshotPositions positions() {
    return positions;
  }

  GroupMember member() {
    return member;
  }

  ReplicaRepair repair() {
    return repair;
  }

  /** Makes everything that is applied now durable. */
  CompletableFuture<LogPosition> flush() {
    // The engine's own notice may come a little later than its future.
    return store
        .flush()
        .thenApply(
            position -> {
              flushed();
              return position;
            });
  }

  private void flushed() {
    try {
      positions.flushed(store::flushed);
    } catch (EngineClosedException replaced) {
      LOG.debug("{}: a flush ended in an engine that is closed now", this, replaced);
    }
    snapshots.flushed();
  }

  /**
   * Asks for a snapshot that was held back, when nobody needs the log any more.
   *
   * @param background for what takes longer
   */
  void tick(Executor background) {
    members.tick(background);
    snapshots.tick();
    LogPurger open = purger;
    if (open != null && getLifeCycleState() == LifeCycle.State.RUNNING) {
      open.tick(positions.reported().index(), background);
    }
  }

  long installedCheckpoints() {
    return installedCheckpoints.get();
  }

  // ---- start, replacement, end

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    getLifeCycle()
        .startAndTransition(
            () -> {
              super.initialize(server, groupId, storage);
              Path log = storage.getStorageDir().getCurrentDir().toPath();
              members.in(log);
              syncNames(log);
              LogPosition position = store.open();
              startAt(position);
              new StartingLog(shardId, files, own, listener)
                  .prepare(storage, position, givenVoters(server));
              watch = new LogWatch(files, log, own.witness(), listener::fatal);
              if (own.ban().inForce()) {
                member.mayVote(false);
              }
              long logStart = Segment.firstIndex(files, log);
              if (logStart > position.index() + 1) {
                logBeginsAfter(position, logStart);
              }
            },
            IOException.class);
  }

  /** Ratis syncs none of the directories that it creates. */
  private void syncNames(Path log) throws IOException {
    Path directory = log;
    for (int level = 0; level < 3 && directory != null; level++) {
      files.syncDirectory(directory);
      directory = directory.getParent();
    }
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
    LogWatch started = watch;
    return started == null ? DataApi.DEFAULT : started;
  }

  /** This replica has applied all that a leader had committed after it started. */
  void caughtUp() {
    try {
      if (own.ban().inForce()) {
        own.ban().lift();
        member.mayVote(true);
        String index = Long.toString(store.applied().index());
        listener.event(ReplicaEvent.of(ReplicaEvent.Kind.VOTES_AGAIN, shardId, "index", index));
      }
    } catch (IOException e) {
      LOG.error("{}: still does not vote, its ban cannot be deleted", this, e);
    }
  }

  /**
   * Entries are missing between the engine and the log, because a file of the engine was lost or an
   * older one came back. Ratis would wait for them for ever without a word.
   */
  private void logBeginsAfter(LogPosition position, long logStart) {
    // The term is put right once the log is open; nobody needs it before.
    positions.report(new LogPosition(position.term(), logStart - 1, position.sequence()));
    setLastAppliedTermIndex(termIndex(positions.reported()));
    String gap = position.index() + " and the Raft log begins at " + logStart;
    repair.damaged("the engine ends at log entry " + gap + ": files of the engine are missing");
  }

  /** Called under Ratis' lock when a received checkpoint is about to replace the engine. */
  @Override
  public void pause() {
    repair.replacementBegins();
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
    LogPosition received = download.install();
    if (received != null) {
      positions.report(received);
      Objects.requireNonNull(watch).installing(LogEnd.of(received));
    }
  }

  /** Called on the applying thread after {@link #pause}. */
  @Override
  public void reinitialize() throws IOException {
    try {
      getLifeCycle()
          .startAndTransition(
              () -> {
                LogPosition position = store.reopen();
                startAt(position);
                repair.replacementEnds(position);
                installedCheckpoints.incrementAndGet();
                LOG.info("{}: now at the received checkpoint {}", this, position);
                news.installed(position.index());
              },
              IOException.class);
    } catch (IOException | RuntimeException failure) {
      listener.fatal(this + " cannot install a checkpoint", failure);
      throw failure;
    }
  }

  /**
   * From here on entries are passed over and nobody waits. Ratis closes a group only when it has
   * applied all that is committed, however long that takes, and waits for ever when applying fails
   * meanwhile.
   */
  void beginClose() {
    applier.close();
    repair.close();
  }

  @Override
  public void close() {
    repair.close();
    download.close();
    getLifeCycle().checkStateAndClose(store::close);
    try {
      own.witness().close();
    } catch (IOException e) {
      LOG.warn("{}: cannot close its witness", this, e);
    }
  }

  /** To be called once the log is open: it tells the term that {@link #logBeginsAfter} lacked. */
  void logIsOpen(RaftLog log) {
    LogPosition position = positions.reported();
    TermIndex first = log.getTermIndex(log.getStartIndex());
    if (first != null && first.getIndex() == position.index() + 1 && repair.active()) {
      positions.correctTerm(position.index(), first.getTerm());
    }
  }

  private void startAt(LogPosition position) {
    setLastAppliedTermIndex(termIndex(position));
    positions.opened(position);
  }

  // ---- snapshots

  /** From now on the log is purged up to the snapshot, but for what other members lack. */
  void startPurging(RaftServer.Division division, LogBudget budget) {
    purger =
        new LogPurger(
            files, division, own.directory().resolve("purged-log"), budget, members::durable);
  }

  @Override
  public long takeSnapshot() {
    LogPosition position = positions.durable();
    if (position.index() <= getLastAppliedTermIndex().getIndex() && members.durable()) {
      // A copy that took the place of a damaged engine may be ahead of what Ratis has applied.
      positions.report(position);
    }
    // Ratis uses the result only to purge, which is left to LogPurger.
    return RaftLog.INVALID_LOG_INDEX;
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    LogPosition position = positions.reported();
    return position.index() < 0 ? null : new FlushedSnapshot(termIndex(position));
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstAvailable) {
    if (firstAvailable.getIndex() <= 0) {
      // The leader has its whole log: it only asks because this replica is new to it.
      return CompletableFuture.completedFuture(null);
    }
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
    // Below the end of our log Ratis would find entries that it thinks it has not written.
    long minIndex = Math.max(firstAvailable.getIndex() - 1, lastLogIndex());
    return download.start(leader, minIndex).thenApply(KvStateMachine::termIndex);
  }

  /** Called under Ratis' lock, before it looks at what the new leader sent. */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    LOG.info("{}: led by {}", this, leader);
    news.ledBy(leader.toString());
    download.leaderIs(leader.toString());
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    members.changed(term, index, configuration);
    news.votersAre(
        index, configuration.getPeersList().stream().map(peer -> peer.getId().toStringUtf8()));
  }

  // ---- entries

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    replayed.begin(this::lastLogIndex);
    TransactionContext.Builder context =
        TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
    if (request.getMessage() instanceof EntryMessage message) {
      context.setLogData(message.getContent()).setStateMachineContext(message.proposal());
    } else {
      context.setLogData(ByteString.EMPTY);
    }
    TransactionContext built = context.build();
    return request.getMessage() instanceof EntryMessage
        ? built
        : built.setException(
            new IOException(this + " takes commands only through its own node's API"));
  }

  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    replayed.begin(this::lastLogIndex);
    return super.startTransaction(entry, role);
  }

  /** Called right before the entry is appended, in log order. Must not refuse. */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext context) {
    if (context.getStateMachineContext() instanceof Proposal proposal) {
      proposal.markAppended();
    }
    return context;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext context) {
    LogEntryProto raw = context.getLogEntry();
    long term = raw.getTerm();
    long index = raw.getIndex();
    replayed.begin(this::lastLogIndex);
    ByteString entry = raw.getStateMachineLogEntry().getLogData();
    Proposal proposal = context.getStateMachineContext() instanceof Proposal known ? known : null;
    step(term, index, passed -> applier.apply(proposal, entry, term, index, passed));
    positions.applied(entry.size());
    replayed.applied(index, entry.size());
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /** Raft's own entries: they hold nothing for us, but the position must pass them. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    step(term, index, passed -> applier.skip(term, index, passed));
  }

  /** Goes past an entry, and tells whom it concerns when the engine holds it. */
  private void step(long term, long index, Predicate<Runnable> past) {
    try {
      if (past.test(() -> updateLastAppliedTermIndex(term, index))) {
        appliedUpTo.accept(index);
      }
    } catch (StoppedException stopping) {
      throw stopping;
    } catch (RuntimeException | Error failure) {
      listener.fatal(this + " cannot apply log entry " + index + " of term " + term, failure);
      throw failure;
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    // Ratis lives on as a zombie: every later write to its log fails, and followers are misled.
    String what = entry == null ? "" : " at entry " + entry.getIndex();
    listener.fatal(this + " cannot write its Raft log" + what, cause);
  }

  private long lastLogIndex() {
    RaftLog log = raftLog();
    TermIndex last = log == null ? null : log.getLastEntryTermIndex();
    return last == null ? -1 : last.getIndex();
  }

  private @Nullable RaftLog raftLog() {
    try {
      RaftServer server = getServer().getNow(null);
      return server == null ? null : server.getDivision(getGroupId()).getRaftLog();
    } catch (IOException gone) {
      LOG.debug("{}: the group is not here yet or is being removed", this, gone);
      return null;
    }
  }

  private static TermIndex termIndex(LogPosition position) {
    return position.index() < 0
        ? TermIndex.INITIAL_VALUE
        : TermIndex.valueOf(position.term(), position.index());
  }

  @Override
  public String toString() {
    return "shard " + shardId;
  }

  private final class StoreEvents implements StoreListener {
    @Override
    public void flushed(LogPosition position) {
      KvStateMachine.this.flushed();
    }

    @Override
    public void damaged(CorruptionException cause) {
      // The engine goes on without the damaged part, and so do all other shards of the node.
      repair.damaged(String.valueOf(cause.getMessage()));
    }

    @Override
    public void split(long newShardId) {
      news.split(newShardId);
    }

    @Override
    public void failed(EngineException cause) {
      listener.fatal("the engine of " + KvStateMachine.this + " failed", cause);
    }
  }
}
