package io.silkkv.spring;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.WriteResult;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * ShedLock's locks, as keys whose TTL is {@code lockAtMostFor}. The cluster counts that time, so
 * the instances' clocks may differ. A job that outlasts its lock is logged when it ends.
 * Thread-safe.
 */
public final class SilkKvLockProvider implements ExtensibleLockProvider {
  private static final Log LOG = LogFactory.getLog(SilkKvLockProvider.class);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final KvClient client;
  private final String prefix;

  /** Of the jobs that run in this process. */
  private final Map<Runner, Fence> fences = new ConcurrentHashMap<>();

  private record Runner(String name, Thread thread) {}

  /** Keeps a job that has outlasted its lock from writing. */
  public static final class Fence {
    private final String key;
    private final String value;
    private final long token;

    private Fence(String key, String value, long token) {
      this.key = key;
      this.value = value;
      this.token = token;
    }

    /** The fencing token, which is greater than that of every earlier run of the job. */
    public long token() {
      return token;
    }

    /** Adds the condition that this run still holds its lock, and returns the batch. */
    public KvBatch guard(KvBatch batch) {
      return batch.ifValue(key, value);
    }
  }

  /**
   * @param prefix of the keys, which the locks' names follow
   */
  public SilkKvLockProvider(KvClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /** That of the lock with a name that the calling thread has taken, even if its time is over. */
  public Optional<Fence> fence(String name) {
    return Optional.ofNullable(fences.get(new Runner(name, Thread.currentThread())));
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration wanted) {
    String key = prefix + wanted.getName();
    String value = UUID.randomUUID().toString();
    WriteResult taken;
    try {
      taken =
          client.write(
              KvBatch.create().ifAbsent(key).put(key, value, ttl(wanted.getLockAtMostFor())));
    } catch (KvException failure) {
      if (failure.maybeApplied()) {
        // Otherwise no instance would run the job until the lock's time is over.
        var _ = client.async().write(KvBatch.create().ifValue(key, value).delete(key));
      }
      throw failure;
    }
    if (!taken.applied()) {
      return Optional.empty();
    }
    Runner runner = new Runner(wanted.getName(), Thread.currentThread());
    Fence fence = new Fence(key, value, taken.version());
    fences.put(runner, fence);
    return Optional.of(new JobLock(wanted, runner, fence));
  }

  /** Rounded up, because a lock must not end early. */
  private static Duration ttl(Duration wanted) {
    return Duration.ofMillis(Math.max(1, wanted.plusNanos(999_999).toMillis()));
  }

  private final class JobLock extends AbstractSimpleLock {
    private final Runner runner;
    private final Fence fence;

    JobLock(LockConfiguration configuration, Runner runner, Fence fence) {
      super(configuration);
      this.runner = runner;
      this.fence = fence;
    }

    @Override
    protected void doUnlock() {
      fences.remove(runner, fence);
      Duration left =
          Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
      KvBatch guarded = fence.guard(KvBatch.create());
      boolean over = left.isNegative() || left.isZero();
      var _ = isApplied(over ? guarded.delete(fence.key) : guarded.touch(fence.key, ttl(left)));
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
      KvBatch touch =
          fence.guard(KvBatch.create()).touch(fence.key, ttl(longer.getLockAtMostFor()));
      // KeepAliveLockProvider neither logs an exception, nor extends the lock again after one.
      while (true) {
        try {
          return isApplied(touch)
              ? Optional.of(new JobLock(longer, runner, fence))
              : Optional.empty();
        } catch (KvException failure) {
          if (!TransientFailures.isTransient(failure)
              || Thread.currentThread().isInterrupted()
              || !ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil())) {
            LOG.warn(
                "Cannot extend the lock of the job "
                    + runner.name
                    + ", so another instance may run it too: "
                    + failure.getMessage());
            throw failure;
          }
          LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
      }
    }

    private boolean isApplied(KvBatch guarded) {
      boolean applied = client.write(guarded).applied();
      if (!applied) {
        LOG.warn(
            "The job "
                + runner.name
                + " has outlasted its lock of "
                + lockConfiguration.getLockAtMostFor()
                + ", so another instance may have run it meanwhile; raise lockAtMostFor.");
      }
      return applied;
    }
  }
}
