package io.silkkv.node.serve.rpc.read;

import com.google.protobuf.ByteString;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.node.serve.transaction.LockAges;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks.Held;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the locks of transactions that are in a read's way, and lets it wait for them. Thread-safe.
 */
public record ReadLocks(LockWaits waits, LockAges ages, CallWork work, Forwarder forwarder) {
  /**
   * Reads once the locks have ended that are in the way now. Later ones matter only if they
   * commute.
   */
  void read(PendingCall call, Shard shard, ReadSite site, Runnable read) {
    after(inTheWay(call, shard, site), call, shard, site, read);
  }

  /**
   * Reads a page of a scan, which ends before a lock that lingers. It waits a moment for other
   * locks, or busy keys would cut a scan into tiny pages. A scan with a limit also ends a page
   * before a commuting lock: it may not get that far, and its wait would hold up writers.
   *
   * @param read gets the shard, narrowed to the keys that the page may cover
   */
  void readPage(PendingCall call, Shard shard, ReadSite site, Consumer<Shard> read) {
    ScanRequest scan = call.call().getScan();
    List<Held> found = inTheWay(call, shard, site);
    List<Held> locks =
        scan.getReverse()
            ? found.stream().sorted(Comparator.comparing(Held::behind).reversed()).toList()
            : found;
    for (int i = 0; i < locks.size(); i++) {
      Held lock = locks.get(i);
      boolean ends =
          call.retries() > 0 || ages.lingers(lock) || (lock.commuting() && scan.getLimit() != 0);
      Shard part = ends ? before(lock, scan, shard) : null;
      if (part != null) {
        after(List.copyOf(locks.subList(0, i)), call, part, site, () -> read.accept(part));
        return;
      }
    }
    after(locks, call, shard, site, () -> read.accept(shard));
  }

  /** The part of a shard that a scan passes before a lock; null when it begins at the lock. */
  private static @Nullable Shard before(Held lock, ScanRequest scan, Shard shard) {
    ByteString key = ByteStrings.byteString(lock.key());
    if (scan.getReverse()) {
      ByteString next = ByteStrings.byteString(lock.behind());
      ByteString end =
          Objects.requireNonNullElse(ScanPages.end(scan, shard), Limits.BEHIND_ALL_KEYS);
      return KeyOrder.isBefore(next, end) ? narrowed(shard, next, shard.end()) : null;
    }
    return key.equals(scan.getStart()) || key.equals(shard.start())
        ? null
        : narrowed(shard, shard.start(), key);
  }

  private static Shard narrowed(Shard shard, ByteString start, @Nullable ByteString end) {
    return new Shard(
        shard.shardId(), start, end, shard.epoch(), shard.replicas(), shard.groupId(), null);
  }

  private List<Held> inTheWay(PendingCall call, Shard shard, ReadSite site) {
    Replica replica = site.replica();
    site.markOvertakes();
    if (replica.locks().isEmpty()) {
      return List.of();
    }
    List<Held> locks = replica.locks().heldAgainst(keysRead(call.call(), shard));
    Duration maxAge = site.maxAge();
    return maxAge == null
        ? locks
        : locks.stream().filter(lock -> !ages.isYoungerThan(maxAge, replica, lock)).toList();
  }

  static Access keysRead(StreamCall call, Shard shard) {
    if (call.hasScan()) {
      ByteString start = call.getScan().getStart();
      ByteString end = ScanPages.end(call.getScan(), shard);
      return Access.reading(
          ByteStrings.slice(KeyOrder.compare(start, shard.start()) < 0 ? shard.start() : start),
          ByteStrings.slice(end == null ? Limits.BEHIND_ALL_KEYS : end));
    }
    return keysRead(call);
  }

  /** Of a get or batch get. */
  static Access keysRead(StreamCall call) {
    List<ByteString> keys =
        call.hasGet() ? List.of(call.getGet().getKey()) : call.getBatchGet().getKeysList();
    return Access.reading(keys.stream().map(ByteStrings::slice).toList());
  }

  private void after(
      List<Held> locks, PendingCall call, Shard shard, ReadSite site, Runnable read) {
    if (locks.isEmpty()) {
      work.run(call, shard.shardId(), read);
      return;
    }
    boolean linearizable = site.maxAge() == null;
    boolean commuting = linearizable && locks.stream().anyMatch(Held::commuting);
    Runnable next = linearizable ? () -> afterCommuting(call, shard, site, read) : read;
    if (isForTheLeader(call, site.replica())
        && (commuting || locks.stream().anyMatch(ages::lingers))) {
      forwarder.forward(call, shard);
    } else if (work.admit(call)) {
      Runnable wait =
          commuting
              ? () ->
                  waits.readAhead(locks, keysRead(call.call(), shard), call, shard.shardId(), next)
              : () -> waits.read(locks, call, shard.shardId(), next);
      work.run(call, shard.shardId(), wait);
    }
  }

  /** Changes that commute have a place in the serial order only once none of them is pending. */
  private void afterCommuting(PendingCall call, Shard shard, ReadSite site, Runnable read) {
    after(
        inTheWay(call, shard, site).stream().filter(Held::commuting).toList(),
        call,
        shard,
        site,
        read);
  }

  /**
   * The leader knows better how old a lock is and which shard it waits for, and can delay writers.
   */
  private static boolean isForTheLeader(PendingCall call, Replica replica) {
    return call.header().getHops() < Forwarder.MAX_HOPS
        && !replica.leads()
        && replica.leaderPeerId() != null;
  }
}
