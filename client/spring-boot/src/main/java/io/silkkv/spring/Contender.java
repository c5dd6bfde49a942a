package io.silkkv.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import io.silkkv.client.ReadMode;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One wait for a lock among other instances. Confined to the waiting thread.
 *
 * <p>A busy instance takes a lock again before another's poll finds it free. So a contender that
 * was overtaken reserves the next turn in a second key, and all others stand back. Mutual exclusion
 * rests on the lock's key alone.
 *
 * <pre>
 * key    = lock's key, NUL, "next"
 * value  = ticket; a lower one replaces a higher one
 * ticket = 16 hex digits of the lock's version when it was first seen held, " ", a random UUID
 * </pre>
 */
final class Contender {
  /** So long can a contender that has died keep a free lock from the others. */
  private static final Duration RESERVATION_TTL = Duration.ofSeconds(2);

  /** A change of instance costs two writes and a poll, so short turns pass in batches. */
  private static final long RESERVE_AFTER_NANOS = MILLISECONDS.toNanos(50);

  private static final long MIN_PAUSE_NANOS = MILLISECONDS.toNanos(4);
  private static final long MAX_PAUSE_NANOS = MILLISECONDS.toNanos(320);
  private static final long MAX_OVERTAKEN_PAUSE_NANOS = MILLISECONDS.toNanos(100);

  private final KvClient client;
  private final LockOptions options;
  private final byte[] key;
  private final byte[] reservationKey;
  private final LongSupplier nanoTime;
  private final long beganNanos;

  private @Nullable String ticket;

  /** The lock's value at the last poll, and since when it has been seen. */
  private Optional<String> holder = Optional.empty();

  private long holderSinceNanos;
  private boolean overtaken;

  /** Whether the next turn was this contender's at the last poll. */
  private boolean next;

  Contender(KvClient client, String key, Duration ttl, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.beganNanos = nanoTime.getAsLong();
    this.holderSinceNanos = beganNanos;
    this.client = client.reading(ReadMode.LEADER);
    this.options = LockOptions.key(key).ttl(ttl);
    this.key = key.getBytes(UTF_8);
    this.reservationKey = (key + "\0next").getBytes(UTF_8);
  }

  /** Like {@link KvClient#tryLock(LockOptions, Duration)}. It tries at least once. */
  @SuppressForbidden(reason = "the caller has asked to block, and pauses between its polls")
  Optional<KvLock> take(long waitNanos) throws InterruptedException {
    try {
      while (true) {
        try {
          Optional<KvLock> taken =
              poll() ? client.tryLock(options, Duration.ZERO) : Optional.empty();
          if (taken.isPresent() || waitedNanos() >= waitNanos) {
            return taken;
          }
        } catch (KvException failure) {
          if (!TransientFailures.isTransient(failure) || waitedNanos() >= waitNanos) {
            throw failure;
          }
        }
        NANOSECONDS.sleep(Math.min(pauseNanos(), waitNanos - waitedNanos()));
      }
    } catch (KvException.Interrupted e) {
      var _ = Thread.interrupted();
      throw new InterruptedException("while waiting for the lock " + new String(key, UTF_8));
    } finally {
      withdraw();
    }
  }

  /** Whether to try the lock now. */
  private boolean poll() {
    List<Optional<KvEntry>> found;
    try {
      found = client.batchGet(List.of(key, reservationKey));
    } catch (KvException.InvalidRequest refused) {
      if (refused.reason() == ErrorReason.KEY_TOO_LARGE) {
        // The longest names leave no bytes for a reservation's suffix.
        return true;
      }
      throw refused;
    }
    Optional<KvEntry> lock = found.get(0);
    Optional<KvEntry> reservation = found.get(1).filter(entry -> entry.timeLeft().isPresent());
    noteHolder(lock.map(KvEntry::valueText));
    if (ticket == null && lock.isPresent()) {
      // Not the reservation's version: in another shard it would not compare with the lock's.
      ticket = HexFormat.of().toHexDigits(lock.get().version()) + " " + UUID.randomUUID();
    }
    next = reservation.filter(entry -> entry.valueText().equals(ticket)).isPresent();
    // A key without a TTL holds data and never becomes free. The try reports that.
    if (lock.flatMap(KvEntry::timeLeft).isEmpty() && (next || reservation.isEmpty())) {
      return true;
    }
    if (ticket != null && overtaken && waitedNanos() >= RESERVE_AFTER_NANOS) {
      reserve(ticket, reservation);
    }
    return false;
  }

  /**
   * Behind one lasting holder, as in an election, a contender is never overtaken and only reads.
   */
  private void noteHolder(Optional<String> seen) {
    if (!seen.equals(holder)) {
      overtaken |= ticket != null;
      holder = seen;
      holderSinceNanos = nanoTime.getAsLong();
    }
  }

  private void reserve(String own, Optional<KvEntry> reservation) {
    Duration left = reservation.flatMap(KvEntry::timeLeft).orElse(Duration.ZERO);
    boolean due =
        next
            ? left.compareTo(RESERVATION_TTL.dividedBy(2)) < 0
            : reservation.isEmpty() || own.compareTo(reservation.get().valueText()) < 0;
    if (due) {
      next = true;
      client.put(reservationKey, own.getBytes(UTF_8), RESERVATION_TTL);
    }
  }

  /** If this fails, the reservation expires. */
  private void withdraw() {
    if (next && ticket != null) {
      KvBatch own = KvBatch.create().ifValue(reservationKey, ticket.getBytes(UTF_8));
      var _ = client.async().write(own.delete(reservationKey));
    }
  }

  /** The next in turn polls most often, because the lock lies idle until it notices the release. */
  private long pauseNanos() {
    long wanted = next ? (nanoTime.getAsLong() - holderSinceNanos) / 8 : waitedNanos() / 2;
    long longest = overtaken ? MAX_OVERTAKEN_PAUSE_NANOS : MAX_PAUSE_NANOS;
    return Math.max(MIN_PAUSE_NANOS, Math.min(wanted, longest));
  }

  private long waitedNanos() {
    return nanoTime.getAsLong() - beganNanos;
  }
}
