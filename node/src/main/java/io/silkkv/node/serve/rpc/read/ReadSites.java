package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.node.cluster.load.ShardLoads;
import io.silkkv.node.cluster.map.LeaseReads;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.platform.EventLoops;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.call.StreamCalls;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.route.ShardLocator;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.read.FollowerReads;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Shard;
import io.silkkv.v1.ReadIndexResponse;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where a read happens, by what its caller wants: at the leader once a majority has
 * confirmed it, or at this node's replica once that is fresh enough. Thread-safe.
 */
public final class ReadSites {
  private static final Logger LOG = LoggerFactory.getLogger(ReadSites.class);

  /** Longer than a replica's reads wait for the answer. */
  private static final Duration INDEX_TIMEOUT = Duration.ofSeconds(1);

  /** A follower with transactions asks its leader for a new proof after half of this. */
  private static final Duration PROOF_AGE = Duration.ofSeconds(10);

  /** Watches read another replica than one that is this far behind its leader. */
  private static final Duration WATCH_LAG = Duration.ofSeconds(1);

  private final ReplicaDirectory replicas;
  private final ShardLocator locator;
  private final Forwarder forwarder;
  private final CallWork work;
  private final ShardLoads loads;
  private final ReadLocks locks;
  private final EventLoops threads;
  private final LeaseReads leaseReads;

  private final LongAdder anyReplica = new LongAdder();
  private final LongAdder stale = new LongAdder();

  public ReadSites(
      ReplicaDirectory replicas,
      ShardLocator locator,
      Forwarder forwarder,
      CallWork work,
      ShardLoads loads,
      ReadLocks locks,
      EventLoops threads) {
    this.replicas = replicas;
    this.locator = locator;
    this.forwarder = forwarder;
    this.work = work;
    this.loads = loads;
    this.threads = threads;
    this.locks = locks;
    this.leaseReads = new LeaseReads(locator::map);
  }

  /**
   * The site of a get that need not wait: it asks for the leader, this node needs no confirmation,
   * and the shard has no locks. Null for all others, which take {@link #whenReadable}.
   */
  @Nullable ReadSite readableNow(PendingCall call, Shard shard, ByteString key) {
    Replica replica = replicas.replica(shard.shardId());
    if (replica == null || call.header().getRead() != ReadMode.READ_LEADER) {
      return null;
    }
    ReadSite site = new ReadSite(replica, null);
    if (!needsNoBarrier(replica) || !replica.locks().isEmpty()) {
      return null;
    }
    loads.read(shard, key);
    return site;
  }

  private boolean needsNoBarrier(Replica replica) {
    return leaseReads.getAsBoolean() ? replica.holdsLease() : replica.canReadNow();
  }

  /**
   * Runs {@code read} when its result will be as fresh as the call wants it: on the calling thread,
   * or on an event loop, so it must not wait for a file. Otherwise forwards or fails the call.
   */
  void whenReadable(PendingCall call, Shard shard, Consumer<ReadSite> read) {
    whenFresh(call, shard, site -> locks.read(call, shard, site, () -> read.accept(site)));
  }

  /**
   * Runs a read at the leader without a barrier, for a read that {@link #whenConfirmed} will prove
   * later.
   */
  void whenLeading(PendingCall call, Shard shard, Consumer<ReadSite> read) {
    Replica leader = leaderHere(shard);
    if (leader == null) {
      whenReadable(call, shard, read);
    } else {
      ReadSite site = new ReadSite(leader, null);
      serve(call, shard, site, same -> locks.read(call, shard, site, () -> read.accept(site)));
    }
  }

  /** Runs the read of a page, which may end before a locked key; see {@link ReadLocks#readPage}. */
  void whenPageReadable(PendingCall call, Shard shard, BiConsumer<ReadSite, Shard> read) {
    whenFresh(
        call, shard, site -> locks.readPage(call, shard, site, part -> read.accept(site, part)));
  }

  /** This node's replica if it leads. A hint: the read decides. */
  @Nullable Replica leaderHere(Shard shard) {
    Replica replica = replicas.replica(shard.shardId());
    return replica != null && replica.leads() ? replica : null;
  }

