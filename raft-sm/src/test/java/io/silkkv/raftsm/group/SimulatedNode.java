package io.silkkv.raftsm.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.raftsm.Members;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.prepare.Preparations;
import io.silkkv.raftsm.repair.PeerCopies;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import io.silkkv.raftsm.transfer.ReplicaProgress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** Groups 2 and 3 on one node, with real engines and without Raft: the test moves their logs. */
final class SimulatedNode implements AutoCloseable, GroupListener, PeerCopies {
  static final List<Long> GROUPS = List.of(2L, 3L);
  static final long ENTRY_BYTES = 100;
  static final long LOG_LIMIT = 16 * ENTRY_BYTES;
  static final Path SHARDS = Path.of("/data/shards");

  /** Where this very object is in a log, the term leaps. */
  static final LogEntry AFTER_LOSS = new LogEntry.Blank();

  private static final Instant LOSSES_BEGIN = Instant.parse("2027-01-01T00:00:00Z");

  final FileSystem files;
  final ShardStores stores;

  SimulatedNode peer;
  long entryLimit = Long.MAX_VALUE;
  long entryBytes = ENTRY_BYTES;
  final Members member = new Members(List.of("peer"));

  /** Whether {@link #catchUp} prepares the splits and merges that it is about to apply. */
  boolean looksAhead;

  /** Peer ids that do not tell their progress. */
  final Set<String> silent = new HashSet<>();

  /** Runs while a shard is on its way. */
  Copying duringCopy = shardId -> {};

  @FunctionalInterface
  interface Copying {
    void run(long shardId) throws IOException;
  }

  private final Map<Long, List<LogEntry>> logs;
  private final Map<Long, GroupState> groups = new TreeMap<>();
  private final EngineResources resources;
  private final Map<Long, Preparations> preparations = new TreeMap<>();

  /** The steps of preparations, which run on the test's thread. */
  private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();

  private final AtomicLong nanos = new AtomicLong();
  private int checkpoints;

  SimulatedNode(FileSystem files, Map<Long, List<LogEntry>> logs) throws IOException {
    this.files = files;
    this.logs = logs;
    files.createDirectories(SHARDS);
    // The engines' clock stands still, so that a slow machine starts no work of an idle engine.
    resources = EngineResources.create(files, 16L << 20, 1L << 20, () -> 0, 1);
    var engines =
        new LsmOpener(new EngineSettings(EngineOptions.DEFAULTS), resources, SHARDS.resolve("1"));
    stores =
        new ShardStores(
            new StoreSetup(files, SHARDS, engines, engines, SessionOptions.DEFAULT, this::failed));
    for (long group : GROUPS) {
      var start =
          StartingShardSet.read(
              new ShardSetFiles(files, group, List.of(Path.of("/data/witness/" + group))),
              stores.newClaims());
      groups.put(
          group,
          new GroupState(
              start,
              start.shardSet().index(),
              index -> kept(group, index),
              this,
              new GroupState.Setup(
                  LOG_LIMIT,
                  () -> entryLimit,
                  Runnable::run,
                  Runnable::run,
                  new ApplyReadAhead.Readers(Runnable::run, 2),
                  nanos::get)));
      preparations.put(
          group, new Preparations(group(group), stores, member, this, steps::add, nanos::get));
    }
  }

  /** The log is purged as early as it may be. */
  private LogTail.Entry kept(long group, long index) throws IOException {
    if (index <= group(group).snapshots().durable().index()) {
      throw new IOException("entry " + index + " is purged");
    }
    List<LogEntry> log = logs.get(group);
    return new LogTail.Entry(term(group, log, (int) index), log.get((int) index));
  }

  @SuppressWarnings("ReferenceEquality")
  static long term(long group, List<LogEntry> log, int index) {
    long losses = log.stream().limit(index + 1L).filter(entry -> entry == AFTER_LOSS).count();
    long leap = losses == 0 ? 0 : LossTerms.after(0, LOSSES_BEGIN.plusSeconds(losses), true);
    // The groups' terms have nothing in common.
    return leap + (group == 2 ? 40 + index / 9 : 1 + index / 5);
  }

  GroupState group(long number) {
    return groups.get(number);
  }

  Preparations preparations(long group) {
    return preparations.get(group);
  }

  /** What a test does meanwhile. */
  @FunctionalInterface
  interface Meanwhile {
    void run() throws IOException;
  }

  /** Prepares a change to its end, and does something else before each step. */
  void prepare(long group, ShardSetChange change, long newShardId, Meanwhile meanwhile)
      throws IOException {
    Preparations own = preparations(group);
    while (!own.prepare(change, () -> {}) && !own.prepared().contains(newShardId)) {
      if (steps.isEmpty()) {
        own.tick();
        LockSupport.parkNanos(100_000);
      } else {
        meanwhile.run();
        steps.remove().run();
      }
    }
  }

