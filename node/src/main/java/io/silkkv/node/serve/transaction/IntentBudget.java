package io.silkkv.node.serve.transaction;

import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.queue.Caller;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Admits a prepare to the log only while its shard and this node have memory for its intent.
 *
 * <p>Intents stay for as long as one of their groups lacks a majority, and must not take the memory
 * of transactions that can finish. So the transactions within any set of groups may hold only as
 * much as is still free. Those that wait for a group stop at half of the limit, and the rest serves
 * those that do not need that group.
 *
 * <p>Thread-safe. Concurrent callers may exceed a limit by one prepare each, and a commit with
 * several parts in a shard by its own size.
 */
public final class IntentBudget {
  private static final int RETRY_MILLIS = 20;

  private final Supplier<ShardMap> map;
  private final ReplicaDirectory replicas;

  /**
   * Bytes of intents by their groups, for each memory that is a quarter full. Replaced by {@link
   * #survey}.
   */
  private volatile Map<IntentMemory, Map<Set<Long>, Long>> holdings = Map.of();

  public IntentBudget(Supplier<ShardMap> map, ReplicaDirectory replicas) {
    this.map = map;
    this.replicas = replicas;
  }

  /** Like {@link Replica#proposeFor}. A prepare that finds no memory fails as an overload. */
  public CompletableFuture<CommandResult> propose(Replica replica, Command command, Caller caller) {
    if (!(command.step() instanceof Prepare prepare)) {
      return replica.proposeFor(caller, command);
    }
    IntentMemory shard = replica.intentMemory();
    if (!admits(shard, replica, prepare)) {
      return refusal("shard " + replica.shardId(), shard);
    } else if (!admits(shard.node(), replica, prepare)) {
      return refusal("the node that leads shard " + replica.shardId(), shard.node());
    }
    CompletableFuture<CommandResult> vote = replica.proposeFor(caller, command);
    long reserved = Intent.heapBytesOf(command, prepare);
    shard.add(reserved);
    var _ = vote.whenComplete((result, failure) -> shard.add(-reserved));
    return vote;
  }

  private boolean admits(IntentMemory memory, Replica replica, Prepare prepare) {
    if (!isHalfFull(memory)) {
      return true;
    }
    long own = earlierPartsBytes(replica, prepare);
    if (own > 0) {
      // A large commit must not be refused for the size of its own earlier parts.
      return memory.freeBytes() + own > 0;
    }
    Set<Long> groups = groups(prepare.spans());
    long ofOtherGroups =
        holdings.getOrDefault(memory, Map.of()).entrySet().stream()
            .filter(held -> !groups.containsAll(held.getKey()))
            .mapToLong(Map.Entry::getValue)
            .sum();
    return Math.max(0, memory.usedBytes() - ofOtherGroups) < memory.freeBytes();
  }

  private static long earlierPartsBytes(Replica replica, Prepare prepare) {
    return prepare.part() == 0
        ? 0
        : replica.intents().stream()
            .filter(held -> held.attempt().equals(prepare.attempt()))
            .mapToLong(Intent::heapBytes)
            .sum();
  }

  private static boolean isHalfFull(IntentMemory memory) {
    return memory.usedBytes() >= memory.freeBytes();
  }

  private static CompletableFuture<CommandResult> refusal(String holder, IntentMemory memory) {
    return CompletableFuture.failedFuture(
        ProposalException.retryAfter(
            ProposalException.Reason.OVERLOADED,
            RETRY_MILLIS,
            holder
                + " holds "
                + (memory.usedBytes() >> 10)
                + " KiB of unfinished transactions; retry later"));
  }

  /** Finds out which groups the memory is held for. Call it periodically, from one thread. */
  public void survey() {
    Map<IntentMemory, Map<Set<Long>, Long>> found = new HashMap<>();
    for (Replica replica : replicas.withIntents()) {
      IntentMemory shard = replica.intentMemory();
      for (IntentMemory memory : List.of(shard, shard.node())) {
        // Earlier than it is needed, because prepares in flight fill a memory at any moment.
        if (3 * memory.usedBytes() >= memory.freeBytes()) {
          Map<Set<Long>, Long> held = found.computeIfAbsent(memory, each -> new HashMap<>());
          replica
              .intents()
              .forEach(intent -> held.merge(groups(intent.spans()), intent.heapBytes(), Long::sum));
        }
      }
    }
    holdings = found;
  }

  private Set<Long> groups(List<PartSpan> spans) {
    ShardMap now = map.get();
    Set<Long> groups = new HashSet<>();
    for (PartSpan span : spans) {
      groups.add(
          now.find(UnsafeByteOperations.unsafeWrap(span.first().toByteBuffer())).groupNumber());
    }
    return groups;
  }
}
