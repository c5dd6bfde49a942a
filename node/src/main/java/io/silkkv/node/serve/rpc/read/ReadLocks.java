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
    List<Held> locks =
        scan.getReverse()
            ? found.stream().sorted(Comparator.comparing(Held::behind).reversed()).toList()
            : found;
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
          ByteStrings.slice(KeyOrder.compare(start, shard.start()) < 0 ? shard.start() : start),
          ByteStrings.slice(end == null ? Limits.BEHIND_ALL_KEYS : end));
    }
    List<ByteString> keys =
        call.hasGet() ? List.of(call.getGet().getKey()) : call.getBatchGet().getKeysList();
    return Access.reading(keys.stream().map(ByteStrings::slice).toList());
  }

  private void after(
      List<Held> locks, PendingCall call, Shard shard, Replica replica, Runnable read) {
    if (locks.isEmpty()) {
      work.run(call, shard.shardId(), read);
    } else if (isForTheLeader(call, replica) && locks.stream().anyMatch(ages::lingers)) {
      forwarder.forward(call, shard);
    } else if (work.admit(call)) {
      work.run(call, shard.shardId(), () -> waits.read(locks, call, shard.shardId(), read));
    }
  }

  /** The leader knows better how old a lock is, and which shard it waits for. */
  private static boolean isForTheLeader(PendingCall call, Replica replica) {
    return call.header().getHops() < Forwarder.MAX_HOPS
        && !replica.leads()
        && replica.leaderPeerId() != null;
  }
}
