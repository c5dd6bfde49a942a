package io.silkkv.node.rpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.silkkv.node.latency.Stage;
import io.silkkv.node.transaction.IntentBudget;
import io.silkkv.node.transaction.LockAges;
import io.silkkv.node.transaction.LockQueue;
import io.silkkv.node.transaction.LockQueue.Outcome;
import io.silkkv.node.transaction.Patience;
import io.silkkv.node.transaction.Transactions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks.Held;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls wait in the {@link LockQueue}, for as long as their {@link Patience} lasts. A read
 * that waits long is routed again, since its shard may have another leader or owner by now.
 * Thread-safe.
 */
final class LockWaits {
  /** A caller that comes back at once would find the same line. */
  private static final int CONFLICT_RETRY_MILLIS = 100;

  private final LockQueue queue;
  private final LockAges ages;
  private final IntentBudget budget;
  private final ReadWork work;
  private final Forwarder forwarder;
  private final Consumer<PendingCall> route;

  LockWaits(
      LockQueue queue,
      Transactions transactions,
      ReadWork work,
      Forwarder forwarder,
      Consumer<PendingCall> route) {
    this.queue = queue;
    this.ages = transactions.ages();
    this.budget = transactions.budget();
    this.work = work;
    this.forwarder = forwarder;
    this.route = route;
  }

  /** Reads once the locks have ended that are in the way now. Later ones cannot matter. */
  void read(PendingCall call, Shard shard, ReadSite site, Runnable read) {
    after(inTheWay(call, shard, site), call, shard, site.replica(), read);
  }

  /**
   * Reads a page of a scan, which ends before a lock that lingers. It waits a moment for other
   * locks, or busy keys would cut a scan into tiny pages.
   *
   * @param read gets the shard, narrowed to the keys that the page may cover
   */
  void readPage(PendingCall call, Shard shard, ReadSite site, Consumer<Shard> read) {
    ScanRequest scan = call.call().getScan();
    List<Held> found = inTheWay(call, shard, site);
    List<Held> locks = scan.getReverse() ? Lists.reverse(found) : found;
    for (int i = 0; i < locks.size(); i++) {
      Held lock = locks.get(i);
      Shard part = call.retries() > 0 || ages.lingers(lock) ? before(lock, scan, shard) : null;
      if (part != null) {
        after(
            List.copyOf(locks.subList(0, i)), call, shard, site.replica(), () -> read.accept(part));
        return;
      }
    }
    after(locks, call, shard, site.replica(), () -> read.accept(shard));
  }

  /** The part of a shard that a scan passes before a lock; null when it begins at the lock. */
  private static @Nullable Shard before(Held lock, ScanRequest scan, Shard shard) {
    ByteString key = Bytes.byteString(lock.key());
    if (scan.getReverse()) {
      ByteString next = KeyOrder.next(key);
      return KeyOrder.isBefore(next, ScanPages.end(scan, shard))
          ? narrowed(shard, next, shard.end())
          : null;
    }
    return key.equals(scan.getStart()) ? null : narrowed(shard, shard.start(), key);
  }

  private static Shard narrowed(Shard shard, ByteString start, @Nullable ByteString end) {
    return new Shard(
        shard.shardId(), start, end, shard.epoch(), shard.replicas(), shard.groupId(), null);
  }

  private List<Held> inTheWay(PendingCall call, Shard shard, ReadSite site) {
    Replica replica = site.replica();
    if (replica.locks().isEmpty()) {
      return List.of();
    }
    List<Held> locks = replica.locks().heldAgainst(keysRead(call.call(), shard));
    Duration maxAge = site.maxAge();
    return maxAge == null
        ? locks
        : locks.stream().filter(lock -> !ages.isYoungerThan(maxAge, replica, lock)).toList();
  }

  private static Access keysRead(StreamCall call, Shard shard) {
    if (call.hasScan()) {
      ByteString start = call.getScan().getStart();
      ByteString end = ScanPages.end(call.getScan(), shard);
      return Access.reading(
          Bytes.slice(KeyOrder.compare(start, shard.start()) < 0 ? shard.start() : start),
          Bytes.slice(end == null ? Limits.BEHIND_ALL_KEYS : end));
    }
    List<ByteString> keys =
        call.hasGet() ? List.of(call.getGet().getKey()) : call.getBatchGet().getKeysList();
    return Access.reading(keys.stream().map(Bytes::slice).toList());
  }

