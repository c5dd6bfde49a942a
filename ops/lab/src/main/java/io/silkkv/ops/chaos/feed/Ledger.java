package io.silkkv.ops.chaos.feed;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.IncidentLog;
import io.silkkv.ops.chaos.load.ChaosLoad;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * What writers and watchers know together. Takes about 200 bytes per lease. Thread-safe.
 *
 * <pre>
 * key := prefix '/fc'            a tally
 *      | prefix '/fe' number     a lease
 * </pre>
 */
final class Ledger {
  private static final int PREFIXES_PER_TALLY = 4;

  final List<FeedCounter> tallies;

  /** Those whose put was acknowledged, by number. */
  final Map<Integer, ExpiringKey> leases = new ConcurrentHashMap<>();

  final LongAdder changes = new LongAdder();
  final LongAdder resumes = new LongAdder();
  final LongAdder lostHistories = new LongAdder();

  private final LongSupplier nanoClock;
  private final IncidentLog incidents;

  Ledger(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.incidents = new IncidentLog(nanoClock);
    this.tallies =
        IntStream.range(0, ChaosLoad.PREFIXES.length() / PREFIXES_PER_TALLY)
            .mapToObj(i -> new FeedCounter(prefix(i * PREFIXES_PER_TALLY) + "/fc", this::found))
            .toList();
  }

  static String leaseKey(int number) {
    return prefix(number) + "/fe" + number;
  }

  /** Negative for a key that is no lease. */
  static int leaseNumber(String key) {
    return key.startsWith("/fe", 1) ? Integer.parseInt(key.substring(4)) : -1;
  }

  static boolean isTally(String key) {
    return key.startsWith("/fc", 1);
  }

  private static char prefix(int index) {
    return ChaosLoad.PREFIXES.charAt(index % ChaosLoad.PREFIXES.length());
  }

  long now() {
    return nanoClock.getAsLong();
  }

  void found(Finding finding) {
    incidents.add(finding);
  }

  List<Incident> incidents() {
    return incidents.all();
  }
}
