package io.silkkv.ops.chaos.feed;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Increments, expiring keys, and watchers of both, for the whole run. About 100 calls per second.
 * {@link #incidents} and {@link #statistics} are thread-safe.
 */
public final class FeedCheck implements AutoCloseable {
  private static final int CLIENTS = 2;
  private static final int MAX_AT_ONCE = 4;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * What was checked.
   *
   * @param changes that watchers saw
   * @param resumes of watches, by token or by scan
   * @param lostHistories how often a watcher was told that its history is gone
   */
  public record Statistics(
      long increments, long leases, long changes, long resumes, long lostHistories) {}

  private final Ledger ledger;
  private final Random seeds;
  private final List<KvClient> clients = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch over = new CountDownLatch(1);
  private final Lessor lessor;

  /** Starts nothing yet. */
  public FeedCheck(KvClientBuilder cluster, long seed, LongSupplier nanoClock) {
    this.ledger = new Ledger(nanoClock);
    this.seeds = new Random(seed);
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          cluster.deadline(Duration.ofSeconds(4)).attemptTimeout(Duration.ofSeconds(1)).build());
    }
    this.lessor = new Lessor(ledger, clients.get(0), random());
  }

  /**
   * Opens the watches, and then begins to write.
   *
   * @param historyMayBeLost whether faults destroy files, so that a watcher may be told to scan
   */
  public void start(boolean historyMayBeLost) throws InterruptedException {
    for (String prefix : List.of("", "g/", "")) {
      if (!persist(
          () -> watchers.add(new Watcher(ledger, clients, random(), prefix, historyMayBeLost)))) {
        return;
      }
    }
    for (Watcher watcher : watchers) {
      Random random = random();
      boolean forgetful = watcher == watchers.getLast();
      repeat(
          () -> {
            if (forgetful && random.nextInt(3) == 0) {
              watcher.forget();
            }
            watcher.visit();
          },
          // Sometimes long enough for several splits, merges and moves.
          () -> random.nextInt(random.nextInt(8) == 0 ? 30_000 : 1_000));
    }
    for (KvClient client : clients) {
      Random random = random();
      repeat(() -> increment(client, random), () -> 100);
    }
    repeat(lessor::step, () -> 100);
  }

  /** Several at once, which the client then sends in order, and partly as one batch. */
  private void increment(KvClient client, Random random) {
    FeedCounter tally = ledger.tallies.get(random.nextInt(ledger.tallies.size()));
    List<CompletableFuture<Boolean>> calls = new ArrayList<>();
    for (int i = random.nextInt(MAX_AT_ONCE); i >= 0; i--) {
      long before = tally.calling();
      calls.add(
          client
              .async()
              .increment(tally.key(), 1)
              .handle((result, failure) -> {
                if (failure == null) {
                  tally.returned(before, result);
                } else if (failure instanceof KvException known && !known.maybeApplied()) {
                  tally.refused();
                }
                return true;
              }));
    }
    calls.forEach(CompletableFuture::join);
  }

  /** Stops the load, and judges the rest. The cluster must be able to answer again. */
  public void finish() throws InterruptedException {
    over.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
    boolean answered =
        persist(lessor::allGone)
            && persist(() -> {
              lessor.lastLook();
              ledger.tallies.forEach(tally -> tally.ended(value(tally)));
              return true;
            });
    for (Watcher watcher : watchers) {
      if (answered && ledger.incidents().isEmpty() && !persist(watcher::complete)) {
        watcher.giveUp();
      }
    }
  }

  /** What was found so far. */
  public List<Incident> incidents() {
    return ledger.incidents();
  }

  /** What was checked so far. */
  public Statistics statistics() {
    return new Statistics(
        ledger.tallies.stream().mapToLong(FeedCounter::acknowledged).sum(),
        ledger.leases.size(),
        ledger.changes.sum(),
        ledger.resumes.sum(),
        ledger.lostHistories.sum());
  }

  /** Ends everything without a verdict. */
  @Override
  public void close() {
    over.countDown();
    threads.forEach(Thread::interrupt);
    clients.forEach(KvClient::close);
  }

  private long value(FeedCounter tally) {
    return clients.get(0).get(tally.key()).map(e -> Long.parseLong(e.valueText())).orElse(0L);
  }

  private Random random() {
    return new Random(seeds.nextLong());
  }

  /** Tries until it succeeds. Running out of time is a finding. */
  private boolean persist(BooleanSupplier attempt) throws InterruptedException {
    long end = ledger.now() + TIMEOUT.toNanos();
    String why = "leases or watches did not end";
    while (ledger.now() - end < 0) {
      try {
        if (attempt.getAsBoolean()) {
          return true;
        }
      } catch (KvException failure) {
        why = String.valueOf(failure.getMessage());
      }
      // Nobody counts it down: this is a pause that an interrupt ends.
      boolean _ = new CountDownLatch(1).await(200, TimeUnit.MILLISECONDS);
    }
    ledger.found(Finding.of("availability", "no progress without any fault: " + why));
    return false;
  }

  private void repeat(Runnable step, LongSupplier pauseMillis) {
    Thread thread =
        new Thread(
            () -> {
              try {
                do {
                  step.run();
                } while (!over.await(pauseMillis.getAsLong(), TimeUnit.MILLISECONDS));
              } catch (InterruptedException e) {
                // The run was given up: nobody waits for a verdict.
                Thread.currentThread().interrupt();
              } catch (RuntimeException e) {
                ledger.found(Finding.of("values", "a counter, lease or watch failed: " + e));
              }
            },
            "chaos-feed-" + threads.size());
    thread.setDaemon(true);
    thread.start();
    threads.add(thread);
  }
}
