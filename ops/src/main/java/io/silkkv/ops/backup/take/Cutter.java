package io.silkkv.ops.backup.take;

import com.google.protobuf.ByteString;
import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Makes the {@link Cut} of a backup, and retries until one is consistent. For one thread. */
final class Cutter {
  private static final long FIRST_LEASE_MILLIS = 500;
  private static final long MAX_LEASE_MILLIS = 4_000;

  private final AdminClient admin;
  private final ReplicaSelector sources;
  private final LongSupplier nanoTime;
  private final InstantSource clock;
  private final Consumer<String> notes;

  /**
   * A consistent cut, which the caller closes.
   *
   * @param access users and roles
   * @param held how long writes waited, at most
   */
  record Made(Cut cut, ByteString access, Instant taken, Duration held) {}

  Cutter(
      AdminClient admin,
      ReplicaSelector sources,
      LongSupplier nanoTime,
      InstantSource clock,
      Consumer<String> notes) {
    this.admin = admin;
    this.sources = sources;
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.notes = notes;
  }

  /** Throws an {@link OpsException} when there is no cut within the timeout. */
  Made cut(Duration timeout) throws InterruptedException {
    long began = nanoTime.getAsLong();
    long leaseMillis = FIRST_LEASE_MILLIS;
    Set<String> told = new HashSet<>();
    while (true) {
      try {
        return attempt(Duration.ofMillis(leaseMillis));
      } catch (CutFailedException e) {
        String why = String.valueOf(e.getMessage());
        if (nanoTime.getAsLong() - began >= timeout.toNanos()) {
          throw new OpsException(
              ExitCode.UNAVAILABLE, "no backup was taken: " + why + "; see 'silkkv status'", e);
        }
        if (told.add(why)) {
          notes.accept(why + "; trying again");
        }
        // Writers get at least as much time as the attempt may have taken from them.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(leaseMillis));
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (e.kind() == CutFailedException.Kind.SLOW) {
          leaseMillis = Math.min(2 * leaseMillis, MAX_LEASE_MILLIS);
        }
      }
    }
  }

  private Made attempt(Duration lease) throws InterruptedException {
    ClusterMap cluster = retriable(admin::map);
    Duration wait = lease.dividedBy(2);
    // Opens connections, loads classes and finds dead or lagging nodes while no write waits.
    try (Cut dryRun = new Cut(UUID.randomUUID(), admin::channel, cluster, sources)) {
      dryRun.make(Duration.ZERO, wait);
    }
    ByteString access = retriable(new AccessClient(admin)::export);
    Cut cut = new Cut(UUID.randomUUID(), admin::channel, cluster, sources);
    try {
      long began = nanoTime.getAsLong();
      if (!cut.make(lease, wait)) {
        throw new CutFailedException(
            CutFailedException.Kind.SLOW, "the cut took more than " + lease.toMillis() + " ms");
      }
      Duration held = Duration.ofNanos(nanoTime.getAsLong() - began);
      // After the cut, so that a restore never overrates the age of a TTL.
      ClusterClock time = ClusterClock.read(admin, cluster.shards(), clock);
      time.warning().ifPresent(notes);
      return new Made(cut, access, time.latest(), held);
    } catch (RuntimeException | InterruptedException e) {
      cut.close();
      throw e;
    }
  }

  private static <T> T retriable(Supplier<T> call) {
    try {
      return call.get();
    } catch (OpsException e) {
      throw e.exitCode() == ExitCode.UNAVAILABLE
          ? new CutFailedException(CutFailedException.Kind.CHANGED, String.valueOf(e.getMessage()))
          : e;
    }
  }
}