  private void prepareNextChange(long group) throws IOException {
    List<LogEntry> log = logs.get(group);
    for (LogEntry entry : log.subList((int) group(group).shardSet().index() + 1, log.size())) {
      if (entry instanceof LogEntry.Change change
          && change.change() instanceof ShardSetChange.SplitShard divide) {
        prepare(group, divide, divide.split().newShardId(), () -> {});
        return;
      } else if (entry instanceof LogEntry.Change change
          && change.change() instanceof ShardSetChange.Merge merge) {
        prepare(group, merge, merge.newShardId(), () -> {});
        return;
      }
    }
  }

  boolean lags(long group) {
    return group(group).shardSet().index() + 1 < logs.get(group).size();
  }

  @CanIgnoreReturnValue
  List<CommandResult> applyNext(long group) throws IOException {
    long index = group(group).shardSet().index() + 1;
    LogTail.Entry entry = kept(group, index);
    return group(group)
        .apply(entry.content(), new Position(entry.term(), index), entryBytes, false);
  }

  /** Applies both logs to their ends, one of them mostly first. */
  void catchUp(RandomGenerator random) throws IOException {
    double bias = random.nextDouble(0.01, 0.99);
    while (lags(2) || lags(3)) {
      if (looksAhead && random.nextBoolean()) {
        prepareNextChange(random.nextLong(2, 4));
      }
      applyNext(!lags(3) || (lags(2) && random.nextDouble() < bias) ? 2 : 3);
      if (random.nextInt(4) == 0) {
        tick();
      }
    }
    // A shard may have gone back and forth, and each round brings it one group further.
    for (int round = 0; round < 40; round++) {
      tick();
    }
  }

  void tick() {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
    groups.values().forEach(group -> group.tick(() -> true));
    preparations.values().forEach(Preparations::tick);
    stores.staged().sweep();
  }

  /** Flushes all, takes snapshots, and deletes what nobody needs then. */
  void settle() throws IOException {
    preparations.values().forEach(Preparations::tick);
    for (GroupState group : groups.values()) {
      group
          .shardSet()
          .entries()
          .forEach(listed -> stores.find(listed.shardId()).flushes().flush().join());
      while (group.snapshots().isHeldBefore(Long.MAX_VALUE)) {
        LockSupport.parkNanos(100_000);
      }
      group.snapshot();
    }
    for (long shardId : stores.unclaimed()) {
      stores.deleteUnclaimed(shardId, hadData -> {});
    }
    stores.staged().sweep();
  }

  /** Ends the leases of the staged tables. */
  void hoursPass() {
    for (int second = 0; second < 7_200; second++) {
      stores.staged().age();
    }
    stores.staged().sweep();
  }

  List<Long> shardsWithFiles() throws IOException {
    List<Long> found = new ArrayList<>();
    for (String name : files.list(SHARDS)) {
      if (!files.list(SHARDS.resolve(name)).isEmpty()) {
        found.add(Long.parseLong(name));
      }
    }
    return found;
  }

  @Override
  public ShardSet shardSet(long group, String peerId, long minIndex) {
    return ShardSet.decode(group, peer.group(group).offer(minIndex).encode());
  }

  @Override
  public CompletableFuture<ReplicaProgress> progress(long group, String peerId) {
    GroupState there = peer.group(group);
    long index = there.shardSet().index();
    return silent.contains(peerId)
        ? CompletableFuture.failedFuture(new IOException(peerId + " is silent"))
        : CompletableFuture.completedFuture(
            new ReplicaProgress(
                there.isIntact() ? index : -1,
                !there.isIntact(),
                index,
                peer.preparations(group).prepared()));
  }

  @Override
  public LogPosition shard(
      long shardId, String peerId, long minIndex, Path incoming, boolean urgent)
      throws IOException {
    ReplicaStore source = peer.stores.find(shardId);
    if (source == null || !source.reaches(minIndex)) {
      throw new IOException("shard " + shardId + " is behind " + minIndex);
    }
    source.flushes().flush().join();
    Path checkpoint = Path.of("/data/checkpoint-" + peer.checkpoints++);
    LogPosition position = source.engine().checkpoint(checkpoint);
    duringCopy.run(shardId);
    files.createDirectories(incoming);
    for (String name : peer.files.list(checkpoint)) {
      try (ReadableFile in = peer.files.open(checkpoint.resolve(name));
          WritableFile out = files.create(incoming.resolve(name), IoClass.TRANSFER)) {
        ByteBuffer bytes = ByteBuffer.allocate((int) in.size());
        in.read(0, bytes, IoClass.TRANSFER);
        out.write(bytes.flip());
        out.sync();
      }
    }
    files.syncDirectory(incoming);
    return position;
  }

  @Override
  public void changed(String how) {}

  @Override
  public void split(long shardId, long newShardId) {}

  @Override
  public void failed(String what, Throwable cause) {
    throw new AssertionError(what, cause);
  }

  @Override
  public void close() {
    groups.values().forEach(GroupState::close);
    stores.close();
    resources.close();
  }

  @Override
  public RemoteCheckpoint borrow(long shardId, String peerId, long minIndex) throws IOException {
    throw new IOException(peerId + " gives only whole checkpoints");
  }

  @Override
  public void suspect(long shardId, String peerId, String name) {}
}
