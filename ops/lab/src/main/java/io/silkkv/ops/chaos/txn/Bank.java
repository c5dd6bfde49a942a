package io.silkkv.ops.chaos.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.router.Plural;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The bank workload. Accounts begin at 0 and may be overdrawn, so their sum is always 0. Each
 * transfer also counts itself in one of the ledgers, which shows one that is lost or doubled as a
 * whole. The caller carries transfers and audits out. Thread-safe.
 */
public final class Bank {
  static final String NAME = "bank";
  private static final int MAX_AMOUNT = 1_000;
  private static final List<String> ACCOUNTS = keys("account", 12);
  private static final List<String> LEDGERS = keys("ledger", 5);

  /** All that an audit reads. */
  public static final List<String> KEYS =
      Stream.concat(ACCOUNTS.stream(), LEDGERS.stream()).toList();

  /** Transfers by ledger: those that were acknowledged, and those that were not refused. */
  @GuardedBy("this")
  private final Map<String, Long> certain = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, Long> possible = new HashMap<>();

  /**
   * One transfer.
   *
   * @param deltas what to add to each key, in the order of the writes
   */
  record Transfer(String ledger, Map<String, Long> deltas) {}

  /** Judges one reading of {@link #KEYS} that begins after it was made. */
  @FunctionalInterface
  public interface Audit {
    /** What is wrong with the values. An absent key counts as 0. */
    Optional<String> fault(Map<String, String> values);
  }

  private static List<String> keys(String kind, int count) {
    return IntStream.range(0, count).mapToObj(number -> WorkloadKeys.key(kind, number)).toList();
  }

  /** The caller must end it. */
  synchronized Transfer begin(RandomGenerator random) {
    int from = random.nextInt(ACCOUNTS.size());
    int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
    long amount = random.nextInt(1, MAX_AMOUNT);
    String ledger = LEDGERS.get(random.nextInt(LEDGERS.size()));
    Map<String, Long> deltas = new LinkedHashMap<>();
    deltas.put(ACCOUNTS.get(from), -amount);
    deltas.put(ACCOUNTS.get(to), amount);
    deltas.put(ledger, 1L);
    possible.merge(ledger, 1L, Long::sum);
    return new Transfer(ledger, deltas);
  }

  synchronized void end(Transfer transfer, WriteOutcome outcome) {
    if (outcome == WriteOutcome.COMMITTED) {
      certain.merge(transfer.ledger(), 1L, Long::sum);
    } else if (outcome == WriteOutcome.REFUSED) {
      possible.merge(transfer.ledger(), -1L, Long::sum);
    }
  }

  synchronized long committed() {
    return certain.values().stream().mapToLong(Long::longValue).sum();
  }

  /** An audit that must find all transfers that are acknowledged by now. */
  public synchronized Audit audit() {
    Map<String, Long> least = Map.copyOf(certain);
    return values -> fault(values, least);
  }

  private synchronized Optional<String> fault(Map<String, String> values, Map<String, Long> least) {
    long sum = ACCOUNTS.stream().mapToLong(account -> number(values, account)).sum();
    if (sum != 0) {
      return Optional.of("has half a transfer: the accounts sum to " + sum + ", not to 0");
    }
    for (String ledger : LEDGERS) {
      long count = number(values, ledger);
      long from = least.getOrDefault(ledger, 0L);
      long to = possible.getOrDefault(ledger, 0L);
      if (count < from || count > to) {
        return Optional.of(
            "has "
                + Plural.of(count, "transfer")
                + " in "
                + ledger
                + ", not "
                + from
                + " to "
                + to);
      }
    }
    return Optional.empty();
  }

  private static long number(Map<String, String> values, String key) {
    return Long.parseLong(values.getOrDefault(key, "0"));
  }
}