  /** Runs {@code read} once this very replica is known to lead its shard, or fails the call. */
  void whenConfirmed(PendingCall call, Replica replica, Runnable read) {
    if (needsNoBarrier(replica)) {
      work.run(call, replica.shardId(), read);
    } else if (work.admit(call)) {
      var _ =
          replica
              .readBarrier(threads.current())
              .whenComplete((ok, failure) -> {
                if (failure == null) {
                  work.run(call, replica.shardId(), read);
                } else {
                  call.fail(CallErrors.moved(replica.shardId()));
                }
              });
    }
  }

  /** Keeps a follower's proof of freshness recent, whether anybody reads there or not. */
  public void proveCurrent(Replica replica) {
    Shard shard = locator.map().byId(replica.shardId());
    if (shard != null) {
      var _ = replica.reads().freshWithin(PROOF_AGE, () -> leadersIndex(replica, shard));
    }
  }

  /** Heartbeats need no disk, so only the leader can tell a follower that it is behind. */
  public boolean keepsUp(Replica replica) {
    Shard shard = locator.map().byId(replica.shardId());
    return shard == null
        || replica.leads()
        || replica.reads().keepsUp(WATCH_LAG, () -> leadersIndex(replica, shard));
  }

  private void whenFresh(PendingCall call, Shard shard, Consumer<ReadSite> read) {
    Replica replica = replicas.replica(shard.shardId());
    RequestHeader header = call.header();
    switch (header.getRead()) {
      case READ_LEADER -> atLeader(call, shard, replica, read);
      case READ_ANY_REPLICA -> {
        if (replica == null) {
          forwarder.forward(call, shard);
        } else {
          anyReplica.increment();
          here(call, shard, new ReadSite(replica, null), read);
        }
      }
      case READ_STALE -> {
        if (header.getMaxAgeMillis() == 0) {
          call.fail(CallErrors.badField("header.max_age_millis", "READ_STALE needs a largest age"));
        } else if (replica == null) {
          forwarder.forward(call, shard);
        } else {
          stale.increment();
          long millis = Integer.toUnsignedLong(header.getMaxAgeMillis());
          here(call, shard, new ReadSite(replica, Duration.ofMillis(millis)), read);
        }
      }
      case UNRECOGNIZED ->
          call.fail(CallErrors.badField("header.read", "this node knows no such mode of reading"));
    }
  }

  /** Answers how far this node's replica is, which leads. */
  void index(PendingCall call, Shard shard) {
    atLeader(
        call,
        shard,
        replicas.replica(shard.shardId()),
        site -> work.run(call, shard.shardId(), () -> answerIndex(call, site.replica())));
  }

  private static void answerIndex(PendingCall call, Replica leader) {
    long index = leader.appliedIndex();
    // Or the asking replica would wait for the next heartbeat before it applies up to there.
    leader.tellCommitted();
    call.answer(
        StreamReply.newBuilder().setReadIndex(ReadIndexResponse.newBuilder().setIndex(index)));
  }

  private void atLeader(
      PendingCall call, Shard shard, @Nullable Replica replica, Consumer<ReadSite> read) {
    if (replica == null) {
      forwarder.forward(call, shard);
      return;
    }
    ReadSite site = new ReadSite(replica, null);
    if (needsNoBarrier(replica)) {
      serve(call, shard, site, read);
      return;
    }
    if (!replica.leads()) {
      forwarder.forward(call, shard);
      return;
    }
    if (work.admit(call) && call.hold()) {
      work.enter(call, Stage.REPLICATION);
      var _ =
          replica
              .readBarrier(threads.current())
              .whenComplete((ok, failure) -> {
                call.letGo();
                work.enter(call, Stage.OTHER);
                if (failure == null) {
                  serve(call, shard, site, read);
                } else {
                  refused(call, shard, CallErrors.unwrap(failure));
                }
              });
    }
  }

