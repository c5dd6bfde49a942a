package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes gateways take turns on contended keys. Without it, the gateway nearest to the leader would
 * win every race of conditional writes.
 *
 * <p>A round that keeps losing stores a <em>ticket</em> for its keys in the cluster. Every gateway
 * that writes polls the tickets, and queues with a ticket of its own for the keys that another one
 * demands. Tickets are served in the order of their versions, which all gateways agree on, so they
 * cannot deadlock. A ticket is good for a few rounds in a row.
 *
 * <pre>
 * key   := internal("turn/") second "/" gateway "/" number   second: of the wall clock, decimal
 * value := demands:u8 hash:i32*                              String.hashCode of each stored key
 * </pre>
 *
 * <p>Tickets only give fairness. Rounds are atomic without them, and go ahead if tickets cannot be
 * read or written. Confined to the event loop.
 */
final class KeyTurns {
  /** The permission for one attempt of a round. */
  interface Turn {
    /**
     * Ends the attempt.
     *
     * @param conditional whether it sent a write that another gateway could have made fail
     * @param lost whether that write did fail
     */
    void end(boolean conditional, boolean lost);
  }

  private static final CompletableFuture<Turn> AT_ONCE =
      CompletableFuture.completedFuture((conditional, lost) -> {});

  private static final Logger LOG = LoggerFactory.getLogger(KeyTurns.class);

  /** How long a gateway that has died holds up the others. */
  private static final Duration TTL = Duration.ofSeconds(1);

  /** Passing a turn on costs about as much as one round. */
  private static final int ROUNDS = 4;

  private static final Duration POLL_WHILE_WRITING = Duration.ofMillis(100);
  private static final Duration POLL_WHILE_WAITING = Duration.ofMillis(1);
  private static final Duration POLL_WHEN_DENIED = Duration.ofMinutes(10);

  /** An unused ticket is kept for as long as its last round took, up to this. */
  private static final Duration MAX_IDLE = Duration.ofMillis(20);

  /** A poll starts this far back, so that it skips the tombstones of older tickets. */
  private static final int WINDOW_SECONDS = 5;

  private static final int MAX_OWN_TICKETS = 64;
  private static final int MAX_POLLED_TICKETS = 1024;

  /**
   * A stored ticket.
   *
   * @param demands false if its gateway only yields, and so needs nobody to queue
   */
  private record StoredTicket(String name, boolean demands, Set<Integer> keys) {
    static StoredTicket decode(KvEntry entry) {
      ByteBuffer value = ByteBuffer.wrap(entry.value());
      boolean demands = value.hasRemaining() && value.get() != 0;
      Set<Integer> keys = new HashSet<>();
      while (value.remaining() >= Integer.BYTES && keys.size() < JobBatch.MAX_KEYS) {
        keys.add(value.getInt());
      }
      return new StoredTicket(Bytes.text(entry.key()), demands, keys);
    }

    byte[] encode() {
      ByteBuffer value = ByteBuffer.allocate(1 + Integer.BYTES * keys.size());
      value.put((byte) (demands ? 1 : 0));
      keys.forEach(value::putInt);
      return value.array();
    }

    boolean overlaps(Set<Integer> others) {
      return !Collections.disjoint(keys, others);
    }
  }

  private final AsyncKvClient client;
  private final GatewayContext shared;

  /** Null if the cluster has no place for tickets. */
  private final @Nullable String directory;

  private final String gateway;
  private final Set<Ticket> own = new LinkedHashSet<>();

  /** The tickets of all gateways at the last poll, oldest first. */
  private List<StoredTicket> queue = List.of();

  private long nextPollNanos;
  private long lastNumber;
  private boolean polling;
  private boolean available;

  KeyTurns(AsyncKvClient client, GatewayContext shared, RandomGenerator random) {
    this.client = client.withDeadline(TTL);
    this.shared = shared;
    this.directory = shared.settings().databases().internal("turn/");
    this.gateway = "/" + Long.toHexString(random.nextLong()) + "/";
    this.nextPollNanos = shared.nanos();
  }

  /**
   * Completes when a round may write its keys, and never fails.
   *
   * @param losing whether the round needs other gateways to yield
   */
  CompletableFuture<Turn> await(List<String> storedKeys, boolean losing) {
    long overdue = shared.nanos() - nextPollNanos;
    if (overdue > TTL.toNanos()) {
      queue = List.of();
    }
    if (overdue >= 0 || !own.isEmpty()) {
      poll();
    }
    if (!available || (own.isEmpty() && queue.isEmpty() && !losing)) {
      return AT_ONCE;
    }
    Set<Integer> keys =
        storedKeys.stream()
            .limit(JobBatch.MAX_KEYS)
            .map(String::hashCode)
            .collect(Collectors.toSet());
    Ticket held =
        own.stream()
            .filter(ticket -> ticket.idle != null && ticket.stored.overlaps(keys))
            .findFirst()
            .orElse(null);
    boolean demands = losing || (held != null && held.needed);
    List<Integer> contended =
        queue.stream()
            .filter(other -> isForeign(other) && (demands || other.demands()))
            .flatMap(other -> other.keys().stream().filter(keys::contains))
            .toList();
    if (held != null && held.covers(contended, losing)) {
      held.begin();
      return held.granted;
    } else if ((losing || !contended.isEmpty()) && (held != null || own.size() < MAX_OWN_TICKETS)) {
      return enqueue(keys, demands, held);
    } else if (held != null) {
      held.release();
    }
    return AT_ONCE;
  }

