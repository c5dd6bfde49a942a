package io.silkkv.node.control;

import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.ReplicaRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does before a clean stop, so that the others notice little and the next start is
 * quick: leaderships move away, memtables are flushed. Both are favours with a time limit; the stop
 * is safe without them.
 */
final class GracefulShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);

  /** Part of the time that moving leaders may take: with no other node up, it is all in vain. */
  private static final int TRANSFER_SHARE = 3;

  /** A transfer that takes longer does not hold up the next. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final String nodeId;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final Warmer warmer;
  private final LongSupplier nanoTime;

  /** Fills the cache of a group's next leader. */
  interface Warmer {
    CompletableFuture<Void> warm(long group, String peerId, Duration limit);
  }

  GracefulShutdown(
      String nodeId,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      Warmer warmer,
      LongSupplier nanoTime) {
    this.nodeId = nodeId;
    this.replicas = replicas;
    this.maps = maps;
    this.warmer = warmer;
    this.nanoTime = nanoTime;
  }

  /**
   * Takes at most {@code limitMillis}.
   *
   * @param refuseCalls runs once the leaders have moved: before, no other node could serve them
   */
  void run(long limitMillis, Runnable refuseCalls) {
    long start = nanoTime.getAsLong();
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis);
    moveLeaders(limitNanos / TRANSFER_SHARE);
    refuseCalls.run();
    List<CompletableFuture<?>> flushes = new ArrayList<>();
    replicas.replicas().stream()
        .collect(Collectors.groupingBy(replica -> replica.group().number()))
        .forEach((group, shards) -> flushes.add(flush(group, shards)));
    await("flushing", flushes, limitNanos - (nanoTime.getAsLong() - start));
  }

  /** On a thread per group: an entry that is being applied, and may wait, comes first. */
  private static CompletableFuture<Void> flush(long group, List<Replica> shards) {
    return CompletableFuture.runAsync(
        () ->
            CompletableFuture.allOf(
                    shards.stream().map(Replica::flush).toArray(CompletableFuture<?>[]::new))
                .join(),
        task -> Threads.thread("silkkv-last-flush-" + group, task).start());
  }

  /** One after the other while time allows: elections that share processors all take longer. */
  private void moveLeaders(long limitNanos) {
    long end = nanoTime.getAsLong() + limitNanos;
    List<Group> led = replicas.groups().stream().filter(Group::leads).toList();
    List<CompletableFuture<?>> transfers = new ArrayList<>();
    for (Group group : led) {
      var planned = maps.map().group(group.number());
      if (group.leads() && planned != null) {
        long turn = Math.min(TURN_NANOS, limitNanos / 2 / led.size());
        List<String> successors = group.successors();
        if (!successors.isEmpty()) {
          awaitTurn(
              warmer.warm(group.number(), successors.get(0), Duration.ofNanos(turn / 2)), turn / 2);
        }
        CompletableFuture<Void> transfer =
            successors.isEmpty() ? toAny(planned.replicas(), group) : toBest(group, successors);
        transfers.add(transfer);
        awaitTurn(transfer, turn);
      }
    }
    await("moving leaders away", transfers, end - nanoTime.getAsLong());
  }

  private static void awaitTurn(CompletableFuture<Void> step, long nanos) {
    step.exceptionally(failure -> null).completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS).join();
  }

  /** To one that answers and has most of the log; to the next when that one fails. */
  private static CompletableFuture<Void> toBest(Group group, List<String> successors) {
    CompletableFuture<Void> done = CompletableFuture.failedFuture(new IllegalStateException());
    for (String successor : successors) {
      done =
          done.exceptionallyCompose(
              failure ->
                  group.leads()
                      ? group.transferLeadership(successor)
                      : CompletableFuture.completedFuture(null));
    }
    return done;
  }

  private CompletableFuture<Void> toAny(List<ReplicaRef> peers, Group group) {
    String target = other(peers);
    return target == null
        ? CompletableFuture.completedFuture(null)
        : group.transferLeadership(target);
  }

  /** The next peer after this node's, so that several stopping nodes do not all choose the same. */
  private @Nullable String other(List<ReplicaRef> peers) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).nodeId().equals(nodeId) && peers.size() > 1) {
        return peers.get((i + 1) % peers.size()).peerId();
      }
    }
    return null;
  }

  private static void await(String what, List<CompletableFuture<?>> steps, long limitNanos) {
    try {
      CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
          .get(Math.max(0, limitNanos), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      LOG.info("{} did not end in time; the stop goes on", what);
    } catch (ExecutionException e) {
      LOG.info("{} failed; the stop goes on: {}", what, String.valueOf(e.getCause()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
