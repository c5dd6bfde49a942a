package io.silkkv.node.rpc;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.figures.ShardLoads;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.request.RequestClass;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.raftsm.EntryTimes;
import io.silkkv.raftsm.ProposalException;
import io.silkkv.raftsm.TimedOutcome;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Feature;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.WriteRequest;
import io.silkkv.v1.WriteResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes: from a request to a command in the shard's log, and from its result to the reply. The
 * result arrives on the thread that applies the log, which only builds the small reply and leaves
 * sending it to others. Thread-safe.
 */
final class WritePath {
  private static final Logger LOG = LoggerFactory.getLogger(WritePath.class);

  private final Limits limits;
  private final ShardLocator locator;
  private final ReplicaDirectory replicas;
  private final Forwarder forwarder;
  private final ReadWork work;
  private final ShardLoads loads;
  private final LockWaits locks;

  WritePath(
      Limits limits,
      ShardLocator locator,
      ReplicaDirectory replicas,
      Forwarder forwarder,
      ReadWork work,
      ShardLoads loads,
      LockWaits locks) {
    this.limits = limits;
    this.locator = locator;
    this.replicas = replicas;
    this.forwarder = forwarder;
    this.work = work;
    this.loads = loads;
    this.locks = locks;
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
      Outcomes.reply(call, WriteResponse.newBuilder());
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

  /** The replica, if it leads. Otherwise null, and the call is forwarded. */
  @Nullable Replica leaderHere(PendingCall call, Shard shard) {
    Replica replica = replicas.replica(shard.shardId());
    if (replica == null || !replica.leads()) {
      forwarder.forward(call, shard);
      return null;
    }
    return replica;
  }

  /** For a write, commit or step that has passed its checks, and whose keys are in the shard. */
  void write(PendingCall call, Shard shard) {
    Replica replica = leaderHere(call, shard);
    if (replica == null) {
      return;
    }
    WriteRequest request = call.write();
    ErrorDetail unsupported = Updates.unsupported(request, locator.map());
    if (unsupported != null) {
      locator.refreshSoon();
      call.fail(unsupported);
      return;
    }
    String noRoom = work.noRoom(shard);
    if (!noRoom.isEmpty() && Commands.needsRoom(request)) {
      call.fail(Failures.diskFull(noRoom));
      return;
    }
    if (Commands.deletesRange(request) && !replica.engine().acceptsRangeDeletes()) {
      call.fail(KvErrors.tooManyRangeDeletes(shard.shardId()));
      return;
    }
    if (request.getMutationsCount() > 0) {
      loads.written(shard, Routing.key(request.getMutations(0)));
    }
    List<ByteString> keys = Commands.keysRead(request);
    if (keys.isEmpty() && !call.givesWay()) {
      submit(call, shard, replica);
    } else {
      work.run(
          call,
          shard.shardId(),
          () -> {
            refuseNearStall(call, replica);
            prefetch(call, shard, replica, keys, noRoom);
          });
    }
  }

  /** What an engine can still take is for foreground writes. */
  private static void refuseNearStall(PendingCall call, Replica replica) {
    if (call.givesWay() && replica.engine().nearsStall()) {
      throw new CallRefusedException(
          Failures.overloaded(
              "shard "
                  + replica.shardId()
                  + ": flushes or compactions are behind, so background writes wait; retry later"));
    }
  }

  private void prefetch(
      PendingCall call, Shard shard, Replica replica, List<ByteString> keys, String noRoom) {
    Prefetch prefetch = new Prefetch(call, replica.engine(), noRoom);
    if (!prefetch.isNeeded(keys)) {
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
          prefetch.run(work.queues());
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
    try {
      Command command = Commands.of(call.call());
      if (waitsFirst(call, replica)) {
        inTurn(call, shard, replica, command);
      } else if (call.call().hasPart()
          && !command.finishes()
          && locks.wouldOvertake(call, replica, command)) {
        end(call, shard, replica, new CommandResult.Locked(), null);
      } else {
        atOnce(call, shard, replica, command);
      }
    } catch (RuntimeException e) {
      end(call, shard, replica, null, e);
    }
  }

  /** Whether it has met a lock before, as a rule. Another entry would only say so again. */
  private static boolean waitsFirst(PendingCall call, Replica replica) {
    return call.call().hasPart()
        ? call.call().getPart().getWait()
        : call.retries() > 0 && !replica.locks().isEmpty();
  }

  private void atOnce(PendingCall call, Shard shard, Replica replica, Command command) {
    CompletableFuture<CommandResult> outcome = log(call, replica, command);
    // Not whenComplete: it would wrap each refusal of an overload, with a stack trace.
    var unused =
        outcome.<@Nullable Void>handle(
            (result, failure) -> {
              noteTimes(call, outcome);
              Contention.count(call.write(), result, loads.hotKeys());
              if (result instanceof CommandResult.Locked && !call.call().hasPart()) {
                inTurn(call, shard, replica, command);
              } else {
                end(call, shard, replica, result, failure);
              }
              return null;
            });
  }

  private void inTurn(PendingCall call, Shard shard, Replica replica, Command command) {
    var unused =
        locks
            .write(
                call,
                replica,
                command,
                () -> {
                  CompletableFuture<CommandResult> outcome = log(call, replica, command);
                  return outcome.whenComplete(
                      (result, failure) -> {
                        noteTimes(call, outcome);
                        Contention.count(call.write(), result, loads.hotKeys());
                        if (result instanceof CommandResult.Locked) {
                          work.enter(call, Stage.LOCK);
                        }
                      });
                })
            .whenComplete((result, failure) -> end(call, shard, replica, result, failure));
  }

  private CompletableFuture<CommandResult> log(PendingCall call, Replica replica, Command command) {
    work.enter(call, Stage.OTHER);
    try {
      return locks.propose(call, replica, command);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void noteTimes(PendingCall call, CompletableFuture<CommandResult> outcome) {
    EntryTimes times = outcome instanceof TimedOutcome timed ? timed.times() : null;
    if (times != null) {
      call.timeline().logged(times);
    }
  }

  private void end(
      PendingCall call,
      Shard shard,
      Replica replica,
      @Nullable CommandResult result,
      @Nullable Throwable failure) {
    call.letGo();
    if (result == null) {
      refused(call, shard, Failures.unwrap(Objects.requireNonNull(failure)));
    } else if (call.call().hasPart()
        && !(call.finishes() && result instanceof CommandResult.Moved)) {
      Slice end = replica.end();
      Outcomes.answerPart(
          call,
          result,
          KeyOrder.smallerEnd(shard.end(), end == null ? null : Bytes.byteString(end)));
    } else if (result instanceof CommandResult.Moved || missedSplit(call, shard, replica)) {
      locator.moved(call, shard.shardId());
    } else if (result instanceof CommandResult.Locked) {
      locks.routeAgain(call);
    } else {
      Outcomes.answer(call, result, shard.shardId());
    }
  }

  private void refused(PendingCall call, Shard shard, Throwable failure) {
    if (failure instanceof CallRefusedException refused) {
      call.fail(refused.error());
    } else if (!(failure instanceof ProposalException refusal)) {
      LOG.warn("Shard {}: a write failed", shard.shardId(), failure);
      call.fail(Failures.internal(call, "a write to shard " + shard.shardId()));
    } else if (refusal.reason() == ProposalException.Reason.NOT_LEADER && !refusal.maybeApplied()) {
      forwarder.forward(call, shard);
    } else if (!refusal.isShed() || !call.shedIfOver(work.now())) {
      locator.refused(call, shard.shardId(), refusal);
    }
  }
}
