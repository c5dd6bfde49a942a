package io.silkkv.node.control;

import io.silkkv.node.cluster.StatusSource;
import io.silkkv.node.health.Successors;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.ReplicaRef;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node does before a clean stop, so that the others notice little and the next start is
 * quick: leaderships move away, memtables are flushed. Both are favours with a time limit; the stop
 * is safe without them.
 */
public final class GracefulShutdown {

  /** Part of the time that moving leaders may take: with no other node up, it is all in vain. */
  private static final int TRANSFER_SHARE = 3;

  /** A transfer that takes longer does not hold up the next. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final String nodeId;
  private final ReplicaDirectory replicas;
  private final ShardMapHolder maps;
  private final StatusSource peers;
  private final Warmer warmer;
  private final ControlLoop loop;
  private final LongSupplier nanoTime;

  /** Fills the cache of a group's next leader. */
  public interface Warmer {
    CompletableFuture<Void> warm(long group, String peerId, Duration limit);
  }

  public GracefulShutdown(
      String nodeId,
      ReplicaDirectory replicas,
      ShardMapHolder maps,
      StatusSource peers,
      Warmer warmer,
      ControlLoop loop) {
    this.nodeId = nodeId;
    this.replicas = replicas;
    this.maps = maps;
    this.peers = peers;
    this.warmer = warmer;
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
    List<Group> led = replicas.groups().stream().filter(Group::leads).toList();
    List<NodeStatus> statuses = askSuccessors(led, Math.min(TURN_NANOS, limitNanos / 4));
    List<CompletableFuture<?>> transfers = new ArrayList<>();
    for (Group group : led) {
      var planned = maps.map().group(group.number());
      if (group.leads() && planned != null) {
        long turn = Math.min(TURN_NANOS, limitNanos / 2 / led.size());
        List<String> successors = Successors.bestFirst(group.successors(), statuses);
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

  /** What the nodes that could take over say within the time given. */
  private List<NodeStatus> askSuccessors(List<Group> led, long nanos) {
    Set<String> peerIds =
        led.stream().flatMap(group -> group.successors().stream()).collect(Collectors.toSet());
    List<CompletableFuture<Optional<NodeStatus>>> answers =
        maps.map().nodes().stream()
            .filter(node -> peerIds.contains(node.peerId()))
            .map(peers::status)
            .toList();
    awaitTurn(CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)), nanos);
    return answers.stream().flatMap(answer -> answer.getNow(Optional.empty()).stream()).toList();
  }

  private void awaitTurn(CompletableFuture<Void> step, long nanos) {
    try {
      loop.platform().await(step, Duration.ofNanos(nanos));
    } catch (ExecutionException | TimeoutException e) {
      // The next group's turn begins either way.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** To the first; to the next when that one fails. */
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

  private void await(String what, List<CompletableFuture<?>> steps, long limitNanos) {
    loop.awaitOrGoOn(
        what,
        CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new)),
        Duration.ofNanos(Math.max(0, limitNanos)));
  }
}
