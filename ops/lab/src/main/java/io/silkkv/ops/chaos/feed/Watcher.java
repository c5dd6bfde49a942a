package io.silkkv.ops.chaos.feed;

import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvWatch;
import io.silkkv.client.WatchEvent;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WatchToken;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Watches a prefix for a while, leaves, and resumes by its token at any client. For one thread. */
final class Watcher {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration CATCH_UP = Duration.ofSeconds(60);

  private final Ledger ledger;
  private final List<KvClient> clients;
  private final Random random;
  private final String prefix;
  private final boolean historyMayBeLost;

  private Sightings seen;

  /** Null when the next visit begins with a scan. */
  private @Nullable String token;

  /** Opens the watch once, before anything is written. */
  Watcher(
      Ledger ledger,
      List<KvClient> clients,
      Random random,
      String prefix,
      boolean historyMayBeLost) {
    this.ledger = ledger;
    this.clients = clients;
    this.random = random;
    this.prefix = prefix;
    this.historyMayBeLost = historyMayBeLost;
    this.seen = new Sightings(name(), true, ledger::found);
    try (KvWatch watch = clients.get(0).watch(WatchOptions.prefix(prefix))) {
      token = watch.token().toString();
    }
  }

  /** From now on it relies on a scan instead of what it has seen. */
  void forget() {
    seen = new Sightings(name(), false, ledger::found);
    token = null;
  }

  /** Leaves at any point, also before it has caught up. */
  void visit() {
    boolean _ = follow(Duration.ofMillis(200 + random.nextInt(5_000)), false);
  }

  /** After the last write: whether it has caught up, and seen all short leases expire. */
  boolean complete() {
    if (!follow(CATCH_UP, true)) {
      return false;
    }
    boolean done = true;
    for (Map.Entry<Integer, ExpiringKey> entry : ledger.leases.entrySet()) {
      ExpiringKey lease = entry.getValue();
      if (lease.key().startsWith(prefix)) {
        seen.expectPut(lease.key(), entry.getKey());
        done &= !lease.isGone() || !seen.awaitsExpiry(entry.getKey());
      }
    }
    return done;
  }

  void giveUp() {
    seen.found("did not catch up, or missed an expiry, though all faults are over");
  }

  /** Whether it caught up. */
  private boolean follow(Duration limit, boolean onlyUntilCaughtUp) {
    Map<String, Long> reached =
        ledger.tallies.stream()
            .filter(tally -> tally.key().startsWith(prefix))
            .collect(Collectors.toMap(FeedCounter::key, FeedCounter::highest));
    WatchOptions range = WatchOptions.prefix(prefix);
    WatchOptions options = token == null ? range.withScan() : range.after(WatchToken.parse(token));
    boolean caughtUp = false;
    try (KvWatch watch = clients.get(random.nextInt(clients.size())).watch(options)) {
      ledger.resumes.increment();
      long end = ledger.now() + limit.toNanos();
      while (ledger.now() - end < 0 && !(caughtUp && onlyUntilCaughtUp)) {
        WatchEvent event = watch.poll(POLL).orElse(null);
        if (event != null) {
          event.changes().forEach(this::see);
          if (event.caughtUp()) {
            caughtUp = true;
            reached.forEach(seen::expectTally);
          }
        }
        token = watch.token().toString();
      }
    } catch (KvException.HistoryLost lost) {
      ledger.lostHistories.increment();
      if (!historyMayBeLost) {
        seen.found("cannot resume, though no node lost a file: " + lost.getMessage());
      }
      forget();
    } catch (KvException.InvalidRequest refused) {
      seen.found("cannot use its token: " + refused.getMessage());
      forget();
    } catch (KvException away) {
      // The next visit goes on from the token.
    }
    return caughtUp;
  }

  private void see(KvChange change) {
    String key = change.keyText();
    int number = Ledger.leaseNumber(key);
    if (number < 0 && !Ledger.isTally(key)) {
      return;
    }
    ledger.changes.increment();
    if (change instanceof KvChange.Put put) {
      if (number < 0) {
        seen.tally(key, Long.parseLong(put.entry().valueText()));
      } else {
        seen.leasePut(key, number);
      }
    } else if (change instanceof KvChange.Expire && number >= 0) {
      seen.leaseExpired(key, number);
      ExpiringKey lease = ledger.leases.get(number);
      if (lease != null) {
        lease.expiredAt(ledger.now());
      }
    } else {
      seen.found("saw a change that nobody made: " + change);
    }
  }

  private String name() {
    return "the watcher of '" + prefix + "'";
  }
}
