package io.silkkv.ops.chaos.load;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.history.RegisterOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * What keys must hold at the end of the run, long after their generation: later faults must not
 * take back what was acknowledged, nor bring back what was removed. Some hundred bytes per
 * generation. Thread-safe.
 */
final class FinalState {
  private static final String NAME = "acknowledged for good";
  private static final int MAX_FINDINGS = 20;

  /** A key, and which numbers it may hold. */
  private record Expectation(String text, LongPredicate allows) {}

  private final Map<String, Expectation> expected = new HashMap<>();

  /** Generations without elements, with those that may come all the same. */
  private final Map<Integer, Set<String>> cleared = new HashMap<>();

  /** A register held a state, and writes with unknown outcome may still come. */
  synchronized void register(String key, int state, Set<Integer> open) {
    Set<Integer> allowed = new TreeSet<>(open);
    allowed.add(state);
    expected.put(
        key,
        new Expectation(
            allowed.size() == 1 ? String.valueOf(state) : "one of " + allowed,
            number -> allowed.contains((int) number)));
  }

  /** A counter held a value, and increments with unknown outcome may still come. */
  synchronized void counter(String key, long value, long open) {
    expected.put(
        key,
        new Expectation(
            open == 0 ? String.valueOf(value) : value + " to " + (value + open),
            number -> number >= value && number <= value + open));
  }

  /** The elements of a generation were removed, but for those whose addition is unknown. */
  synchronized void cleared(int generation, Collection<String> open) {
    cleared.put(generation, new HashSet<>(open));
  }

  /**
   * Reads everything and compares. All faults are over, so a cluster that does not answer has not
   * come back from them, which is a finding.
   */
  synchronized Judged lastScan(KvClient client, LongSupplier nanoClock) {
    long from = nanoClock.getAsLong();
    List<Finding> findings = new ArrayList<>();
    Set<String> missing = new HashSet<>(expected.keySet());
    long entries = 0;
    try (KvScan scan = client.scan(ScanOptions.all())) {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        entries++;
        missing.remove(entry.keyText());
        look(entry, findings);
      }
      for (String key : missing) {
        Expectation expectation = expected.get(key);
        if (expectation != null && !expectation.allows().test(RegisterOperation.ABSENT)) {
          findings.add(
              Finding.of(NAME, key + " is gone at the end; it held " + expectation.text()));
        }
      }
    } catch (KvException e) {
      findings.add(
          Finding.of(
              "availability",
              "the cluster did not come back: it cannot be read though all faults are over: "
                  + e.getMessage()));
    }
    return new Judged(
        -1,
        from,
        nanoClock.getAsLong(),
        0,
        0,
        entries,
        0,
        0,
        List.of(),
        findings.subList(0, Math.min(MAX_FINDINGS, findings.size())));
  }

  private void look(KvEntry entry, List<Finding> findings) {
    String key = entry.keyText();
    if (key.startsWith("~")
        || key.startsWith("/t", 1)
        || key.startsWith("/f", 1)
        || key.startsWith("/x", 1)
        || key.startsWith(ColdKeys.INFIX, 1)) {
      // Such keys belong to nemeses, or to the checks of backups, feeds and cold keys.
      return;
    }
    long number;
    try {
      number = ChaosValues.number(entry.value());
    } catch (IllegalArgumentException garbled) {
      findings.add(Finding.of(NAME, key + ": " + garbled.getMessage()));
      return;
    }
    Expectation expectation = expected.get(key);
    if (expectation != null && !expectation.allows().test(number)) {
      findings.add(
          Finding.of(
              NAME, key + " holds " + number + " at the end; it held " + expectation.text()));
    }
    Set<String> open = key.charAt(2) == 's' ? cleared.get(generation(key)) : null;
    if (open != null && !open.contains(key)) {
      findings.add(Finding.of(NAME, key + " is back: it had been removed with its range"));
    }
  }

  private static int generation(String key) {
    return Integer.parseInt(key.substring(3, key.indexOf('/', 3)));
  }
}
