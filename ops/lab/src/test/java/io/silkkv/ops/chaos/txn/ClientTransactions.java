package io.silkkv.ops.chaos.txn;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.raftsm.sim.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * The workloads and checkers of {@code chaos --transactions}, through the real client in a
 * simulation.
 */
public final class ClientTransactions {
  private final World world;
  private final Lists lists;
  private final Bank bank = new Bank();
  private boolean stopped;
  private boolean audited;

  public ClientTransactions(World world) {
    this.world = world;
    this.lists =
        new Lists(
            Lists.Recorder.NONE, finding -> world.found(finding.text() + " " + finding.details()));
  }

  /** Begins a list append, a transfer or an audit. After {@link #stop}, one of the last reads. */
  public CompletableFuture<?> call(AsyncKvClient client) {
    int choice = world.random().nextInt(10);
    if (stopped ? !audited : choice == 0) {
      return audit(client);
    } else if (choice < 6 && !stopped) {
      return transfer(client);
    }
    return lists
        .begin(world.random())
        .map(call -> judged(client.transact(transaction -> run(call, transaction)), call::end))
        .orElseGet(() -> CompletableFuture.completedFuture(true));
  }

  /** No further write begins. */
  public void stop() {
    stopped = true;
    lists.stop();
  }

  /** Whether the last reads have been checked. */
  public boolean isJudged() {
    return audited && lists.isJudged();
  }

  public long committed() {
    return bank.committed() + lists.committed();
  }

  private static CompletableFuture<Boolean> run(Lists.Call call, KvTransaction transaction) {
    Map<String, String> values = new HashMap<>();
    return CompletableFuture.allOf(
            call.keys().stream()
                .map(key ->
                    transaction
                        .getAsync(key)
                        .thenAccept(
                            found -> values.put(key, found.map(KvEntry::valueText).orElse(""))))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(read -> {
          call.run(
              values::get,
              (key, value) -> {
                values.put(key, value);
                transaction.put(key, value);
              });
          return true;
        });
  }

  private CompletableFuture<Boolean> transfer(AsyncKvClient client) {
    Bank.Transfer transfer = bank.begin(world.random());
    KvBatch batch = KvBatch.create();
    transfer.deltas().forEach(batch::increment);
    return judged(
        client.commit(batch).thenApply(result -> result.applied()),
        outcome -> bank.end(transfer, outcome));
  }

  private CompletableFuture<?> audit(AsyncKvClient client) {
    Bank.Audit audit = bank.audit();
    boolean last = stopped;
    return client
        .snapshotGet(Bank.KEYS.toArray(String[]::new))
        .thenAccept(entries -> {
          audit.fault(values(entries)).ifPresent(why -> world.found("a snapshot " + why));
          audited |= last;
        });
  }

  private static Map<String, String> values(List<Optional<KvEntry>> entries) {
    Map<String, String> values = new HashMap<>();
    entries.stream()
        .flatMap(Optional::stream)
        .forEach(entry -> values.put(entry.keyText(), entry.valueText()));
    return values;
  }

  private static CompletableFuture<Boolean> judged(
      CompletableFuture<Boolean> applied, Consumer<WriteOutcome> checker) {
    return applied.whenComplete((answer, thrown) -> {
      Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      if (cause == null) {
        checker.accept(answer ? WriteOutcome.COMMITTED : WriteOutcome.REFUSED);
      } else {
        boolean refused = cause instanceof KvException failure && !failure.maybeApplied();
        checker.accept(refused ? WriteOutcome.REFUSED : WriteOutcome.UNKNOWN);
      }
    });
  }
}
