package io.silkkv.ops.chaos.feed;

import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.load.ChaosLoad;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * What writers and watchers know together. Takes about 200 bytes per lease. Thread-safe.
 *
 * <pre>
 * key := lane '/fc'            a tally
 *      | lane '/fe' number     a lease
 * </pre>
 */
final class Ledger {
  private static final int MOST_FINDINGS = 50;
  private static final int LANES_PER_TALLY = 4;

  final List<Tally> tallies;

  /** Those whose put was acknowledged, by number. */
  final Map<Integer, Lease> leases = new ConcurrentHashMap<>();

  final LongAdder changes = new LongAdder();
  final LongAdder resumes = new LongAdder();
  final LongAdder lostHistories = new LongAdder();

  private final LongSupplier nanoClock;
  private final List<Incident> incidents = new CopyOnWriteArrayList<>();

  Ledger(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.tallies =
        IntStream.range(0, ChaosLoad.LANES.length() / LANES_PER_TALLY)
            .mapToObj(i -> new Tally(lane(i * LANES_PER_TALLY) + "/fc", this::found))
            .toList();
  }

  static String leaseKey(int number) {
    return lane(number) + "/fe" + number;
  }

  /** Negative for a key that is no lease. */
  static int leaseNumber(String key) {
    return key.startsWith("/fe", 1) ? Integer.parseInt(key.substring(4)) : -1;
  }

  static boolean isTally(String key) {
    return key.startsWith("/fc", 1);
  }

  private static char lane(int index) {
    return ChaosLoad.LANES.charAt(index % ChaosLoad.LANES.length());
  }

  long now() {
    return nanoClock.getAsLong();
  }

  void found(Finding finding) {
    if (incidents.size() < MOST_FINDINGS) {
      incidents.add(new Incident(now(), finding));
    }
  }

  List<Incident> incidents() {
    return List.copyOf(incidents);
  }
}