  private CompletableFuture<Turn> enqueue(
      Set<Integer> keys, boolean demands, @Nullable Ticket replaced) {
    lastNumber++;
    var ticket =
        new Ticket(new StoredTicket(directory + second() + gateway + lastNumber, demands, keys));
    KvBatch batch =
        KvBatch.create().put(Bytes.of(ticket.stored.name()), ticket.stored.encode(), TTL);
    if (replaced != null) {
      own.remove(replaced);
      batch.delete(Bytes.of(replaced.stored.name()));
    }
    own.add(ticket);
    shared.metrics().turn();
    var _ =
        client
            .commit(batch.withoutVersions())
            .whenComplete((result, failure) -> {
              if (failure == null) {
                ticket.written = true;
                poll();
              } else {
                suspend(failure);
              }
            });
    return ticket.granted;
  }

  private void poll() {
    if (polling || directory == null) {
      return;
    }
    polling = true;
    // Only a poll that starts after a ticket's write shows all tickets ahead of it.
    List<Ticket> waiting = own.stream().filter(Ticket::isWaiting).toList();
    StoredRange recent =
        StoredRange.ofPrefix(directory).from(directory + (second() - WINDOW_SECONDS));
    List<KvEntry> found = new ArrayList<>();
    var _ =
        ScanReader.read(
                client, shared, List.of(recent.scan().limit(MAX_POLLED_TICKETS)), found::add)
            .whenCompleteAsync(
                (whole, failure) -> {
                  polling = false;
                  if (failure == null) {
                    polled(found, waiting);
                  } else {
                    suspend(failure);
                  }
                },
                shared.loop());
  }

  private void polled(List<KvEntry> found, List<Ticket> waiting) {
    available = true;
    nextPollNanos = shared.nanos() + POLL_WHILE_WRITING.toNanos();
    found.sort(Comparator.comparingLong(KvEntry::version));
    queue = found.stream().map(StoredTicket::decode).toList();
    for (Ticket ticket : waiting) {
      if (ticket.isWaiting() && (ticket.isExpired() || isFirst(ticket.stored))) {
        ticket.begin();
      }
    }
    if (own.stream().anyMatch(Ticket::isWaiting)) {
      var _ = shared.after(POLL_WHILE_WAITING).thenRun(this::poll);
    }
  }

  private boolean isFirst(StoredTicket ticket) {
    return queue.stream()
        .takeWhile(other -> !other.name().equals(ticket.name()))
        .noneMatch(other -> isForeign(other) && other.overlaps(ticket.keys()));
  }

  private boolean isForeign(StoredTicket ticket) {
    return !ticket.name().contains(gateway);
  }

  /** Lets all rounds go ahead without tickets, until a later poll succeeds. */
  private void suspend(Throwable failure) {
    boolean denied = Refusal.cause(failure) instanceof KvException.AccessDenied;
    if (denied) {
      LOG.info(
          "Hot keys are fair between gateways only for users with a grant on the second prefix: {}",
          Refusal.cause(failure).getMessage());
    }
    available = false;
    nextPollNanos = shared.nanos() + (denied ? POLL_WHEN_DENIED : TTL).toNanos();
    List<Ticket> dropped = List.copyOf(own);
    own.clear();
    dropped.forEach(Ticket::begin);
  }

  private long second() {
    return shared.clock().instant().getEpochSecond();
  }

  /** A ticket of this gateway. */
  private final class Ticket implements Turn {
    final StoredTicket stored;
    final CompletableFuture<Turn> granted = new CompletableFuture<>();
    boolean written;

    /** Whether it has protected a conditional write. */
    boolean needed;

    /** Releases it. Null while a round uses it or waits for it. */
    @Nullable Future<?> idle;

    private final long takenNanos = shared.nanos();
    private long beganNanos;
    private int rounds;

    Ticket(StoredTicket stored) {
      this.stored = stored;
    }

    boolean isWaiting() {
      return written && !granted.isDone();
    }

    boolean isExpired() {
      return shared.nanos() - takenNanos > TTL.toNanos();
    }

    boolean covers(List<Integer> keys, boolean losing) {
      return rounds < ROUNDS
          && !isExpired()
          && stored.keys().containsAll(keys)
          && (stored.demands() || !losing);
    }

    void begin() {
      if (idle != null) {
        idle.cancel(false);
        idle = null;
      }
      beganNanos = shared.nanos();
      granted.complete(this);
    }

    @Override
    public void end(boolean conditional, boolean lost) {
      needed |= conditional;
      rounds += lost ? 0 : 1;
      long nanos = Math.min(shared.nanos() - beganNanos, MAX_IDLE.toNanos());
      idle = shared.loop().schedule(this::release, nanos, TimeUnit.NANOSECONDS);
    }

    void release() {
      if (own.remove(this)) {
        // If this fails, the ticket expires.
        var _ = client.delete(Bytes.of(stored.name()));
      }
    }
  }
}
