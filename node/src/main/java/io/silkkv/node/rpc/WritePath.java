package io.silkkv.node.rpc;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Probe;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.node.figures.ShardLoads;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.request.RequestClass;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.EntryTimes;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.TimedOutcome;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Feature;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes: from a request to a command in the shard's log, and from its result to the reply. The
 * result arrives on the thread that applies the log, which only builds the small reply and leaves
 * sending it to others. Thread-safe.
 */
final class WritePath {
  private static final Logger LOG = LoggerFactory.getLogger(WritePath.class);

  /** A probe may copy a large value: more of them would hold up the event loop. */
  private static final int MOST_PROBES = 8;

  private final Limits limits;
  private final ShardLocator locator;
  private final ReplicaDirectory replicas;
  private final Forwarder forwarder;
  private final ReadWork work;
  private final ShardLoads loads;
  private final NodeHealth health;

  WritePath(
      Limits limits,
      ShardLocator locator,
      ReplicaDirectory replicas,
      Forwarder forwarder,
      ReadWork work,
      ShardLoads loads,
      NodeHealth health) {
    this.limits = limits;
    this.locator = locator;
    this.replicas = replicas;
    this.forwarder = forwarder;
    this.work = work;
    this.loads = loads;
    this.health = health;
  }

  void write(PendingCall call) {
    WriteRequest request = call.call().getWrite();
    ErrorDetail fault = Commands.check(request, limits);
    if (fault != null) {
      call.fail(fault);
      return;
    }
    if (request.hasCloseSession()) {
      closeSession(call, request.getCloseSession().getKey());
      return;
    }
    ShardMap map = locator.map();
    ByteString firstKey = Routing.key(request.getMutations(0));
    Shard first = map.find(firstKey);
    if (!locator.fits(call, map, first, firstKey)) {
      return;
    }
    Routing.WriteRoute route = Routing.route(map, request);
    if (route instanceof Routing.WriteRoute.Refused refused) {
      if (map.merge(first.shardId()) == null) {
        call.fail(refused.error());
      } else {
        // The boundary that it crosses may be gone already.
        locator.refreshSoon();
        locator.notServed(call, first.shardId(), refused.error());
      }
    } else if (route instanceof Routing.WriteRoute.InShard inShard) {
      write(call, inShard.shard());
    }
  }

  private void closeSession(PendingCall call, ByteString key) {
    if (!locator.map().allows(Feature.CLOSE_SESSION)) {
      // Some replica may be unable to read the entry. The session expires by itself.
      reply(call, WriteResponse.newBuilder());
      return;
    }
    Shard shard = locator.shardOf(call, key);
    if (shard != null) {
      write(call, shard);
    }
  }

  /** Whether a close missed the session's copy in a new shard that the map does not show yet. */
  private static boolean missedSplit(PendingCall call, Shard shard, Replica replica) {
    Slice end = call.call().getWrite().hasCloseSession() ? replica.end() : null;
    return end != null && shard.contains(ByteString.copyFrom(end.toByteArray()));
  }

  private void write(PendingCall call, Shard shard) {
    Replica replica = replicas.replica(shard.shardId());
    if (replica == null || !replica.leads()) {
      forwarder.forward(call, shard);
      return;
    }
    ErrorDetail unsupported = Updates.unsupported(call.call().getWrite(), locator.map());
    if (unsupported != null) {
      locator.refreshSoon();
      call.fail(unsupported);
      return;
    }
    String noRoom = health.noRoom(shard);
    if (!noRoom.isEmpty() && Commands.needsRoom(call.call().getWrite())) {
      call.fail(Failures.diskFull(noRoom));
      return;
    }
    if (call.call().getWrite().getMutationsCount() > 0) {
      loads.written(shard, Routing.key(call.call().getWrite().getMutations(0)));
    }
    List<ByteString> keys = Commands.keysRead(call.call().getWrite());
    if (keys.isEmpty()) {
      submit(call, shard, replica);
    } else {
      work.run(call, shard.shardId(), () -> prefetch(call, shard, replica, keys));
    }
  }

