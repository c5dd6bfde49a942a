package io.silkkv.node.cluster.map;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.expiry.ClockPauses;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.propose.WriteLanes;
import io.silkkv.raftsm.queue.Waits;
import io.silkkv.raftsm.read.FollowerReads;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.status.ReleasedShard;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Intents;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.raftsm.transaction.RecentChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A shard whose replicas share one engine, and whose leader is whoever the test says. */
public final class FakeShard {
  public final long shardId;
  public final MemoryEngine engine = new MemoryEngine();
  public final Intents intents = new Intents();
  private final RecentChanges written = new RecentChanges();
  public volatile IntentMemory intentMemory = new IntentMemory(Long.MAX_VALUE).newShard();

  /** Peer id of the leader that all replicas know; null is none. */
  public volatile @Nullable String leader;

  /** Whether Raft has closed the replicas. */
  public volatile boolean closed;

  /** Whether the leader holds its lease. */
  public volatile boolean lease = true;

  /** How far replicas have applied the log that have not applied all of it, by peer id. */
  public final Map<String, Long> applied = new ConcurrentHashMap<>();

  /** How far the others have. */
  public volatile long leadersIndex = 29;

  /** How often the leader let the others know what is committed. */
  public final AtomicInteger told = new AtomicInteger();

  /** The time by which keys expire. */
  public volatile long clock;

  /** Bytes of all entries. */
  public volatile long loggedBytes;

