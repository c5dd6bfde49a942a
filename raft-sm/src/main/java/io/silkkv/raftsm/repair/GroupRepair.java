package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.group.ApplyLag;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSet;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.group.SingleFlightTask;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.StoreCheckpoints;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.status.RepairStatus.Phase;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transfer.NoSpaceException;
import io.silkkv.router.pace.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the shards of a group that are damaged, or behind without a log that could help, with
 * checkpoints of other replicas. The group's other shards go on meanwhile, and Ratis notices
 * nothing.
 *
 * <p>The Raft log, term and vote are intact, so the replica stays a member and nothing that it
 * acknowledged is lost. It fetches a shard, reads every byte of it, swaps it in, and offers it the
 * log since. When the shard set itself lacks entries, it fetches that too. Whenever it leads
 * meanwhile, it hands over.
 *
 * <p>The log is kept for the shard that is on its way. It need not be for those that wait, as far
 * as {@link IntactPeers} have them. So the copy of one shard has to fit the log, not that of all.
 *
 * <p>If no replica gives an intact copy, a {@link ShardRebuild} makes one.
 *
 * <p>An attempt that fails is repeated after a pause, for ever. One thread calls {@link #tick}, and
 * attempts run one at a time; any thread may ask.
 */
public final class GroupRepair {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRepair.class);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Backoff PAUSES = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(15));
  private static final int TICKS_PER_QUESTION = 10;

  /** A shard that is behind may be about to get its steps from its last group on this node. */
  private static final int GRACE_TICKS = 30;

  /** A rebuild may read the whole shard. After one that failed, the disk rests this much longer. */
  private static final int REST_FACTOR = 3;

  private static final long MAX_REST_TICKS = Duration.ofMinutes(10).dividedBy(TICK);

  private final GroupState state;
  private final GroupMember member;
  private final PeerCopies copies;
  private final IntactPeers peers;
  private final ReplicaListener listener;
  private final BooleanSupplier mayHoldLog;
  private final RepairTracker board;
  private final SingleFlightTask attempts;

  /** The entry after which the replica's log begins. */
  private final long logStart;

  /** The entry after which the shard that is on its way needs the log. Written by the attempt. */
  private volatile long logNeededAfter = Long.MAX_VALUE;

  /** Written by the attempt. */
  private volatile boolean rebuilding;

  /** Ticks until an attempt may rebuild again. */
  private final AtomicLong restTicks = new AtomicLong();

  // Confined to the thread that ticks.
  private Map<Long, Stall> stalls = Map.of();
  private CompletableFuture<Void> handOver = CompletableFuture.completedFuture(null);
  private int ticksToQuestion;

  // Below: used by the attempt while it is under way, else by the thread that ticks.
  private int fruitlessAttempts;
  private long ticksLeft;
  private String lastSource = "";
  private final Map<ReplicaStore, ShardRebuild> rebuilds = new HashMap<>();

  /** A store has been behind at one index for so many ticks. */
  private record Stall(long index, int ticks) {}

  /**
   * @param mayHoldLog whether the log may still grow for a shard that is on its way
   * @param executor has one thread for all groups of the node: one transfer at a time
   */
  public GroupRepair(
      GroupState state,
      GroupMember member,
      ApplyLag lag,
      PeerCopies copies,
      ReplicaListener listener,
      BooleanSupplier mayHoldLog,
      Executor executor) {
    this.state = state;
    this.member = member;
    this.copies = copies;
    this.peers = new IntactPeers(state.shardSet().group(), member, copies, lag);
    this.listener = listener;
    this.mayHoldLog = mayHoldLog;
    this.board = new RepairTracker(listener);
    this.attempts = new SingleFlightTask(executor);
    this.logStart = state.passed();
    poll();
  }

  public RepairStatus status(long shardId) {
    return board.advised(shardId);
  }

  /** That of the first shard that is not healthy. */
  public RepairStatus status() {
    return board.open().stream().findFirst().map(board::advised).orElse(RepairStatus.HEALTHY);
  }

  /** Call it every 100 ms; never waits. */
  public void tick() {
    poll();
    if (state.isClosed()) {
      return;
    }
    askPeers();
    restTicks.updateAndGet(
        left -> rebuilding ? Math.min(MAX_REST_TICKS, left + REST_FACTOR) : Math.max(0, left - 1));
    boolean busy = attempts.isUnderWay();
    board.keepOnly(shardId -> !state.isCurrent() || state.shardSet().entry(shardId) != null);
    for (long shardId : board.open()) {
      if (isHealthy(shardId) && (!busy || board.waits(shardId))) {
        board.repaired(shardId, "raft", state.shardSet().index(), 0);
      }
    }
    if (busy) {
      return;
    }
    if (board.open().isEmpty()) {
      fruitlessAttempts = 0;
      ticksLeft = 0;
      rebuilds.clear();
    } else if (ticksLeft-- <= 0) {
      ticksLeft = PAUSES.after(++fruitlessAttempts).dividedBy(TICK);
      attempts.begin(this::attempt);
    }
  }

  /** Also while an attempt runs, or waits for that of another group. */
  private void askPeers() {
    List<Long> open = board.open();
    if (state.shardSet().founded()) {
      state.snapshots().passOver(Set.copyOf(open), this::logNotNeededUpTo);
    }
    if (open.isEmpty()) {
      ticksToQuestion = 0;
    } else if (--ticksToQuestion <= 0) {
      ticksToQuestion = TICKS_PER_QUESTION;
      peers.refresh();
      if (member.leads() && handOver.isDone() && !state.isIntact()) {
        handOver = handOver(open.get(0));
      }
    }
  }

  private long logNotNeededUpTo() {
    long intactIndex = peers.intactIndex();
    return mayHoldLog.getAsBoolean() ? Math.min(intactIndex, logNeededAfter) : intactIndex;
  }

  private void poll() {
    Map<Long, Stall> next = new HashMap<>();
    for (ReplicaStore store : state.unhealthy()) {
      long index = store.applied().index();
      Stall before = stalls.get(store.shardId());
      int ticks =
          before == null || before.index() != index || state.isReplaying() ? 0 : before.ticks() + 1;
      next.put(store.shardId(), new Stall(index, ticks));
      String damage = store.health().damage();
      if (damage != null) {
        board.damaged(store.shardId(), damage);
      } else if (state.installs() > 0 && state.snapshots().hasPassed(store)) {
        board.behind(store.shardId());
      } else if (ticks >= GRACE_TICKS) {
        board.damaged(
            store.shardId(), "the engine ends at index " + index + ", and " + lack(store));
      }
    }
    stalls = next;
    if (!state.isCurrent()) {
      String gap =
          "the engine ends at log entry "
              + state.shardSet().index()
              + " and the Raft log begins at "
              + (logStart + 1)
              + ": files of the engine are missing";
      board.damaged(state.shardSet().group(), gap);
    }
  }

  /** What keeps an undamaged store from its next step. */
  private String lack(ReplicaStore store) {
    Ingest missing = store.ingests().missingTable();
    if (missing != null) {
      return "the ingested SST file " + missing.id() + " is not on this node";
    }
    return state.waitsForSpace(store)
        ? "its merge waits for room on the disk"
        : "no log on this node goes on from there";
  }

  private boolean isHealthy(long shardId) {
    ShardSetEntry listed = state.shardSet().entry(shardId);
    ReplicaStore store = state.stores().find(shardId);
    return state.isCurrent()
        && (listed == null
            || store == null
            || (store.health().damage() == null && state.isUpToDate(listed)));
  }

  private void attempt() {
    boolean mayRebuild = restTicks.get() == 0;
    try {
      for (long shardId : board.open()) {
        if (!state.isClosed() && !isHealthy(shardId)) {
          repair(shardId, mayRebuild);
        }
      }
      if (!board.open().isEmpty()) {
        passIngests();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A leader must answer reads, and would answer them with errors. */
  private CompletableFuture<Void> handOver(long shardId) {
    List<String> successors = member.successors();
    if (!successors.isEmpty() && !attempts.isUnderWay()) {
      board.enter(shardId, Phase.HANDING_OVER, String.join(" or ", successors));
    }
    return listener
        .chooseSuccessors(state.shardSet().group(), successors)
        .thenCompose(peers::handOver)
        .exceptionally(e -> {
          LOG.debug("shard {}: nobody takes over the leadership", shardId, e);
          return null;
        });
  }

  private void repair(long shardId, boolean mayRebuild) throws InterruptedException {
    List<String> sources = new ArrayList<>(member.otherVoters());
    // A dead peer must not cost its timeouts once for every shard.
    sources.sort(Comparator.comparing(peer -> !peer.equals(lastSource)));
    List<String> failures = new ArrayList<>();
    for (String peer : sources) {
      try {
        if (state.isCurrent()) {
          fetchShard(shardId, peer);
        } else {
          fetchGroup(shardId, peer);
        }
        lastSource = peer;
        return;
      } catch (IOException | RuntimeException e) {
        failures.add(peer + ": " + e.getMessage());
      }
    }
    String whyNoCopy =
        sources.isEmpty()
            ? "no other replica is known that could give a copy"
            : "no replica gave a healthy copy: " + String.join("; ", failures);
    if (mayRebuild) {
      rebuild(shardId, whyNoCopy);
    } else {
      board.failed(shardId, whyNoCopy);
    }
  }

  private void rebuild(long shardId, String whyNoCopy) throws InterruptedException {
    List<String> failures = new ArrayList<>(List.of(whyNoCopy));
    String advice = "";
    long replayed = 0;
    rebuilds.keySet().removeIf(store -> store.health().damage() == null);
    for (ReplicaStore store : damagedSources(shardId)) {
      ShardRebuild rebuild =
          rebuilds.computeIfAbsent(store, key -> new ShardRebuild(state, member, copies, store));
      logNeededAfter = state.snapshots().durable().index();
      rebuilding = true;
      try {
        board.enter(shardId, Phase.VERIFYING, "its own files, for a rebuild");
        rebuild.attempt();
        replayed += state.catchUp(store.shardId(), state.snapshots().durable());
      } catch (IOException | RuntimeException e) {
        failures.add("shard " + store.shardId() + " cannot be rebuilt: " + e.getMessage());
        advice = rebuild.advice();
      } finally {
        rebuilding = false;
        logNeededAfter = Long.MAX_VALUE;
      }
    }
    if (isHealthy(shardId)) {
      restTicks.set(0);
      board.repaired(shardId, "rebuild", state.shardSet().index(), replayed);
    } else {
      board.advise(
          shardId, failures.size() == 1 && isStuck(shardId) ? ShardRebuild.RECOVER_ADVICE : advice);
      board.failed(shardId, String.join("; ", failures));
    }
  }

  /**
   * Whether damage keeps a shard from its log: in a staged table, or in an engine that was set
   * aside.
   */
  private boolean isStuck(long shardId) {
    ReplicaStore store = state.stores().find(shardId);
    return store != null && store.health().damage() != null && !store.reaches(0);
  }

  /** The store of a shard or, while that is empty, those that a merge may still have to read. */
  private List<ReplicaStore> damagedSources(long shardId) {
    ReplicaStore own = state.stores().find(shardId);
    if (own == null || !state.isCurrent()) {
      return List.of();
    }
    Stream<ReplicaStore> sources =
        own.applied().index() >= 0 || own.health().isHalted()
            ? Stream.of(own)
            : state.stores().all().stream()
                .filter(store ->
                    state.shardSet().entry(store.shardId()) == null
                        && store.applied().index() >= 0);
    return sources.filter(store -> store.health().damage() != null).toList();
  }

  private void fetchShard(long shardId, String peer) throws IOException, InterruptedException {
    logNeededAfter = state.shardSet().index();
    try {
      ShardSet from = state.copy();
      ShardSetEntry listed = from.entry(shardId);
      ReplicaStore store = state.stores().find(shardId);
      if (listed == null || store == null) {
        return;
      }
      receive(store, listed.last().index(), peer, from.index());
      long replayed = state.catchUp(shardId, from);
      // If not, its log went meanwhile. The next copy brings the files that have changed.
      if (isHealthy(shardId)) {
        board.repaired(shardId, peer, store.flushed().index(), replayed);
      }
      fruitlessAttempts = 0;
      ticksLeft = 0;
    } finally {
      logNeededAfter = Long.MAX_VALUE;
    }
  }

  /** Where two copies of the shard do not fit, the useless one goes first, if it is not needed. */
  private void receive(ReplicaStore store, long index, String peer, long logIndex)
      throws IOException, InterruptedException {
    long shardId = store.shardId();
    StoreCheckpoints.Download download =
        (directory, minIndex) -> {
          board.fetching(shardId, peer, minIndex);
          LogPosition position = copies.shard(shardId, peer, minIndex, directory, member.votes());
          board.enter(shardId, Phase.VERIFYING, peer);
          copies.verify(store, peer, directory);
          board.enter(shardId, Phase.INSTALLING, peer);
          return position;
        };
    try {
      store.checkpoints().receive(index, download);
    } catch (IOException e) {
      if (!(e.getCause() instanceof NoSpaceException full)
          || full.missingBytes() > store.fileBytes()
          || !state.shardSet().founded()
          || peers.intactIndexNow() < logIndex) {
        throw e;
      }
      LOG.warn("shard {}: deleting its outdated files, to free space for a copy", shardId);
      store.checkpoints().receiveInPlace(index, download);
    }
  }

  /**
   * Each table is on a majority, but not each on the same. After the loss of a node, the others may
   * each be stuck at a table that another has. So any copy that is further helps, also of a shard
   * that was merged since. A replay goes on from it.
   */
  private void passIngests() throws InterruptedException {
    for (ReplicaStore store : state.stores().all()) {
      for (String peer : member.otherVoters()) {
        if (state.isClosed() || !store.ingests().missesIngest()) {
          break;
        }
        try {
          store
              .checkpoints()
              .receive(
                  store.applied().index() + 1,
                  (directory, minIndex) -> {
                    LogPosition position =
                        copies.shard(store.shardId(), peer, minIndex, directory, true);
                    copies.verify(store, peer, directory);
                    return position;
                  });
          fruitlessAttempts = 0;
          break;
        } catch (IOException | RuntimeException e) {
          LOG.debug("shard {}: {} is no further", store.shardId(), peer, e);
        }
      }
    }
  }

  private void fetchGroup(long shardId, String peer) throws IOException, InterruptedException {
    board.fetching(shardId, peer, logStart);
    Position position =
        new GroupFetch(state, copies, source -> false).run(peer, logStart, true, () -> true);
    board.repaired(shardId, peer, position.index(), state.shardSet().index() - position.index());
  }
}
