package io.silkkv.ops.chaos.txn;

import io.silkkv.client.KvClient;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.IncidentLog;
import io.silkkv.ops.chaos.check.SideCheck;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * List appends, bank transfers, tallies and lock holders, for the whole run. At most 220
 * transactions per second.
 */
public final class TransactionCheck implements SideCheck {
  private static final int CLIENTS = 2;
  private static final int APPENDERS = 6;
  private static final int TELLERS = 3;
  private static final int COUNTERS = 3;
  private static final int HOLDERS = 2;

  /** Callers begin together at the multiples of this, so that they contend for their keys. */
  private static final Duration BEAT = Duration.ofMillis(70);

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final ChaosCluster cluster;
  private final Launcher launcher;
  private final Options options;
  private final LongSupplier nanoClock;
  private final SplittableRandom seeds;
  private final @Nullable ElleFile history;
  private final Lists lists;
  private final Bank bank = new Bank();
  private final Tallies tallies;
  private final Holders holders;
  private final LongAdder audits = new LongAdder();
  private final IncidentLog incidents;
  private final CountDownLatch over = new CountDownLatch(1);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "chaos-transactions"));

  /** Confined to the calling thread. */
  private final List<KvClient> clients = new ArrayList<>();

  /**
   * What a check is given.
   *
   * @param directory exists; gets what the holders print about failures
   * @param history gets the list appends, for Elle; null for no file
   */
  public record Options(long seed, Path directory, @Nullable Path history) {}

  /** Starts nothing yet. */
  public TransactionCheck(
      ChaosCluster cluster, Launcher launcher, Options options, LongSupplier nanoClock)
      throws IOException {
    this.cluster = cluster;
    this.launcher = launcher;
    this.options = options;
    this.nanoClock = nanoClock;
    this.incidents = new IncidentLog(nanoClock);
    this.tallies = new Tallies(incidents::add);
    this.holders = new Holders(incidents::add);
    this.seeds = new SplittableRandom(options.seed());
    this.history =
        options.history() == null ? null : new ElleFile(Files.newBufferedWriter(options.history()));
    this.lists = new Lists(history == null ? Lists.Recorder.NONE : history, incidents::add);
  }

  /** For audits of backups. */
  public Bank bank() {
    return bank;
  }

  @Override
  public void start() throws IOException {
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(TxnClient.connect(cluster.clientBuilder()));
    }
    for (int i = 0; i < APPENDERS; i++) {
      repeat(i, caller -> caller.callOn(lists));
    }
    for (int i = 0; i < TELLERS; i++) {
      repeat(i, caller -> caller.transferIn(bank));
    }
    for (int i = 0; i < COUNTERS; i++) {
      repeat(i, caller -> caller.countIn(tallies));
    }
    for (int i = 0; i < CLIENTS; i++) {
      repeat(i, caller -> caller.read(tallies));
    }
    repeat(0, caller -> audits.add(caller.audit(bank) ? 1 : 0));
    ProcessBuilder holder =
        launcher
            .command(List.of("chaos", "holder", String.join(",", cluster.endpoints())))
            .redirectError(
                ProcessBuilder.Redirect.appendTo(
                    options.directory().resolve("holders.log").toFile()));
    holder.environment().putAll(cluster.credentials().fileVariables());
    for (int i = 0; i < HOLDERS; i++) {
      run(holders.start(holder, seeds.split()));
    }
  }

  private TxnClient caller(int number) {
    return new TxnClient(clients.get(number % CLIENTS), seeds.split(), incidents::add);
  }

  private void repeat(int number, Consumer<TxnClient> step) {
    TxnClient caller = caller(number);
    run(() -> {
      while (!over.await(untilBeat(), TimeUnit.NANOSECONDS)) {
        step.accept(caller);
      }
      return null;
    });
  }

  private long untilBeat() {
    return BEAT.toNanos() - Math.floorMod(nanoClock.getAsLong(), BEAT.toNanos());
  }

  private void run(Callable<Void> task) {
    threads.execute(() -> {
      try {
        task.call();
      } catch (InterruptedException givenUp) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        incidents.add(Finding.of("values", "a caller of transactions failed: " + e));
      }
    });
  }

  @Override
  public void finish() {
    over.countDown();
    holders.stop();
    lists.stop();
    threads.shutdown();
    long end = nanoClock.getAsLong() + TIMEOUT.toNanos();
    TxnClient caller = caller(0);
    while (!(threads.isTerminated() && lists.isJudged() && caller.audit(bank))) {
      if (nanoClock.getAsLong() - end > 0) {
        incidents.add(
            Finding.of("availability", "keys of transactions cannot be read without any fault"));
        return;
      }
      caller.callOn(lists);
      LockSupport.parkNanos(BEAT.toNanos());
    }
    if (lists.committed() == 0
        || bank.committed() == 0
        || tallies.committed() == 0
        || !holders.haveWritten()) {
      incidents.add(Finding.of("availability", "a workload never got through: " + summary()));
    }
  }

  @Override
  public List<Incident> incidents() {
    return incidents.all();
  }

  @Override
  public String summary() {
    return String.format(
        Locale.ROOT,
        "Transactions: %,d on lists, %,d transfers, %,d audits, %,d on tallies.%n%s",
        lists.committed(),
        bank.committed(),
        audits.sum(),
        tallies.committed(),
        holders.summary());
  }

  @Override
  public void close() {
    over.countDown();
    holders.stop();
    threads.shutdownNow();
    clients.forEach(KvClient::close);
    try (history) {
      // Calls that end now still belong in the history.
      threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
