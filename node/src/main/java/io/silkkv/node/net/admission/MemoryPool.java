package io.silkkv.node.net.admission;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.ErrorDetail;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A memory budget that connections share, each through an {@link Account}. Three rules keep a
 * greedy connection from starving the others:
 *
 * <ul>
 *   <li>The first 16 KiB of an account are always granted. The limit of connections bounds them.
 *   <li>The last eighth of the pool is for accounts that hold at most 256 KiB.
 *   <li>A larger account gets no further reservation while it holds more than is free. So one
 *       connection stops at half of the pool, and two at a third each.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class MemoryPool {
  /** Accounts report to the pool in whole units, so most small calls touch no shared counter. */
  static final long UNIT_BYTES = 16 << 10;

  private static final long MODEST_BYTES = 256 << 10;

  private final String setting;
  private final long limit;
  private final ErrorDetail overloaded;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /** Refusals that were caused by what other accounts hold. */
  private final AtomicLong shortages = new AtomicLong();

  /** Accounts that hold a unit or more. */
  private final AtomicInteger holders = new AtomicInteger();

  /**
   * @param setting name of the limit, for messages
   */
  public MemoryPool(String setting, long limit) {
    this.setting = setting;
    this.limit = limit;
    this.overloaded =
        KvErrors.overloaded(
            "this connection has used its share of "
                + this
                + "; send less at a time and read replies");
  }

  public long limit() {
    return limit;
  }

  public long used() {
    return used.get();
  }

  /** Reservations that were refused so far. */
  public long refused() {
    return refused.get();
  }

  /** The most that one reservation can get. */
  public long largest() {
    return limit - limit / 8;
  }

  /** The answer to a call whose reservation was refused. */
  public ErrorDetail overloaded() {
    return overloaded;
  }

  long shortages() {
    return shortages.get();
  }

  /** When over half of the pool is used, some account holds more than this. */
  public long fairShare() {
    return limit / 2 / Math.max(1, holders.get());
  }

  /**
   * Lets an account grow, if the rules allow it.
   *
   * @param held by the account
   * @param own the part of it in the reservation that grows; a call does not stand in its own way
   */
  boolean tryGrow(long held, long own, long bytes) {
    long more = inUnits(held + bytes) - inUnits(held);
    if (more == 0) {
      return true;
    }
    boolean modest = held + bytes <= MODEST_BYTES;
    while (true) {
      long before = used.get();
      boolean full = before + more > (modest ? limit : largest());
      if (full || (!modest && held - own > limit - before + own)) {
        refused.incrementAndGet();
        if (full || held <= fairShare()) {
          shortages.incrementAndGet();
        }
        return false;
      }
      if (used.compareAndSet(before, before + more)) {
        countHolder(held, held + bytes);
        return true;
      }
    }
  }

  /** Records a change of an account that cannot be refused. */
  void change(long held, long bytes) {
    long more = inUnits(held + bytes) - inUnits(held);
    if (more != 0) {
      used.addAndGet(more);
      countHolder(held, held + bytes);
    }
  }

  private void countHolder(long before, long after) {
    if (before < UNIT_BYTES) {
      holders.incrementAndGet();
    } else if (after < UNIT_BYTES) {
      holders.decrementAndGet();
    }
  }

  private static long inUnits(long bytes) {
    return bytes - bytes % UNIT_BYTES;
  }

  @Override
  public String toString() {
    return setting + " (" + (limit >> 20) + " MiB)";
  }
}
