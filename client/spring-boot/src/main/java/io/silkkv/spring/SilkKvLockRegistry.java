package io.silkkv.spring;

import io.silkkv.client.ErrorReason;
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
import java.util.function.LongSupplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's locks, as {@link KvLock}s. They are reentrant, belong to a thread, and are
 * renewed until they are unlocked. Threads get a lock in the order in which they asked, and
 * instances take turns. Thread-safe.
 *
 * <p>A holder that is paused or cut off loses its lock. That is logged, its next {@code tryLock}
 * returns false, and {@code lock} and {@code unlock} throw a {@link
 * ConcurrentModificationException}. A holder may act before it learns of that, so guard its writes
 * with {@link #held}.
 */
public final class SilkKvLockRegistry implements LockRegistry<Lock> {
  private static final Log LOG = LogFactory.getLog(SilkKvLockRegistry.class);
  private static final long WARNING_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long FOR_EVER = Long.MAX_VALUE;

  private final KvClient client;
  private final String prefix;
  private final Duration ttl;
  private final LongSupplier nanoTime;

  /** Only what is held takes memory. An entry is changed by its owner alone. */
  private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();

  private final LocalQueues queues = new LocalQueues();

  /** When each kind of failure was last logged. Changed only by compute. */
  private final Map<ErrorReason, Long> warnedNanos = new ConcurrentHashMap<>();

  private record Owner(String name, Thread thread) {}

  /**
   * @param told whether the owner has learned that it has lost the lock
   */
  private record Hold(KvLock lock, LocalQueues.Turn turn, int depth, boolean told) {
    Hold deeper(int by) {
      return new Hold(lock, turn, depth + by, told);
    }

    /** Frees the key of a lost lock, which a late renewal may have kept alive. Idempotent. */
    void abandon() {
      lock.close();
      turn.end();
    }
  }

  /**
   * @param prefix of the keys, which the locks' names follow
   * @param ttl how long a lock outlasts a dead holder; see {@link LockOptions#ttl}
   */
  @SuppressForbidden(reason = "the one place where the starter reads the real clock")
  public SilkKvLockRegistry(KvClient client, String prefix, Duration ttl) {
    // A bad TTL is refused now, and not at the first lock.
    var _ = LockOptions.key(prefix).ttl(ttl);
    this.client = client;
    this.prefix = prefix;
    this.ttl = ttl;
    this.nanoTime = System::nanoTime;
  }

  /** The client's messages quote the key, and a lock may be named after a secret. */
  private static String withoutKey(String message) {
    return message.replaceAll("\"[^\"]*\"", "\"...\"");
  }

  /**
   * The lock with a name, which is the key's {@code toString()}.
   *
   * @throws IllegalArgumentException if the key inherits that method from {@code Object}, as an
   *     array does
   */
  @Override
  public Lock obtain(Object lockKey) {
    return new NamedLock(nameOf(lockKey));
  }

  /** The text of {@code Object.toString} differs among instances, which would all get the lock. */
  private static String nameOf(Object lockKey) {
    String name = lockKey.toString();
    if (name.equals(lockKey.getClass().getName() + "@" + Integer.toHexString(lockKey.hashCode()))) {
      throw new IllegalArgumentException(
          "a "
              + lockKey.getClass().getTypeName()
              + " cannot name a lock, because its toString() does not show its content: give a"
              + " String");
    }
    return name;
  }

  /**
   * For the {@linkplain KvLock#token fencing token}, and for {@code KvBatch.ifHeld}.
   *
   * @return the lock that the calling thread has taken, even if it is lost. Else the one that
   *     another thread holds, such as that of a leader election
   */
  public Optional<KvLock> held(Object lockKey) {
    String name = nameOf(lockKey);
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

    private Owner owner() {
      return new Owner(name, Thread.currentThread());
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      if (!acquire(FOR_EVER)) {
        throw lost();
      }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return acquire(Math.max(0, unit.toNanos(time)));
    }

    @Override
    public void lock() {
      if (!acquireUninterruptibly(FOR_EVER)) {
        throw lost();
      }
    }

    @Override
    public boolean tryLock() {
      return acquireUninterruptibly(0);
    }

    private boolean acquireUninterruptibly(long waitNanos) {
      boolean interrupted = false;
      try {
        while (true) {
          try {
            return acquire(waitNanos);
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

    private boolean acquire(long waitNanos) throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      Hold hold = holds.get(owner());
      if (hold == null || hold.told) {
        return take(waitNanos);
      }
      if (hold.lock.isHeld()) {
        holds.put(owner(), hold.deeper(1));
        return true;
      }
      // A leader election learns of a loss this way, and later tries again without unlocking.
      holds.put(owner(), new Hold(hold.lock, hold.turn, hold.depth, true));
      // The release would cancel a loss that the client has yet to report.
      hold.lock.lost().complete("it was not renewed in time");
      hold.abandon();
      return false;
    }

    private boolean take(long waitNanos) throws InterruptedException {
      long began = nanoTime.getAsLong();
      LocalQueues.Turn turn = queues.await(name, waitNanos).orElse(null);
      if (turn == null) {
        return false;
      }
      Optional<KvLock> taken = Optional.empty();
      try {
        long left = waitNanos - (nanoTime.getAsLong() - began);
        taken = new Contender(client, prefix + name, ttl, nanoTime).take(left);
        taken.ifPresent(lock -> keep(lock, turn));
        return taken.isPresent();
      } catch (KvException failure) {
        warn(failure);
        throw failure;
      } finally {
        if (taken.isEmpty()) {
          turn.end();
        }
      }
    }

    private void keep(KvLock lock, LocalQueues.Turn turn) {
      holds.put(owner(), new Hold(lock, turn, 1, false));
      var _ =
          lock.lost()
              .thenAccept(why -> {
                turn.end();
                LOG.warn("A lock under " + prefix + " is lost: " + withoutKey(String.valueOf(why)));
              });
    }

    /** A leader election swallows each failure, and tries again many times a second. */
    private void warn(KvException failure) {
      long now = nanoTime.getAsLong();
      long warned =
          warnedNanos.compute(
              failure.reason(),
              (reason, last) -> last == null || now - last >= WARNING_PERIOD_NANOS ? now : last);
      if (warned == now) {
        String remedy =
            failure.reason() == ErrorReason.PERMISSION_DENIED
                ? ". Run `silkkv role grant ROLE readwrite "
                    + prefix
                    + "`, or change silkkv.locks.prefix."
                : "";
        LOG.warn(
            "Cannot take a lock under "
                + prefix
                + ": "
                + withoutKey(String.valueOf(failure.getMessage()))
                + remedy);
      }
    }

    @Override
    public void unlock() {
      Hold hold = holds.remove(owner());
      if (hold == null) {
        throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
      }
      boolean held = hold.lock.isHeld();
      if (hold.depth > 1) {
        holds.put(owner(), hold.deeper(-1));
      } else if (held) {
        held = release(hold);
      }
      if (!held) {
        hold.abandon();
        throw lost();
      }
    }

    /** False if another had taken the key. Without an answer, the key expires. */
    private boolean release(Hold hold) {
      try {
        return hold.lock.release().exceptionally(failure -> true).join();
      } finally {
        hold.turn.end();
      }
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
