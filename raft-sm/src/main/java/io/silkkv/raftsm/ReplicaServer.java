package io.silkkv.raftsm;

import io.grpc.BindableService;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.raftsm.consensus.Consensus;
import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.expiry.Expirer;
import io.silkkv.raftsm.expiry.Timekeeper;
import io.silkkv.raftsm.expiry.WallClocks;
import io.silkkv.raftsm.group.StagedSweeper;
import io.silkkv.raftsm.history.NodeHistory;
import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.host.LogLimits;
import io.silkkv.raftsm.host.ReplicaThreads;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerChannels;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.propose.EntrySpacing;
import io.silkkv.raftsm.propose.ProposalThreads;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.ratis.RatisConsensus;
import io.silkkv.raftsm.repair.FetchedCopies;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.runtime.FairShare;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.raftsm.shard.EngineMerger;
import io.silkkv.raftsm.shard.EngineOpener;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.StagedTables;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transfer.CheckpointFetcher;
import io.silkkv.raftsm.transfer.CheckpointService;
import io.silkkv.raftsm.transfer.CheckpointSource;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of a node. One per process. Thread-safe.
 *
 * <p>{@link #start} brings back the groups that are on the disk; {@link #open} gives access to them
 * and adds new ones. Before {@link #close} the node hands over leadership with {@link
 * GroupReplica#transferLeadership}.
 */
public final class ReplicaServer implements AutoCloseable {
  private final ReplicaServerOptions options;
  private final FileSystem files;
  private final ReplicaListener listener;
  private final Platform platform;
  private final ReplicationMeter meter = new ReplicationMeter();
  private final ReplicaThreads threads;

  private final LogLimits logLimits;
  private final FairShare sessionBytes;
  private final NodeHistory history;
  private final ShardStores stores;
  private final CheckpointService checkpoints;
  private final CheckpointFetcher fetcher;
  private final WallClocks walls;
  private final OpenReplicas open;

  /** Not a sum over the groups: a counter must not go back when one leaves. */
  private final LongAdder loggedBytes = new LongAdder();

  private final LongAdder expiredKeys = new LongAdder();

  /** Set while the node starts. */
  private volatile Supplier<@Nullable Executor> callersLoop = () -> null;

  /** Set while the node starts. */
  private volatile LongSupplier logSyncs = () -> 0;

  /** Set while the node starts. */
  private volatile BooleanSupplier leasesWanted = () -> false;

  private final EntrySpacing entrySpacing = new EntrySpacing();

  /** Set while the node starts. */
  private volatile boolean compressesEntries;

  /** Set right after construction, before this object is handed out. */
  private @Nullable Consensus consensus;

  /**
   * What surrounds the replicas. A simulation gives its own.
   *
   * @param space bytes of the disk that received checkpoints may fill now; must not wait
   * @param logSpace bytes of the logs' volume that may be kept for lagging members; must not wait
   */
  record Surroundings(
      Platform platform,
      Consensus.Starter consensus,
      FileSystem files,
      EngineOpener opener,
      EngineMerger merger,
      PeerChannels channels,
      LongSupplier space,
      LongSupplier logSpace) {}

  private ReplicaServer(
      ReplicaServerOptions options, ReplicaListener listener, Surroundings around) {
    this.options = options;
    this.files = around.files();
    this.listener = listener;
    this.platform = around.platform();
    LongSupplier nanoTime = platform.nanoTime();
    this.logLimits = new LogLimits(Runtime.getRuntime().maxMemory(), around.logSpace());
    this.sessionBytes = new FairShare(options.replicas().sessionBytes());

    this.threads = new ReplicaThreads(options.peerId(), platform, options.replicas().diskReaders());

    this.history =
        new NodeHistory(
            files,
            options.shardsDirectory().resolve("history"),
            options.replicas().history(),
            nanoTime);
    this.stores =
        new ShardStores(
            new StoreSetup(
                files,
                options.shardsDirectory(),
                around.opener(),
                around.merger(),
                options.replicas().sessions(),
                listener::fatal,
                platform,
                history::recorder),
            around.space());
    this.walls = new WallClocks(options.peerId(), around.channels()::channel, platform);
    this.open = new OpenReplicas(new Timekeeper.Environment(walls, nanoTime));
    this.fetcher =
        new CheckpointFetcher(
            files,
            around.channels()::channel,
            options.transfer(),
            threads.of(ReplicaThreads.Work.CHECKPOINT_FETCH),
            meter,
            around.space(),
            platform);
    this.checkpoints =
        new CheckpointService(
            new CheckpointService.Environment(
                files,
                options.shardsDirectory(),
                options.transfer(),
                threads.of(ReplicaThreads.Work.CHECKPOINT_READ),
                meter,
                platform),
            this::checkpointSource,
            new OpenGroupSource(open));
  }

  /**
   * Starts a node's replicas.
   *
   * @param resources shared by the engines; stays the caller's
   * @param engineSettings options of the engines, which may change while they are open
   * @param listener told when the process cannot go on
   * @param channels reaches the gRPC ports of other nodes
   * @param serving the loops that serve clients; leaders send their entries on them
   * @param space bytes of the disk that received checkpoints may fill now; must not wait
   * @param logSpace bytes of the logs' volume that may be kept for lagging members; must not wait
   * @param nanoTime a clock that never goes back
   * @throws java.net.BindException when the Raft port is taken
   * @throws io.silkkv.raftsm.log.LogDamagedException when entries of a replica that has no others
   *     are damaged
   * @throws IOException when what is on the disk cannot be used; the message or its cause names it
   */
  @SuppressWarnings("checkstyle:ParameterNumber")
  public static ReplicaServer start(
      ReplicaServerOptions options,
      EngineResources resources,
      EngineSettings engineSettings,
      ReplicaListener listener,
      PeerChannels channels,
      Loops serving,
      LongSupplier space,
      LongSupplier logSpace,
      LongSupplier nanoTime)
      throws IOException {
    LsmOpener engines =
        new LsmOpener(engineSettings, resources, options.shardDirectory(ShardMap.META_SHARD_ID));
    return start(
        options,
        listener,
        new Surroundings(
            Platform.system(nanoTime),
            (node, environment, meter, logs) ->
                new RatisConsensus(node, environment, meter, logs, serving),
            resources.files(),
            engines,
            engines,
            channels,
            space,
            logSpace));
  }

  static ReplicaServer start(
      ReplicaServerOptions options, ReplicaListener listener, Surroundings around)
      throws IOException {
    ReplicaServer server = new ReplicaServer(options, listener, around);
    boolean started = false;
    try {
      server.start(around);
      started = true;
      return server;
    } finally {
      if (!started) {
        server.close();
      }
    }
  }

  private void start(Surroundings around) throws IOException {
    files.createDirectories(options.shardsDirectory());

    checkpoints.removeStale();
    history.load();
    Consensus started = around.consensus().start(options, environment(), meter, around.logSpace());
    consensus = started;
    ReplicaTicks ticks = new ReplicaTicks(started, open);
    started.everyTick("expiring checkpoints", checkpoints::tick);

    started.everyTick("looking after the replicas", open::tick);
    started.everyTick("sharing memory", () -> ticks.shareMemory(sessionBytes, logLimits));
    started.everyTick(
        "sharing fsyncs",
        () ->
            ticks.shareSyncs(entrySpacing, logSyncs.getAsLong(), platform.nanoTime().getAsLong()));
    ticks.exchangeWallClocks(walls, platform.wallClock());
    started.everyTick("reading wall clocks", () -> ticks.followWallClocks(walls));
    Expirer expirer = new Expirer(threads.of(ReplicaThreads.Work.EXPIRY), expiredKeys, platform);
    started.everyTick(
        "expiring keys",
        () -> expirer.tick(open.shards().stream().map(ShardReplica::expiry).toList()));
    started.everyTick(
        "sweeping staged tables",
        new StagedSweeper(staged(), ticks::progress, threads.of(ReplicaThreads.Work.LOG_RECLAIM))
            ::tick);
  }

  private GroupEnvironment environment() {
    return new GroupEnvironment(
        files,
        stores,
        options.replicas(),
        listener,
        new FetchedCopies(fetcher),
        checkpoints::serves,
        logLimits,
        threads::of,
        threads::later,
        open::followShardSets,
        platform.nanoTime(),
        platform.wallClock(),
        loggedBytes,
        () -> compressesEntries);
  }

  private @Nullable CheckpointSource checkpointSource(long shardId) {
    ReplicaStore store = stores.find(shardId);
    ShardReplica replica = open.shard(shardId);
    boolean served = replica != null && replica.group().serves(shardId);
    // A copy of an early child would lack its marker.
    return store == null || (store.earlyChild().isEarly() && !served)
        ? null
        : new CheckpointSource(
            store.engine(),
            () -> store.health().damage() != null,
            () -> replica != null && replica.group().missesVoters(),
            store.flushes()::flush,
            store.health()::check);
  }

  /**
   * The replica of a group. A group that is not on this node yet gets an empty replica with the
   * given peers; for one that is, the peers in its log count.
   *
   * @throws UncheckedIOException when the replica cannot be started
   */
  public synchronized GroupReplica open(GroupSpec spec) {
    GroupReplica known = open.group(spec.number());
    if (known != null) {
      return known;
    }
    try {
      RaftGroup raft = consensus().open(spec);
      ReadGate gate = raft.gate();
      gate.leaseWhile(() -> leasesWanted.getAsBoolean());
      Duration unchallenged = pulse().shortestLimit();
      GroupReplica group =
          new GroupReplica(
              raft,
              options.replicas().proposals(),
              platform.wallClock(),
              new ProposalThreads(
                  threads.of(ReplicaThreads.Work.PROPOSE),
                  threads::afterMicros,
                  platform.nanoTime(),
                  sessionBytes,
                  // Appending takes Ratis' lock, under which a vote is fsynced. Voters that
                  // have just followed this leader ask for none.
                  () -> gate.hasMajority(unchallenged) ? callersLoop.get() : null,
                  entrySpacing::nanos));
      open.add(group);
      return group;
    } catch (IOException e) {
      throw new UncheckedIOException("group " + spec.number() + " cannot be opened", e);
    }
  }

  /**
   * Takes the replica of a group off this node, with its log; {@link #sweep} deletes its shards. To
   * be called only when the group does not count on it any more.
   *
   * @throws UncheckedIOException when something of it is left; calling again goes on
   */
  public synchronized void removeGroup(UUID groupId) {
    long number = groupId.getLeastSignificantBits();
    Optional.ofNullable(open.group(number)).ifPresent(GroupReplica::close);
    try {
      consensus().remove(groupId);
    } catch (IOException e) {
      throw new UncheckedIOException("group " + number + " cannot be removed", e);
    } finally {
      if (!consensus().running().contains(number)) {
        open.remove(number);
      }
    }
  }

  /**
   * Deletes the data of the shards that no group on this node needs.
   *
   * @param wanted shards that stay in any case: a group may not have applied yet that it has them
   * @throws UncheckedIOException when the disk does not answer
   */
  public synchronized void sweep(LongPredicate wanted) {
    stored().sweep(wanted);
  }

  /**
   * Says, before it is opened, that a voter may have run here. If no file of it is left, it has
   * lost them, and is no new one.
   */
  public synchronized void expect(GroupSpec spec) throws IOException {
    consensus().expect(spec);
  }

  /**
   * The groups that have a log or an end marker on this node, open or not.
   *
   * @throws UncheckedIOException when the disk does not answer
   */
  public Set<UUID> runningGroups() {
    return stored().runningGroups();
  }

  /**
   * The numbers of the groups that have files beside the shards, with or without a log. An older
   * copy of that directory brings back those of groups that were removed.
   *
   * @throws UncheckedIOException when the disk does not answer
   */
  public Set<Long> groupsWithFiles() {
    return stored().groupsWithFiles();
  }

  /**
   * Tells where peers are. Ratis keeps the first address that it sees of a peer, and a new replica
   * may find an outdated one in the log.
   */
  public void introduce(List<PeerSpec> peers) {
    consensus().introduce(peers);
  }

  /**
   * From now on a follower waits with entries until the volume of its log takes them.
   *
   * @param diskTakes by their bytes; must not wait
   */
  public void receiveOnlyIf(LongPredicate diskTakes) {
    consensus().receiveOnlyIf(diskTakes);
  }

  /**
   * From now on a small entry is closed on the event loop that proposed it, which saves waking a
   * thread.
   *
   * @param loop that runs the calling thread; null for any other thread
   */
  public void closeEntriesOn(Supplier<@Nullable Executor> loop) {
    callersLoop = loop;
  }

  /**
   * From now on leaders put more commands into each entry when the logs of this node would need
   * more fsyncs than this.
   *
   * @param perSecond for all logs together, and 0 for no limit; must not wait
   */
  public void limitLogSyncs(LongSupplier perSecond) {
    logSyncs = perSecond;
  }

  /** Whether leaders compress their log entries. */
  public void compressEntries(boolean wanted) {
    compressesEntries = wanted;
  }

  /**
   * Tells repairs the key range of each shard.
   *
   * @param map the node's current one; must not wait
   */
  public void findShardsIn(Supplier<ShardMap> map) {
    stores.findShardsIn(shardId -> map.get().byId(shardId));
  }

  /** The replica of a group; null unless it was opened. */
  public @Nullable GroupReplica group(long number) {
    return open.group(number);
  }

  public Collection<GroupReplica> groups() {
    return open.groups();
  }

  /** The replica of a shard; null when no open group has it in its shard set. */
  public @Nullable ShardReplica replica(long shardId) {
    return open.shard(shardId);
  }

  /** The shards of all open groups. */
  public Collection<ShardReplica> replicas() {
    return open.shards();
  }

  /** The changes of watched shards. Its owner must {@link NodeHistory#tick} it. */
  public NodeHistory history() {
    return history;
  }

  /** Where tables wait for {@link ShardReplica#ingest}. */
  public StagedTables staged() {
    return stores.staged();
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

  /** Deletes of expired keys that this node has committed as a leader. */
  public long expiredKeys() {
    return expiredKeys.sum();
  }

  /** Bytes moved by replication since the start. */
  public ReplicationMeter.Totals replication() {
    return meter.totals();
  }

  private StoredReplicas stored() {
    return new StoredReplicas(options, files, stores, checkpoints, consensus(), listener);
  }

  /**
   * Leaders ask for {@linkplain Replica#holdsLease leases} while this holds. Their voters then wait
   * an election timeout before they replace them.
   *
   * @param wanted is asked for each request, and may change at any moment
   */
  public void leaseWhile(BooleanSupplier wanted) {
    leasesWanted = wanted;
  }

  /** From now on its periodic work is rare while the node rests. Call it once. */
  public void follow(Rest rest) {
    consensus().follow(rest);
  }

  public Pulse pulse() {
    return consensus().pulse();
  }

  private Consensus consensus() {
    return Objects.requireNonNull(consensus, "this replica server is not started");
  }

  /** Stops all replicas. What was acknowledged is in the log; nothing is flushed. */
  @Override
  public void close() {
    if (consensus != null) {
      consensus.beginClose();
    }
    open.groups().forEach(GroupReplica::close);

    try {

      if (consensus != null) {
        consensus.close();
      }
    } finally {
      // Before the threads are interrupted, which may be swapping a checkpoint in.
      stores.close();
      threads.close();
    }
  }
}