  private void serve(PendingCall call, Shard shard, ReadSite site, Consumer<ReadSite> read) {
    StreamCall what = call.call();
    if (what.hasGet()) {
      loads.read(shard, what.getGet().getKey());
    } else if (what.hasBatchGet()) {
      loads.read(shard, what.getBatchGet().getKeysList());
    } else if (what.hasScan()) {
      loads.read(shard, what.getScan().getStart());
    } else if (what.getPin().getTake().getNeededCount() > 0) {
      loads.read(shard, what.getPin().getTake().getNeeded(0).getStart());
    }
    read.accept(site);
  }

  private void refused(PendingCall call, Shard shard, Throwable failure) {
    if (!(failure instanceof ProposalException refusal)) {
      LOG.warn("Shard {}: a read barrier failed", shard.shardId(), failure);
      call.fail(CallErrors.internal(call, "a read barrier of shard " + shard.shardId()));
    } else if (refusal.reason() == ProposalException.Reason.NOT_LEADER) {
      forwarder.forward(call, shard);
    } else {
      locator.refused(call, shard.shardId(), refusal);
    }
  }

  /** A read of this node's replica, whether it leads or not. */
  private void here(PendingCall call, Shard shard, ReadSite site, Consumer<ReadSite> read) {
    Replica replica = site.replica();
    Duration maxAge = site.maxAge();
    if (needsNoBarrier(replica)) {
      serve(call, shard, site, read);
      return;
    }
    CompletableFuture<FollowerReads.Outcome> fresh;
    if (maxAge == null) {
      fresh = replica.reads().confirm(() -> leadersIndex(replica, shard));
    } else if (replica.leads() && replica.fresherThan(maxAge)) {
      fresh = CompletableFuture.completedFuture(FollowerReads.Outcome.CONFIRMED);
    } else {
      fresh = replica.reads().freshWithin(maxAge, () -> leadersIndex(replica, shard));
    }
    if (fresh.isDone()) {
      proceed(call, shard, site, read, fresh.join());
    } else if (work.admit(call) && call.hold()) {
      work.enter(call, Stage.REPLICATION);
      // On the loop that has the connection: not on the thread that applies the log.
      var _ =
          fresh.thenAcceptAsync(
              outcome -> {
                call.letGo();
                work.enter(call, Stage.OTHER);
                proceed(call, shard, site, read, outcome);
              },
              threads.current());
    }
  }

  private void proceed(
      PendingCall call,
      Shard shard,
      ReadSite site,
      Consumer<ReadSite> read,
      FollowerReads.Outcome outcome) {
    long shardId = shard.shardId();
    switch (outcome) {
      case CONFIRMED -> serve(call, shard, site, read);
      case NOT_CONFIRMED ->
          locator.notServed(
              call, shardId, CallErrors.tooStale(shardId, "the leader did not answer in time"));
      case BEHIND ->
          call.fail(CallErrors.tooStale(shardId, "the log is not applied that far here"));
      case TOO_OLD -> call.fail(CallErrors.tooStale(shardId, "it took longer to find out"));
      case OVERLOADED ->
          call.fail(CallErrors.overloaded("too many reads of shard " + shardId + " wait here"));
    }
  }

  /** How far the leader has applied the log, as of now or later. */
  private CompletableFuture<Long> leadersIndex(Replica replica, Shard shard) {
    if (replica.leads()) {
      return replica.readBarrier().thenApply(confirmed -> replica.appliedIndex());
    }
    CompletableFuture<Long> index = new CompletableFuture<>();
    Consumer<StreamReply.Builder> answered =
        reply -> {
          if (reply.hasReadIndex()) {
            index.complete(reply.getReadIndex().getIndex());
          } else {
            index.completeExceptionally(
                new IllegalStateException("no index: " + reply.getError().getMessage()));
          }
        };
    StreamCall question = StreamCalls.readIndex(shard.shardId());
    long now = work.now();
    forwarder.forward(
        PendingCall.own(question, now, now + INDEX_TIMEOUT.toNanos(), answered), shard);
    return index;
  }

  /** Linearizable reads that this node's replicas answered, or tried to, for their leaders. */
  public long anyReplica() {
    return anyReplica.sum();
  }

  /** Reads with a largest age that this node's replicas answered, or tried to. */
  public long stale() {
    return stale.sum();
  }
}