  /** Answers read barriers. */
  public volatile CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);

  /** Answers proposals; the default applies them at once. */
  public volatile Function<Command, CompletableFuture<CommandResult>> proposals =
      command -> CompletableFuture.completedFuture(apply(command));

  /** What each replica says about its lanes. */
  public volatile WriteLanes lanes = WriteLanes.NONE;

  /** Who can take over. */
  public volatile List<String> successors = List.of();

  /** When not null, changes of members hang on it. */
  public volatile @Nullable CompletableFuture<Void> staging;

  /** Who votes. */
  public volatile GroupMembers members = new GroupMembers(Set.of(), true);

  public volatile @Nullable String voteBan;

  /** Peers that were told that they have caught up. */
  public final List<String> caughtUp = new ArrayList<>();

  public final List<String> transfers = new ArrayList<>();
  public volatile CompletableFuture<Void> transferEnd = CompletableFuture.completedFuture(null);

  /** The first key that it gave to another shard. */
  public volatile @Nullable Slice end;

  public final AtomicInteger flushes = new AtomicInteger();

  public volatile boolean founded;
  public volatile boolean intact = true;

  /** The shards on the group's shard set. */
  public final Set<Long> carried = new ConcurrentSkipListSet<>();

  /** Those of them that no replica holds. */
  public final Set<Long> lacking = new ConcurrentSkipListSet<>();

  public volatile List<ReleasedShard> released = List.of();

  /** Shard set changes that were proposed; they have no effect. */
  public final List<ShardSetChange> changes = new ArrayList<>();

  /** Those that it was asked to prepare, and what it answers. */
  public final Set<ShardSetChange> preparing = new HashSet<>();

  public volatile boolean prepared = true;

  /** Answers them. */
  public volatile CompletableFuture<Boolean> changed = CompletableFuture.completedFuture(true);

  private final FakeShard first;

  /** A shard that is alone in the group with its number. */
  public FakeShard(long shardId) {
    this.shardId = shardId;
    this.first = this;
    carried.add(shardId);
  }

  /** A further shard in the group of {@code first}, whose fields about the group count for both. */
  public FakeShard(long shardId, FakeShard first) {
    this.shardId = shardId;
    this.first = first;
    first.carried.add(shardId);
    first.founded = true;
  }

  /** A node's member of this shard's group. */
  public LocalGroup groupOn(String nodeId) {
    return on(nodeId).group();
  }

  /** The replica of a node, whose peer id is its node id. */
  public Replica on(String nodeId) {
    return new OnNode(nodeId, false);
  }

  /** A replica that believes to lead whatever the others know. */
  public Replica believingToLead(String nodeId) {
    return new OnNode(nodeId, true);
  }

  public synchronized CommandResult apply(Command command) {
    List<Condition> conditions = command.conditions();
    for (int i = 0; i < conditions.size(); i++) {
      VersionedValue found = engine.get(conditions.get(i).key());
      if (!holds(conditions.get(i), found)) {
        return new CommandResult.ConditionFailed(i, found == null ? 0 : found.version());
      }
    }
    return new CommandResult.Applied(engine.apply(command.mutations()));
  }

  private static boolean holds(Condition condition, @Nullable VersionedValue found) {
    if (condition instanceof Condition.Absent) {
      return found == null;
    }
    if (condition instanceof Condition.VersionEquals equal) {
      return found != null && found.version() == equal.version();
    }
    if (condition instanceof Condition.ValueEquals equal) {
      return found != null && found.value().equals(equal.value());
    }
    return found != null;
  }

  private final class OnNode implements Replica, LocalGroup {
    private final String peerId;
    private final boolean stubborn;
    private final FollowerReads reads;

    OnNode(String peerId, boolean stubborn) {
      this.peerId = peerId;
      this.stubborn = stubborn;
      this.reads = new FollowerReads(this::appliedIndex, Duration.ofSeconds(20), System::nanoTime);
    }

    @Override
    public long clockMillis() {
      return clock;
    }

    @Override
    public boolean isOverdue(long expiresAt, long arrivalNanos) {
      return expiresAt <= clock;
    }

    @Override
    public void logTime(Runnable logged) {
      logged.run();
    }

    @Override
    public ClockPauses clockPauses() {
      return new ClockPauses();
    }

    @Override
    public long appliedIndex() {
      return applied.getOrDefault(peerId, leadersIndex);
    }

    @Override
    public long loggedBytes() {
      return loggedBytes;
    }

    @Override
    public void tellCommitted() {
      told.incrementAndGet();
    }

    @Override
    public FollowerReads reads() {
      return reads;
    }

    @Override
    public boolean hasMajority() {
      return holdsLease();
    }

    @Override
    public long ageNanos() {
      return canReadNow() ? 0 : reads.ageNanos();
    }

    @Override
    public long shardId() {
      return shardId;
    }

    @Override
    public LocalGroup group() {
      return first == FakeShard.this ? this : first.new OnNode(peerId, stubborn);
    }

    @Override
    public long number() {
      return shardId;
    }

    @Override
    public boolean founded() {
      return founded;
    }

    @Override
    public List<Long> shards() {
      return List.copyOf(carried);
    }

    @Override
    public List<Long> held() {
      return carried.stream().filter(id -> !lacking.contains(id)).toList();
    }

    @Override
    public List<ReleasedShard> released() {
      return released;
    }

    @Override
    public boolean prepare(ShardSetChange change, Runnable askAgain) {
      preparing.add(change);
      return prepared;
    }

    @Override
    public CompletableFuture<Boolean> change(long mapVersion, ShardSetChange change) {
      changes.add(change);
      return changed;
    }

    @Override
    public boolean intact() {
      return intact;
    }

    @Override
    public boolean leads() {
      return stubborn || peerId.equals(first.leader);
    }

    @Override
    public @Nullable String leaderPeerId() {
      return first.leader;
    }

    @Override
    public boolean canReadNow() {
      return leads() && first.lease;
    }

    @Override
    public boolean holdsLease() {
      return canReadNow();
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
      return first.barrier;
    }

    @Override
    public CompletableFuture<Void> readBarrier(Executor thread) {
      return first.barrier;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command, @Nullable Object sender) {
      return proposals.apply(command);
    }

    @Override
    public RecentChanges changes() {
      return written;
    }

    @Override
    public Locks locks() {
      return intents.locks();
    }

    @Override
    public Collection<Intent> intents() {
      return intents.all();
    }

    @Override
    public IntentMemory intentMemory() {
      return intentMemory;
    }

    @Override
    public StorageEngine engine() {
      return engine;
    }

    @Override
    public @Nullable Slice end() {
      return end;
    }

    @Override
    public WriteLanes lanes() {
      return lanes;
    }

    @Override
    public ReplicaState state() {
      ReplicaState.Role role = leads() ? ReplicaState.Role.LEADER : ReplicaState.Role.FOLLOWER;
      return new ReplicaState(
          first.closed ? ReplicaState.Role.STOPPED : role,
          leads(),
          7,
          first.leader,
          30,
          29,
          20,
          10,
          0,
          99,
          3,
          5,
          1,
          0,
          0,
          Waits.NONE,
          RepairStatus.HEALTHY);
    }

    @Override
    public CompletableFuture<Void> handOver(List<String> peerIds) {
      transfers.add(peerIds.get(0));
      leader = peerIds.get(0);
      return transferEnd;
    }

    @Override
    public List<String> successors() {
      return successors;
    }

    @Override
    public GroupMembers members() {
      return members;
    }

    @Override
    public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
      if (!expected.equals(members.voters())) {
        return CompletableFuture.failedFuture(new IllegalStateException("others than expected"));
      }
      if (staging != null) {
        members = new GroupMembers(expected, false);
        return staging;
      }
      members =
          new GroupMembers(voters.stream().map(PeerSpec::peerId).collect(Collectors.toSet()), true);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void caughtUp() {
      caughtUp.add(peerId);
      voteBan = null;
    }

    @Override
    public @Nullable String voteBan() {
      return voteBan;
    }

    @Override
    public void damaged(CorruptionException cause) {
      throw cause;
    }

    @Override
    public CompletableFuture<LogPosition> flush() {
      flushes.incrementAndGet();
      return CompletableFuture.completedFuture(LogPosition.NONE);
    }
  }
}
