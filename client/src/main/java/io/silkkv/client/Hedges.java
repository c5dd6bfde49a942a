package io.silkkv.client;

import io.silkkv.router.NodeInfo;
import io.silkkv.v1.ErrorDetail;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Decides which gets and batch gets are also sent to a second replica, and to which. Only a call's
 * first attempt is hedged, so a call has one hedge at most. Confined to the I/O thread.
 */
final class Hedges {
  /** How long hedges avoid a node that has failed a call, or a queue that has refused one. */
  static final long COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final boolean on;
  private final RetryBudget budget;
  private final LongSupplier nanoTime;
  private final NodeSelector nodes;
  private final BiConsumer<Attempt, NodeInfo> send;
  private final Map<ReadMode.Kind, SlowReads> gets = new EnumMap<>(ReadMode.Kind.class);
  private final Map<ReadMode.Kind, SlowReads> batchGets = new EnumMap<>(ReadMode.Kind.class);

  /**
   * When each node's cooldown ends. Holds the nodes that failed within one cooldown of the last.
   */
  private final Map<String, Long> cooldowns = new HashMap<>();

  /**
   * @param send repeats a slow attempt at a node
   */
  Hedges(
      boolean on,
      RetryBudget budget,
      NodeSelector nodes,
      LongSupplier nanoTime,
      ObjLongConsumer<Runnable> timer,
      BiConsumer<Attempt, NodeInfo> send) {
    this.on = on;
    this.budget = budget;
    this.nanoTime = nanoTime;
    this.nodes = nodes;
    this.send = send;
    for (ReadMode.Kind kind : ReadMode.Kind.values()) {
      gets.put(kind, new SlowReads(nanoTime, timer, this::hedge));
      batchGets.put(kind, new SlowReads(nanoTime, timer, this::hedge));
    }
  }

  /** Called for each attempt that is no hedge. */
  void began(Attempt attempt) {
    Operation<?> operation = attempt.operation();
    boolean get = operation instanceof GetOperation;
    if (!on || operation.attempts() > 1 || !(get || operation instanceof BatchGetOperation)) {
      return;
    }
    SlowReads ofKind = (get ? gets : batchGets).get(operation.readMode().kind());
    if (ofKind != null && attempt.shard().replicas().size() > 1) {
      budget.countRead();
      ofKind.watch(attempt);
    }
  }

  /** Called for each failure, of hedges too. */
  void failed(Attempt attempt, ErrorDetail failure) {
    boolean troubled =
        switch (RetryPolicy.advice(failure.getReason())) {
          case OTHER_NODE, OTHER_REPLICA, SECOND_OPINION, LATER -> true;
          case FAIL, NEW_ROUTE, NEW_SESSION -> false;
        };
    if (troubled) {
      long now = nanoTime.getAsLong();
      cooldowns.values().removeIf(end -> now - end >= 0);
      cooldowns.put(attempt.nodeId(), now + COOLDOWN_NANOS);
    }
  }

  private boolean isCoolingDown(String nodeId) {
    Long end = cooldowns.get(nodeId);
    return end != null && nanoTime.getAsLong() - end < 0;
  }

  private void hedge(Attempt slow) {
    if (!budget.allowsHedge()
        || slow.operation().isObsolete()
        || !slow.window().hasCapacity()
        || slow.window().refusedSince(nanoTime.getAsLong() - COOLDOWN_NANOS)) {
      return;
    }
    NodeInfo node =
        nodes.chooseSecond(
            slow.shard(), nodeId -> !nodeId.equals(slow.nodeId()) && !isCoolingDown(nodeId));
    if (node != null) {
      budget.payHedge();
      send.accept(slow, node);
    }
  }
}
