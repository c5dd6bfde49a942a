package io.silkkv.raftsm.shard;

import io.silkkv.raftsm.apply.CommandApplier;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.apply.ShardClock;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.expiry.ExpirySweep;
import io.silkkv.raftsm.runtime.Platform;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A store's part in the expiry of keys: its clock, and the leader's sweep. Thread-safe. */
public final class StoreExpiry {
  private final ReplicaStore store;
  private final RunningClock clock;

  /** Written by any thread. */
  private volatile @Nullable ExpirySweep sweep;

  StoreExpiry(ReplicaStore store, Platform platform) {
    this.store = store;
    SplittableRandom random = new SplittableRandom(platform.newId().getLeastSignificantBits());
    this.clock = new RunningClock(platform.nanoTime(), random);
  }

  /** The time by which the shard's keys expire. */
  public RunningClock clock() {
    return clock;
  }

  /** Shows a sweep each batch from now on, until the engine is replaced; null for none. */
  public void sweepBy(@Nullable ExpirySweep next) {
    sweep = next;
  }

  public boolean isSweptBy(ExpirySweep one) {
    return sweep == one;
  }

  /** See {@link ExpirySweep#allowedRate}. A damaged shard is not swept. */
  public long allowedRate(Command command, int bytes) {
    ExpirySweep now = sweep;
    return now == null || store.health().damage() != null
        ? Long.MAX_VALUE
        : now.allowedRate(command, bytes);
  }

  /** False only if no key has expired since the last timestamp. For the leader; reads no file. */
  public boolean mayShowExpiredKeys() {
    ShardClock logged = clock.logged();
    ExpirySweep now = sweep;
    // The sweep learns of a transaction's TTLs only at the commit.
    return logged.inUse()
        && (now == null
            || !store.locks().isEmpty()
            || now.mayHaveExpired(logged.millis(), clock.millis()));
  }

  void passOnWritten(CommandApplier applier) {
    ExpirySweep now = sweep;
    if (now != null) {
      now.written(applier.written());
    }
    applier.forget();
  }
}
