package io.silkkv.node.boot;

import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.replica.LocalGroup;
import io.silkkv.raftsm.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * What a node does before a clean stop, so that the others notice little and the next start is
 * quick: leaderships move away, memtables are flushed. Both are optional, and have a time limit;
 * the stop is safe without them.
 */
public final class GracefulShutdown {

  /** Part of the time that moving leaders may take: with no other node up, it is all in vain. */
  private static final int TRANSFER_SHARE = 3;

  /** How long one group holds up the next: a third each for statuses, cache and election. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final LeaderTransfer successors;
  private final ControlLoop loop;
  private final LongSupplier nanoTime;

  public GracefulShutdown(
      ReplicaDirectory replicas, ShardMapHolder maps, LeaderTransfer successors, ControlLoop loop) {

    this.replicas = replicas;
    this.maps = maps;
    this.successors = successors;
    this.loop = loop;
    this.nanoTime = loop.nanoTime();
  }

  /**
   * Takes at most {@code limitMillis}.
   *
   * @param refuseCalls runs once the leaders have moved: before, no other node could serve them
   */
  public void run(long limitMillis, Runnable refuseCalls) {
    long start = nanoTime.getAsLong();
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis);
    moveLeaders(limitNanos / TRANSFER_SHARE);
    refuseCalls.run();
    ExecutorService threads = loop.platform().onDemand("silkkv-last-flush");
    List<CompletableFuture<?>> flushes = new ArrayList<>();
    replicas.replicas().stream()
        .collect(Collectors.groupingBy(replica -> replica.group().number()))
        .forEach((group, shards) -> flushes.add(flush(shards, threads)));
    await("flushing", flushes, limitNanos - (nanoTime.getAsLong() - start));
    threads.shutdown();
  }

  /** On a thread per group: an entry that is being applied, and may wait, comes first. */
  private static CompletableFuture<Void> flush(List<Replica> shards, Executor threads) {
    return CompletableFuture.supplyAsync(
            () -> shards.stream().map(Replica::flush).toArray(CompletableFuture<?>[]::new), threads)
        .thenCompose(CompletableFuture::allOf);
  }

  /** One after the other while time allows: elections that share processors all take longer. */
  private void moveLeaders(long limitNanos) {
    long end = nanoTime.getAsLong() + limitNanos;
    List<LocalGroup> led = replicas.groups().stream().filter(LocalGroup::leads).toList();
    long turn = Math.min(TURN_NANOS, limitNanos / 2 / Math.max(1, led.size()));
    LeaderTransfer forShutdown = successors.forShutdown(Duration.ofNanos(turn / 3));
    List<CompletableFuture<?>> transfers = new ArrayList<>();
    for (LocalGroup group : led) {
      var planned = maps.map().group(group.number());
      if (group.leads() && planned != null && planned.replicas().size() > 1) {
        CompletableFuture<?> transfer = forShutdown.handOver(group, (node, rank) -> true);
        transfers.add(transfer);
        awaitTurn(transfer, turn);
      }
    }
    await("moving leaders away", transfers, end - nanoTime.getAsLong());
  }

  private void awaitTurn(CompletableFuture<?> step, long nanos) {
    try {
      loop.platform().await(step, Duration.ofNanos(nanos));
    } catch (ExecutionException | TimeoutException e) {
      // The next group's turn begins either way.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void await(String what, List<CompletableFuture<?>> steps, long limitNanos) {
    loop.awaitOrGoOn(
        what,
        CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new)),
        Duration.ofNanos(Math.max(0, limitNanos)));
  }
}
