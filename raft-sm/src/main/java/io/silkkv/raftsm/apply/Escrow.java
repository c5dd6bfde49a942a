package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.raftsm.command.ArithmeticCodec;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.router.Arithmetic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a change may join those that share the commuting lock of its key.
 *
 * <p>Invariant: the changes that are pending on a key succeed in any order, and whichever of them
 * abort. So a commit never fails, and no serial order passes a bound. A new change is refused only
 * if it fails however they end. If it depends on how they end, it waits.
 */
final class Escrow {
  private Escrow() {}

  /** Whether a command that no lock blocks must wait for pending changes all the same. */
  static boolean isUndecided(Command command, Locks locks, PendingWrites shard) {
    SessionStamp session = command.session();
    for (Update.Calculate change : command.commuting().values()) {
      List<Arithmetic> pending = locks.pendingOn(change.key());
      if (session != null && locks.heldBy(session, change.key())) {
        // Two copies of one call must not both commit.
        return true;
      } else if (!pending.isEmpty() && change.arithmetic().operator() == Arithmetic.Operator.ADD) {
        VersionedValue found = shard.get(change.key());
        if (beginsTtl(change, shard)
            || dependsOnTheirEnd(
                change.arithmetic(), ArithmeticCodec.number(found).orElse(0), pending)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean dependsOnTheirEnd(Arithmetic own, long number, List<Arithmetic> pending) {
    long lowest = number + pending.stream().mapToLong(Escrow::fall).sum();
    long highest = number + pending.stream().mapToLong(Escrow::rise).sum();
    if (own.excess(lowest) != own.excess(highest)) {
      return true;
    }
    return own.excess(lowest) == 0
        && pending.stream()
            .anyMatch(other ->
                other.excess(lowest - fall(other) + fall(own)) != 0
                    || other.excess(highest - rise(other) + rise(own)) != 0);
  }

  private static long fall(Arithmetic change) {
    return Math.min(change.operand(), 0);
  }

  private static long rise(Arithmetic change) {
    return Math.max(change.operand(), 0);
  }

  /** The changes of a prepare that its commit calculates, by key. */
  static Map<Slice, Arithmetic> deferred(Command prepare, PendingWrites shard) {
    Map<Slice, Arithmetic> deferred = new HashMap<>();
    for (Update.Calculate change : prepare.commuting().values()) {
      if (!beginsTtl(change, shard)) {
        deferred.put(change.key(), change.arithmetic());
      }
    }
    return deferred;
  }

  /** Such a change does not commute: the first one decides when the key expires. */
  private static boolean beginsTtl(Update.Calculate change, PendingWrites shard) {
    return change.ttlMillis() > 0 && shard.get(change.key()) == null;
  }
}