  /**
   * Brings what conditions, touches and increments need into the cache. All shards of the group
   * wait while an entry is applied, so that is no time to read a file, or to find it damaged.
   */
  private void prefetch(PendingCall call, Shard shard, Replica replica, List<ByteString> keys) {
    StorageEngine engine = replica.engine();
    if (keys.size() <= MOST_PROBES
        && keys.stream()
            .noneMatch(each -> engine.probe(Bytes.slice(each)) instanceof Probe.Unknown)) {
      submit(call, shard, replica);
      return;
    }
    work.submit(
        call,
        shard.shardId(),
        RequestClass.DISK_READ,
        call.call().getSerializedSize(),
        () -> {
          call.became(CallKind.SHORT_WRITE);
          for (int i = 0; i < keys.size() && !call.isAnswered(); i++) {
            var unused = engine.get(Bytes.slice(keys.get(i)));
          }
          if (!call.isAnswered()) {
            submit(call, shard, replica);
          }
        });
  }

  private void submit(PendingCall call, Shard shard, Replica replica) {
    int bytes = call.call().getSerializedSize();
    if (work.queues().options().queuesWrite(bytes)) {
      // To make a log entry's bytes of so many takes as long as hundreds of small calls.
      work.submit(
          call,
          shard.shardId(),
          RequestClass.LONG_WRITE,
          bytes,
          () -> propose(call, shard, replica));
    } else if (work.admit(call)) {
      propose(call, shard, replica);
    }
  }

  private void propose(PendingCall call, Shard shard, Replica replica) {
    if (!call.hold()) {
      return;
    }
    work.enter(call, Stage.OTHER);
    CompletableFuture<CommandResult> outcome = outcome(call, replica);
    var unused =
        outcome.whenComplete(
            (result, failure) -> {
              call.letGo();
              EntryTimes times = outcome instanceof TimedOutcome timed ? timed.times() : null;
              if (times != null) {
                call.timeline().logged(times);
              }
              if (failure != null) {
                refused(call, shard, Failures.unwrap(failure));
              } else if (missedSplit(call, shard, replica)) {
                locator.moved(call, shard.shardId());
              } else {
                answer(call, result, shard.shardId());
              }
            });
  }

  private static CompletableFuture<CommandResult> outcome(PendingCall call, Replica replica) {
    try {
      return replica.propose(Commands.of(call.call().getWrite()), call.account());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void answer(PendingCall call, CommandResult result, long shardId) {
    if (result instanceof CommandResult.Moved) {
      locator.moved(call, shardId);
    } else if (result instanceof CommandResult.Applied applied) {
      reply(call, WriteResponse.newBuilder().setApplied(true).setVersion(applied.version()));
    } else if (result instanceof CommandResult.Counted counted) {
      reply(
          call,
          WriteResponse.newBuilder()
              .setApplied(true)
              .setVersion(counted.version())
              .addAllCounters(counted.values()));
    } else if (result instanceof CommandResult.Rejected rejected) {
      call.fail(Updates.rejection(call.call().getWrite(), rejected));
    } else if (result instanceof CommandResult.ConditionFailed failed) {
      reply(
          call,
          WriteResponse.newBuilder()
              .setFailedCondition(failed.index())
              .setFoundVersion(failed.foundVersion()));
    } else {
      call.fail(
          KvErrors.detail(
              Reason.SESSION_EXPIRED,
              Applied.MAYBE,
              "shard "
                  + shardId
                  + " has forgotten the outcome of sequence "
                  + call.call().getWrite().getSession().getSequence()
                  + " of this client"));
    }
  }

  private static void reply(PendingCall call, WriteResponse.Builder response) {
    call.answer(StreamReply.newBuilder().setWrite(response));
  }

  private void refused(PendingCall call, Shard shard, Throwable failure) {
    if (!(failure instanceof ProposalException refusal)) {
      LOG.warn("Shard {}: a write failed", shard.shardId(), failure);
      call.fail(Failures.internal(call, "a write to shard " + shard.shardId()));
    } else if (refusal.reason() == ProposalException.Reason.NOT_LEADER && !refusal.maybeApplied()) {
      forwarder.forward(call, shard);
    } else {
      locator.refused(call, shard.shardId(), refusal);
    }
  }
}
