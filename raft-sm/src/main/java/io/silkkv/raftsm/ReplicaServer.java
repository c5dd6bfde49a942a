package io.silkkv.raftsm;

import io.grpc.BindableService;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.apply.EngineOpener;
import io.silkkv.raftsm.apply.ReplicaStore;
import io.silkkv.raftsm.log.LogBudget;
import io.silkkv.raftsm.transfer.CheckpointFetcher;
import io.silkkv.raftsm.transfer.CheckpointService;
import io.silkkv.raftsm.transfer.CheckpointSource;
import io.silkkv.raftsm.transfer.Directories;
import io.silkkv.raftsm.transport.RaftTransport;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of a node. One per process. Thread-safe.
 *
 * <p>{@link #start} brings back the groups that are on the disk; {@link #open} gives access to them
 * and adds new ones. Before {@link #close} the node hands over leadership with {@link
 * ShardReplica#transferLeadership}.
 */
public final class ReplicaServer implements AutoCloseable {
  /** Tasks that wait for a thread; beyond it tasks are refused, which callers are told. */
  private static final int QUEUED_TASKS = 4_096;

  private static final int TRANSFER_THREADS = 2;
  private static final long STOP_SECONDS = 5;

  private final ReplicaServerOptions options;
  private final FileSystem files;
  private final EngineOpener opener;
  private final ReplicaListener listener;
  private final RaftTransport transport;
  private final ExecutorService readers;
  private final ExecutorService fetchers;
  private final ExecutorService repairs;
  private final ExecutorService proposers;
  private final ScheduledThreadPoolExecutor proposeTimer;
  private final ExecutorService reclaimers;
  private final LongSupplier nanoTime;
  private final LogBudget logBudget;
  private final CheckpointService checkpoints;
  private final CheckpointFetcher fetcher;

  /** The newest state machine of each shard; the Raft library may make a second one. */
  private final ConcurrentMap<Long, KvStateMachine> machines = new ConcurrentHashMap<>();

  /** Not a sum over the machines: a counter must not go back when one leaves. */
  private final LongAdder loggedBytes = new LongAdder();

  private final ConcurrentMap<Long, ShardReplica> replicas = new ConcurrentHashMap<>();

  /** Set right after construction, before this object is handed out. */
  private @Nullable RaftHost host;

  private ReplicaServer(
      ReplicaServerOptions options,
      FileSystem files,
      EngineOpener opener,
      ReplicaListener listener,
      PeerChannels channels,
      LongSupplier room,
      LongSupplier nanoTime) {
    this.options = options;
    this.files = files;
    this.opener = opener;
    this.listener = listener;
    this.nanoTime = nanoTime;
    this.logBudget = options.raft().logBudget(room, nanoTime);
    this.transport = RaftHost.transport(options, files, listener, nanoTime);
    this.readers = threads("checkpoint-read", TRANSFER_THREADS);
    this.fetchers = threads("checkpoint-fetch", TRANSFER_THREADS);
    // One thread: one replica at a time.
    this.repairs = threads("repair", 1);
    this.reclaimers = threads("log-reclaim", 1);
    this.proposers =
        threads("propose", Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors())));
    // Holds one task per lane of a shard at most.
    this.proposeTimer = new ScheduledThreadPoolExecutor(1, thread("propose-timer"));
    this.fetcher =
        new CheckpointFetcher(
            files,
            channels::channel,
            options.transfer(),
            fetchers,
            transport.meter(),
            room,
            nanoTime);
    this.checkpoints =
        new CheckpointService(
            new CheckpointService.Environment(
                files,
                options.shardsDirectory(),
                options.transfer(),
                readers,
                transport.meter(),
                nanoTime),
            this::checkpointSource);
  }

  /**
   * Starts a node's replicas.
   *
   * @param resources shared by the engines; stays the caller's
   * @param engineSettings options of the engines, which may change while they are open
   * @param listener told when the process cannot go on
   * @param channels reaches the gRPC ports of other nodes
   * @param room bytes of the disk that received checkpoints may fill now; must not wait
   * @param nanoTime a clock that never goes back
   * @throws java.net.BindException when the Raft port is taken
   * @throws io.silkkv.raftsm.log.LogDamagedException when entries of a replica that has no others
   *     are damaged
   * @throws IOException when what is on the disk cannot be used; the message or its cause names it
   */
  public static ReplicaServer start(
      ReplicaServerOptions options,
      EngineResources resources,
      EngineSettings engineSettings,
      ReplicaListener listener,
      PeerChannels channels,
      LongSupplier room,
      LongSupplier nanoTime)
      throws IOException {
    return start(
        options,
        resources.files(),
        new LsmOpener(engineSettings, resources, options.shardDirectory(ShardMap.META_SHARD_ID)),
        listener,
        channels,
        room,
        nanoTime);
  }

  static ReplicaServer start(
      ReplicaServerOptions options,
      FileSystem files,
      EngineOpener opener,
      ReplicaListener listener,
      PeerChannels channels,
      LongSupplier room,
      LongSupplier nanoTime)
      throws IOException {
    ReplicaServer server =
        new ReplicaServer(options, files, opener, listener, channels, room, nanoTime);
    boolean started = false;
    try {
      server.start();
      started = true;
      return server;
    } finally {
      if (!started) {
        server.close();
      }
    }
  }

  private void start() throws IOException {
    files.createDirectories(options.shardsDirectory());
    new StartingGroups(files, options).prepareAll();
    checkpoints.removeStale();
    RaftHost started = RaftHost.start(options, transport, this::newMachine, listener);
    started.everyTick(checkpoints::tick);
    started.everyTick(() -> machines.values().forEach(each -> each.tick(reclaimers)));
    started.everyTick(() -> replicas.values().forEach(ShardReplica::tick));
    host = started;
    // Their first elections are a timeout away.
    machines.values().forEach(machine -> machine.member().enforce());
  }

  private StateMachine newMachine(RaftGroupId group) {
    long shardId = group.getUuid().getLeastSignificantBits();
    KvStateMachine machine =
        new KvStateMachine(
            shardId,
            ReplicaFiles.of(files, options, group.getUuid()),
            new RaftMember(group, transport, listener, nanoTime),
            new KvStateMachine.Environment(
                files,
                opener,
                options.replicas(),
                listener,
                new Checkpoints(),
                repairs,
                loggedBytes));
    machines.put(shardId, machine);
    return machine;
  }

  private @Nullable CheckpointSource checkpointSource(long shardId) {
    KvStateMachine machine = machines.get(shardId);
    return machine == null
        ? null
        : new CheckpointSource(
            machine.store().engine(),
            machine.repair()::active,
            machine.member()::missesVoters,
            machine.store()::flush);
  }

  /**
   * The replica of a shard. A shard that is not on this node yet gets an empty replica with the
   * given peers; for one that is, the peers in its log count.
   *
   * @throws UncheckedIOException when the replica cannot be started
   */
  public synchronized ShardReplica open(ShardSpec spec) {
    ShardReplica known = replicas.get(spec.shardId());
    if (known != null) {
      return known;
    }
    try {
      if (!machines.containsKey(spec.shardId())) {
        new StartingGroups(files, options).prepare(spec);
      }
      var division = requireHost().open(spec);
      KvStateMachine machine = machines.get(spec.shardId());
      if (machine == null) {
        throw new IllegalStateException("shard " + spec.shardId() + " has no state machine");
      }
      machine.logIsOpen(division.getRaftLog());
      machine.startPurging(division, logBudget);
      machine.member().enforce();
      ShardReplica replica =
          new ShardReplica(
              spec.shardId(),
              machine,
              division,
              transport.gate(RaftGroupId.valueOf(spec.groupId())),
              options.replicas().proposals(),
              InstantSource.system(),
              new ProposalThreads(proposers, this::afterMicros, nanoTime, this::sessionBytes));
      replicas.put(spec.shardId(), replica);
      return replica;
    } catch (IOException e) {
      throw new UncheckedIOException("shard " + spec.shardId() + " cannot be opened", e);
    }
  }

  /**
   * Takes the replica of a shard off this node, with its log and its files. To be called only when
   * the shard's group does not count on it any more.
   *
   * @throws UncheckedIOException when something of it is left; calling again goes on
   */
  public synchronized void remove(long shardId, UUID groupId) {
    ShardReplica replica = replicas.get(shardId);
    if (replica != null) {
      replica.close();
    }
    KvStateMachine machine = machines.get(shardId);
    if (machine != null) {
      machine.beginClose();
    }
    try {
      requireHost().remove(RaftGroupId.valueOf(groupId));
      replicas.remove(shardId);
      machines.remove(shardId);
      checkpoints.forget(shardId);
      Directories.deleteShard(files, options.shardDirectory(shardId));
      Directories.delete(files, options.witnessDirectory(groupId));
      if (files.exists(options.witnessesDirectory())) {
        files.syncDirectory(options.witnessesDirectory());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("shard " + shardId + " cannot be removed", e);
    }
    listener.event(ReplicaEvent.of(ReplicaEvent.Kind.REMOVED, shardId));
  }

  /**
   * Says, before it is opened, that a voter may have run here. If no file of it is left, it has
   * lost them, and is no new one.
   */
  public synchronized void expect(ShardSpec spec) throws IOException {
    new StartingGroups(files, options).expect(spec);
  }

  /**
   * Whether this node has data of a shard, open or not: of a new one, since the shard that it was a
   * part of gave it here.
   *
   * @throws UncheckedIOException when the disk does not answer
   */
  public boolean hasData(long shardId) {
    try {
      return ReplicaStore.hasData(files, options.shardDirectory(shardId));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot look for shard " + shardId, e);
    }
  }

  /**
   * Tells where peers are. Ratis keeps the first address that it sees of a peer, and a new replica
   * may find an outdated one in the log.
   */
  public void introduce(List<PeerSpec> peers) {
    requireHost().introduce(peers);
  }

  /** The open replica of a shard; null when {@link #open} was not called for it. */
  public @Nullable ShardReplica replica(long shardId) {
    return replicas.get(shardId);
  }

  /** All open replicas. */
  public Collection<ShardReplica> replicas() {
    return List.copyOf(replicas.values());
  }

  /** The service {@code silkkv.v1.Transfer}, to be bound by the node's gRPC server. */
  public BindableService transferService() {
    return checkpoints;
  }

  /**
   * Bytes of entries that were written to the logs of this node and applied since the start; what a
   * start applies again was written before.
   */
  public long loggedBytes() {
    return loggedBytes.sum();
  }

  /** Bytes moved by replication since the start. */
  public ReplicationMeter.Totals replication() {
    return transport.meter().totals();
  }

  private RaftHost requireHost() {
    if (host == null) {
      throw new IllegalStateException("this replica server is not started");
    }
    return host;
  }

  /** Stops all replicas. What was acknowledged is in the log; nothing is flushed. */
  @Override
  public void close() {
    if (host != null) {
      host.beginClose();
    }
    replicas.values().forEach(ShardReplica::close);
    machines.values().forEach(KvStateMachine::beginClose);
    repairs.shutdownNow();
    fetcher.close();
    fetchers.shutdownNow();
    try {
      if (host != null) {
        host.close();
      }
    } finally {
      proposeTimer.shutdownNow();
      proposers.shutdownNow();
      readers.shutdownNow();
      reclaimers.shutdownNow();
      awaitEnd();
    }
  }

  private void awaitEnd() {
    try {
      for (ExecutorService pool :
          List.of(repairs, fetchers, proposers, proposeTimer, readers, reclaimers)) {
        boolean unused = pool.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private ExecutorService threads(String name, int count) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            count,
            count,
            30,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUED_TASKS),
            thread(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  private ThreadFactory thread(String name) {
    return task -> {
      Thread thread = new Thread(task, options.peerId() + "-" + name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Every replica's share of the node's memory for sessions. */
  private long sessionBytes() {
    return options.replicas().sessionBytes() / Math.max(1, machines.size());
  }

  private void afterMicros(int micros, Runnable task) {
    var unused = proposeTimer.schedule(task, micros, TimeUnit.MICROSECONDS);
  }

  /** What the state machines see of the transfer of checkpoints. */
  private final class Checkpoints implements CheckpointInstaller {
    @Override
    public CompletableFuture<LogPosition> fetch(
        long shardId, String fromPeerId, long minIndex, Path incoming, boolean urgent) {
      return fetcher.fetch(shardId, fromPeerId, minIndex, incoming, urgent);
    }

    @Override
    public boolean serves(long shardId) {
      return checkpoints.serves(shardId);
    }
  }
}
