package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.propose.Proposal;
import io.silkkv.raftsm.ratis.transport.LoopApplier;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Decides who applies a committed entry: the leader's event loop, if nothing can block there, or
 * else Ratis' applying thread. Both call the same code.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Entries are applied under the lock, each once and in the order of the log.
 *   <li>The loop never waits for the lock.
 *   <li>Ratis' thread passes an entry only once that is applied, by whomever.
 * </ol>
 *
 * <p>Thread-safe. The lock comes before that of the group's state.
 */
final class ApplyTurns {
  /** More is not applied on a loop, where gets would wait for it. */
  static final int MAX_LOOP_BYTES = 128 << 10;

  private final LongSupplier lastApplied;
  private final Consumer<TransactionContext> apply;
  private final BiPredicate<LogEntry, Runnable> unlessBlocking;
  private final ReentrantLock lock = new ReentrantLock();

  /** This leader's entries in the order of their appends, until they are applied. */
  private final Queue<TransactionContext> own = new ConcurrentLinkedQueue<>();

  /**
   * @param unlessBlocking runs the application of an entry if that cannot block, and says whether
   */
  ApplyTurns(
      LongSupplier lastApplied,
      Consumer<TransactionContext> apply,
      BiPredicate<LogEntry, Runnable> unlessBlocking) {
    this.lastApplied = lastApplied;
    this.apply = apply;
    this.unlessBlocking = unlessBlocking;
  }

  /** The entry of a {@link Proposal} is about to be appended. */
  void appending(TransactionContext context) {
    own.add(context);
  }

  /** For Ratis' thread. */
  void applyUnlessDone(long index, Runnable entry) {
    if (index <= lastApplied.getAsLong()) {
      return;
    }
    lock.lock();
    try {
      if (index > lastApplied.getAsLong()) {
        entry.run();
      }
      var _ = next();
    } finally {
      lock.unlock();
    }
  }

  /** For the loop; see {@link LoopApplier}. */
  boolean applyUpTo(long committed, Predicate<LogEntryProto> inLog) {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      for (long index = lastApplied.getAsLong() + 1; index <= committed; index++) {
        TransactionContext context = next();
        if (context == null
            || context.getLogEntry().getIndex() != index
            || !inLog.test(context.getLogEntry())
            || !(context.getStateMachineContext() instanceof Proposal proposal)
            || proposal.bytes().length > MAX_LOOP_BYTES
            || !unlessBlocking.test(proposal.entry(), () -> apply.accept(context))) {
          return false;
        }
      }
      var _ = next();
      return lastApplied.getAsLong() >= committed;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Forgets the entries whose indexes are applied. Null unless the one after them has its index.
   */
  private @Nullable TransactionContext next() {
    for (TransactionContext first = own.peek(); first != null; first = own.peek()) {
      LogEntryProto entry = first.getLogEntry();
      if (entry == null || entry.getIndex() > lastApplied.getAsLong()) {
        return entry == null ? null : first;
      }
      own.remove();
    }
    return null;
  }
}
