package io.silkkv.spring;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's locks, as {@link KvLock}s. They are reentrant, belong to a thread, and are
 * renewed until they are unlocked. Thread-safe.
 *
 * <p>A holder that is paused or cut off loses its lock. That is logged, its next {@code tryLock}
 * returns false, and {@code lock} and {@code unlock} throw a {@link
 * ConcurrentModificationException}. A holder may act before it learns of that, so guard its writes
 * with {@link #held}.
 */
public final class SilkKvLockRegistry implements LockRegistry<Lock> {
  private static final Log LOG = LogFactory.getLog(SilkKvLockRegistry.class);

  private final KvClient client;
  private final String prefix;
  private final Duration ttl;

  /** Only what is held takes memory. An entry is changed by its owner alone. */
  private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();

  private record Owner(String name, Thread thread) {}

  /**
   * @param told whether the owner has learned that it has lost the lock
   */
  private record Hold(KvLock lock, int depth, boolean told) {}

  /**
   * @param prefix of the keys, which the locks' names follow
   * @param ttl how long a lock outlasts a dead holder; see {@link LockOptions#ttl}
   */
  public SilkKvLockRegistry(KvClient client, String prefix, Duration ttl) {
    // A bad TTL is refused now, and not at the first lock.
    var unused = LockOptions.key(prefix).ttl(ttl);
    this.client = client;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  /** The lock with a name, which is the key's {@code toString()}. */
  @Override
  public Lock obtain(Object lockKey) {
    return new NamedLock(lockKey.toString());
  }

  /**
   * For the {@linkplain KvLock#token fencing token}, and for {@code KvBatch.ifHeld}.
   *
   * @return the lock that the calling thread has taken, even if it is lost. Else the one that
   *     another thread holds, such as that of a leader election
   */
  public Optional<KvLock> held(Object lockKey) {
    String name = lockKey.toString();
    Hold own = holds.get(new Owner(name, Thread.currentThread()));
    return own != null
        ? Optional.of(own.lock)
        : holds.entrySet().stream()
            .filter(each -> each.getKey().name.equals(name))
            .map(each -> each.getValue().lock)
            .filter(KvLock::isHeld)
            .findAny();
  }

  private final class NamedLock implements Lock {
    private final String name;

    NamedLock(String name) {
      this.name = name;
    }

    private LockOptions options() {
      return LockOptions.key(prefix + name).ttl(ttl);
    }

    private Owner owner() {
      return new Owner(name, Thread.currentThread());
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      if (!acquire(() -> Optional.of(client.lock(options())))) {
        throw lost();
      }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      Duration wait = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
      return acquire(() -> client.tryLock(options(), wait));
    }

    @Override
    public void lock() {
      if (!acquireUninterruptibly(() -> Optional.of(client.lock(options())))) {
        throw lost();
      }
    }

    @Override
    public boolean tryLock() {
      return acquireUninterruptibly(() -> client.tryLock(options(), Duration.ZERO));
    }

    private boolean acquireUninterruptibly(Supplier<Optional<KvLock>> take) {
      boolean interrupted = false;
      try {
        while (true) {
          try {
            return acquire(take);
          } catch (InterruptedException e) {
            interrupted = true;
          }
        }
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    private boolean acquire(Supplier<Optional<KvLock>> take) throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      Hold hold = holds.get(owner());
      if (hold != null && !hold.told) {
        // A leader election learns of a loss this way, and later tries again without unlocking.
        boolean held = hold.lock.isHeld();
        holds.put(owner(), new Hold(hold.lock, hold.depth + (held ? 1 : 0), !held));
        return held;
      }
      try {
        Optional<KvLock> taken = take.get();
        taken.ifPresent(this::keep);
        return taken.isPresent();
      } catch (KvException.Interrupted e) {
        var unused = Thread.interrupted();
        throw new InterruptedException("while waiting for the lock " + name);
      }
    }

    private void keep(KvLock lock) {
      holds.put(owner(), new Hold(lock, 1, false));
      var unused = lock.lost().thenAccept(why -> LOG.warn("The lock " + name + " is lost: " + why));
    }

    @Override
    public void unlock() {
      Hold hold = holds.remove(owner());
      if (hold == null) {
        throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
      }
      boolean held = hold.lock.isHeld();
      if (hold.depth > 1) {
        holds.put(owner(), new Hold(hold.lock, hold.depth - 1, hold.told));
      } else {
        held &= release(hold.lock);
      }
      if (!held) {
        throw lost();
      }
    }

    /** False if another had taken the key. Without an answer, the key expires. */
    private boolean release(KvLock lock) {
      return lock.release().exceptionally(failure -> true).join();
    }

    private ConcurrentModificationException lost() {
      return new ConcurrentModificationException(
          "the lock " + name + " was lost, so another instance may have held it meanwhile");
    }

    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("a distributed lock has no conditions");
    }
  }
}
