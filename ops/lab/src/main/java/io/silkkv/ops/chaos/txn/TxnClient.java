package io.silkkv.ops.chaos.txn;

import io.silkkv.client.Bound;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.ReadMode;
import io.silkkv.ops.chaos.check.Finding;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Carries out the calls of the workloads through the SDK, each in one of its ways. For one thread.
 */
final class TxnClient {
  private final KvClient client;
  private final RandomGenerator random;
  private final Consumer<Finding> findings;

  TxnClient(KvClient client, RandomGenerator random, Consumer<Finding> findings) {
    this.client = client;
    this.random = random;
    this.findings = findings;
  }

  static KvClient connect(KvClientBuilder cluster) {
    return cluster.deadline(Duration.ofSeconds(4)).attemptTimeout(Duration.ofSeconds(1)).build();
  }

  void callOn(Lists lists) {
    lists.begin(random).ifPresent(this::call);
  }

  private void call(Lists.Call call) {
    WriteOutcome outcome = outcome(() -> carryOut(call));
    call.end(outcome);
    if (call.isLast() && outcome == WriteOutcome.COMMITTED) {
      KvBatch deletes = KvBatch.create();
      call.keys().forEach(deletes::delete);
      WriteOutcome _ = outcome(() -> client.commit(deletes).applied());
    }
  }

  private boolean carryOut(Lists.Call call) {
    if (call.keys().size() == 1 && random.nextInt(4) > 0) {
      return plainly(call, call.keys().get(0));
    }
    if (!call.writes() && random.nextBoolean()) {
      Map<String, String> values = snapshot(call.keys());
      call.run(key -> values.getOrDefault(key, ""), values::put);
      return true;
    }
    return client.transact(transaction -> {
      call.run(key -> text(transaction.get(key)), transaction::put);
      return true;
    });
  }

  private boolean plainly(Lists.Call call, String key) {
    ReadMode mode = random.nextBoolean() ? ReadMode.LEADER : ReadMode.ANY_REPLICA;
    Optional<KvEntry> found = client.reading(mode).get(key);
    Map<String, String> written = new HashMap<>();
    call.run(same -> written.getOrDefault(key, text(found)), written::put);
    KvBatch batch = KvBatch.create();
    found.ifPresentOrElse(
        entry -> batch.ifVersion(key, entry.version()), () -> batch.ifAbsent(key));
    written.forEach(batch::put);
    return written.isEmpty() || client.write(batch).applied();
  }

  /** Either with increments, which no condition guards, or by reading the balances. */
  void transferIn(Bank bank) {
    Bank.Transfer transfer = bank.begin(random);
    boolean blind = random.nextBoolean();
    bank.end(transfer, outcome(() -> blind ? increment(transfer) : rewrite(transfer)));
  }

  private boolean increment(Bank.Transfer transfer) {
    KvBatch batch = random.nextBoolean() ? KvBatch.create() : KvBatch.create().withoutCounters();
    transfer.deltas().forEach(batch::increment);
    return client.commit(batch).applied();
  }

  private boolean rewrite(Bank.Transfer transfer) {
    return client.transact(transaction -> {
      for (var delta : transfer.deltas().entrySet()) {
        long old =
            transaction.get(delta.getKey()).map(e -> Long.parseLong(e.valueText())).orElse(0L);
        transaction.put(delta.getKey(), Long.toString(old + delta.getValue()));
      }
      return true;
    });
  }

  /** Commits a change that commutes. */
  void countIn(Tallies tallies) {
    Tallies.Change change = tallies.begin(random);
    Tallies.Keys keys = change.keys();
    try {
      client.transact(transaction -> {
        transaction.increment(keys.left(), change.bit());
        transaction.increment(keys.right(), change.bit());
        transaction.increment(keys.stock(), change.delta(), new Bound(0, Tallies.MOST));
        transaction.max(keys.newest(), change.number());
        return true;
      });
      tallies.end(change, WriteOutcome.COMMITTED);
    } catch (KvException.BoundExceeded refused) {
      tallies.endAtBound(change);
    } catch (KvException failure) {
      tallies.end(change, failure.maybeApplied() ? WriteOutcome.UNKNOWN : WriteOutcome.REFUSED);
    }
  }

  /** Gets one tally, or all keys of its round in a transaction, each of whose runs is judged. */
  void read(Tallies tallies) {
    Tallies.Read read = tallies.read();
    String tally = random.nextBoolean() ? read.keys().left() : read.keys().right();
    ReadMode mode = random.nextBoolean() ? ReadMode.LEADER : ReadMode.ANY_REPLICA;
    boolean whole = random.nextInt(4) == 0;
    WriteOutcome _ =
        outcome(() -> {
          if (whole) {
            return client.transact(transaction -> judge(transaction, tallies, read));
          }
          Optional<KvEntry> found = client.reading(mode).get(tally);
          tallies.saw(read, found.map(entry -> Long.parseLong(entry.valueText())).orElse(0L));
          return true;
        });
  }

  private static boolean judge(KvTransaction transaction, Tallies tallies, Tallies.Read read) {
    Map<String, String> values = new HashMap<>();
    for (String key : read.keys().all()) {
      transaction.get(key).ifPresent(entry -> values.put(key, entry.valueText()));
    }
    tallies.saw(read, values);
    return true;
  }

  /** Whether the cluster answered. */
  boolean audit(Bank bank) {
    Bank.Audit audit = bank.audit();
    try {
      audit
          .fault(snapshot(Bank.KEYS))
          .ifPresent(why -> findings.accept(Finding.of(Bank.NAME, "a snapshot " + why)));
      return true;
    } catch (KvException away) {
      return false;
    }
  }

  private Map<String, String> snapshot(List<String> keys) {
    Map<String, String> values = new HashMap<>();
    client
        .snapshotGet(keys.stream().map(key -> key.getBytes(StandardCharsets.UTF_8)).toList())
        .stream()
        .flatMap(Optional::stream)
        .forEach(entry -> values.put(entry.keyText(), entry.valueText()));
    return values;
  }

  private static String text(Optional<KvEntry> entry) {
    return entry.map(KvEntry::valueText).orElse("");
  }

  private static WriteOutcome outcome(BooleanSupplier applied) {
    try {
      return applied.getAsBoolean() ? WriteOutcome.COMMITTED : WriteOutcome.REFUSED;
    } catch (KvException failure) {
      return failure.maybeApplied() ? WriteOutcome.UNKNOWN : WriteOutcome.REFUSED;
    }
  }
}
