package io.silkkv.ops.backup.catalog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.Task;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock in the destination, which keeps a prune from deleting what another command needs. Each
 * writes its lock and then looks for the other's, so at least one sees the other. The command then
 * waits, or the prune leaves it alone.
 *
 * <pre>
 * locks/KIND-UUID      on the whole destination
 * locks/KIND-UUID_ID   on one backup and its restore points
 * </pre>
 *
 * <p>A lock is an empty object, so that a full volume takes it, which its holder keeps rewriting.
 * Its age is measured against the reader's own lock, so no two clocks are compared. Thread-safe.
 */
final class BackupLock implements AutoCloseable {
  static final Duration EXPIRY = Duration.ofMinutes(3);

  private static final Logger LOG = LoggerFactory.getLogger(BackupLock.class);
  private static final String LOCKS = "locks";
  private static final Pattern NAME =
      Pattern.compile(
          "(BACKUP|PRUNE|FOLLOW|READ|BASE|DELETE)-[0-9a-f-]{36}(_" + BackupIds.PATTERN + ")?");
  private static final Duration RENEWAL = Duration.ofSeconds(15);
  private static final Duration POLL = Duration.ofSeconds(1);

  enum Kind {
    BACKUP,
    PRUNE,
    /** Keeps the segments of its run that no point names yet. */
    FOLLOW,
    /** On a backup that is being restored, exported or verified. */
    READ,
    /** On a backup that a follower builds on. */
    BASE,
    /** On a backup that a prune is about to delete. */
    DELETE
  }

  private final ObjectStore store;
  private final CommandRuntime runtime;
  private final String id;
  private final String name;

  /** Null until the lock is first written. */
  @GuardedBy("this")
  private @Nullable Task<?> renewals;

  @GuardedBy("this")
  private boolean closed;

  /** Stops at the first renewal that comes too late. */
  @GuardedBy("this")
  private Moment renewed;

  /** By both clocks: the wall clock may be set back, and the monotonic one stops in a suspend. */
  private record Moment(Instant wall, long nanos) {}

  /** The locks at a moment, and the store's time before which one has expired. */
  record Locks(List<ObjectStore.Item> all, Instant cutoff) {
    boolean held(Kind kind) {
      return held(kind, "");
    }

    /**
     * @param id of the backup that it is on, or else of the lock
     */
    boolean held(Kind kind, String id) {
      return all.stream()
          .anyMatch(lock ->
              lock.name().startsWith(kind.name()) && lock.name().endsWith(id) && !expired(lock));
    }

    private boolean expired(ObjectStore.Item lock) {
      return lock.modified().isBefore(cutoff);
    }
  }

  private BackupLock(ObjectStore store, Kind kind, String suffix, CommandRuntime runtime) {
    this.store = store;
    this.runtime = runtime;
    this.id = runtime.newId().toString();
    this.name = kind + "-" + id + suffix;
    this.renewed = now();
  }

  /** The lock is first written by {@link #writeAndList}. */
  static BackupLock take(ObjectStore store, Kind kind, CommandRuntime runtime) {
    return new BackupLock(store, kind, "", runtime);
  }

  /** A lock on one backup, which is first written by {@link #writeAndList}. */
  static BackupLock take(BackupCatalog catalog, Kind kind, String backupId) {
    return new BackupLock(catalog.store(), kind, "_" + backupId, catalog.runtime());
  }

  private Moment now() {
    return new Moment(runtime.clock().instant(), runtime.nanoTime());
  }

  private Void keepRenewing() throws InterruptedException {
    while (true) {
      runtime.pause(RENEWAL);
      tryRenew();
    }
  }

  /** The locks without a write, which leaves their age to this machine's clock. */
  static Locks peek(BackupCatalog catalog) throws IOException {
    return new Locks(
        catalog.store().list(LOCKS), catalog.runtime().clock().instant().minus(EXPIRY));
  }

  String id() {
    return id;
  }

  private synchronized void tryRenew() {
    try {
      if (!closed) {
        renew();
      }
    } catch (IOException e) {
      LOG.debug("cannot renew lock {}", name, e);
    }
  }

  private synchronized void renew() throws IOException {
    var started = now();
    store.put(LOCKS + "/" + name, new byte[0]);
    if (renewals == null) {
      renewals = Task.start(runtime, "backup-lock", this::keepRenewing);
    }
    if (!lapsed()) {
      renewed = started;
    }
  }

  /** Whether others may ever have seen it expired, or soon will. */
  synchronized boolean lapsed() {
    Duration limit = EXPIRY.dividedBy(2);
    return runtime.clock().instant().isAfter(renewed.wall().plus(limit))
        || runtime.nanoTime() - renewed.nanos() > limit.toNanos();
  }

  /** Writes this lock, then reads all. */
  synchronized Locks writeAndList() throws IOException {
    renew();
    List<ObjectStore.Item> all =
        store.list(LOCKS).stream().filter(lock -> NAME.matcher(lock.name()).matches()).toList();
    ObjectStore.Item own =
        all.stream()
            .filter(lock -> lock.name().equals(name))
            .findAny()
            .orElseThrow(() -> new IOException("it does not list an object that was just written"));
    for (ObjectStore.Item lock : all) {
      // The store's clock was set back. Written again, a lock of a killed command expires in time.
      if (lock.modified().isAfter(own.modified().plus(EXPIRY))) {
        store.put(LOCKS + "/" + lock.name(), new byte[0]);
      }
    }
    return new Locks(all, own.modified().minus(EXPIRY));
  }

  /**
   * @param backupId empty for the whole destination
   */
  void awaitNoPrune(String backupId, Consumer<String> notices) throws IOException {
    Kind other = backupId.isEmpty() ? Kind.PRUNE : Kind.DELETE;
    if (!writeAndList().held(other, backupId)) {
      return;
    }
    notices.accept(
        "waiting for a prune of "
            + store
            + "; if it was killed, its lock expires within "
            + EXPIRY.toMinutes()
            + " minutes");
    while (writeAndList().held(other, backupId)) {
      try {
        runtime.pause(POLL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  void deleteExpired(Locks locks) throws IOException {
    for (ObjectStore.Item lock : locks.all()) {
      if (locks.expired(lock)) {
        store.delete(LOCKS + "/" + lock.name());
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (renewals != null) {
      renewals.interrupt();
    }
    try {
      store.delete(LOCKS + "/" + name);
    } catch (IOException e) {
      LOG.debug("lock {} is left to expire", name, e);
    }
  }
}