  private void after(
      List<Held> locks, PendingCall call, Shard shard, Replica replica, Runnable read) {
    if (locks.isEmpty()) {
      work.run(call, shard.shardId(), read);
    } else if (isForTheLeader(call, replica) && locks.stream().anyMatch(ages::lingers)) {
      forwarder.forward(call, shard);
    } else if (work.admit(call)) {
      work.run(call, shard.shardId(), () -> await(locks, call, shard.shardId(), read));
    }
  }

  /** The leader knows better how old a lock is, and which shard it waits for. */
  private static boolean isForTheLeader(PendingCall call, Replica replica) {
    return call.header().getHops() < Forwarder.MAX_HOPS
        && !replica.leads()
        && replica.leaderPeerId() != null;
  }

  private void await(List<Held> locks, PendingCall call, long shardId, Runnable read) {
    // A request of a few bytes may wait for all the locks of a shard.
    call.reserveValues((long) locks.size() * Footprint.ITEM_BYTES);
    if (!call.hold()) {
      return;
    }
    work.enter(call, Stage.LOCK);
    long limit =
        Math.min(LockQueue.checkAfterNanos(call.retries()), patienceNanos(call, work.now()));
    var unused =
        queue
            .await(locks, Math.max(0, limit))
            .thenAccept(
                ended -> {
                  work.enter(call, Stage.OTHER);
                  if (ended) {
                    work.run(call, shardId, read);
                  } else if (call.retries() == 0 || patienceNanos(call, work.now()) > 0) {
                    routeAgain(call);
                  } else {
                    call.fail(refusal(call, queue.report().describe(shardId, locks)));
                  }
                  call.letGo();
                });
  }

  /** See {@link LockQueue#wouldOvertake}. */
  boolean wouldOvertake(PendingCall call, Replica replica, Command prepare) {
    return queue.wouldOvertake(replica.shardId(), prepare, beganNanos(call));
  }

  /** Proposes a write now; a prepare only if there is memory for its locks. */
  CompletableFuture<CommandResult> propose(PendingCall call, Replica replica, Command command) {
    call.awaitsEntry();
    CompletableFuture<CommandResult> outcome = budget.propose(replica, command, call);
    if (outcome.isDone()) {
      // After a refusal it may be forwarded, and giving up would no longer keep it out of a log.
      boolean unused = call.claim();
    }
    return outcome;
  }

  /**
   * Proposes a write when it has its turn.
   *
   * @return its result, or {@code Locked} when it must start over. Fails with {@link
   *     CallRefusedException} when it can wait no longer
   */
  CompletableFuture<CommandResult> write(
      PendingCall call,
      Replica replica,
      Command command,
      Supplier<CompletableFuture<CommandResult>> propose) {
    work.enter(call, Stage.LOCK);
    return queue
        .inTurn(replica, command, beganNanos(call), () -> patienceNanos(call, work.now()), propose)
        .thenApply(
            outcome -> {
              if (outcome instanceof Outcome.Refused refused) {
                throw new CallRefusedException(refusal(call, refused.why()));
              }
              return outcome instanceof Outcome.Logged logged
                  ? logged.result()
                  : new CommandResult.Locked();
            });
  }

  /** Starts a call over that has changed nothing. */
  void routeAgain(PendingCall call) {
    if (!call.isAnswered()) {
      call.startOver(work.now());
      route.accept(call);
    }
  }

  private static ErrorDetail refusal(PendingCall call, String why) {
    return call.call().hasPart()
        ? KvErrors.retryLater(Reason.CONFLICT, CONFLICT_RETRY_MILLIS, why + "; retry later")
        : KvErrors.refused(Reason.DEADLINE_EXCEEDED, why + "; retry later");
  }

  /** How much longer a call may wait for locks. */
  static long patienceNanos(PendingCall call, long nowNanos) {
    return call.isAnswered()
        ? 0
        : new Patience(beganNanos(call), call.deadlineNanos())
            .nanosLeft(nowNanos, call.call().getPart().getHoldsLocks());
  }

  /** A part that has not left its coordinator shares the arrival of the whole call. */
  private static long beganNanos(PendingCall call) {
    return call.arrivalNanos()
        - (call.header().getHops() == 0 ? 0 : call.call().getPart().getAgeNanos());
  }
}
