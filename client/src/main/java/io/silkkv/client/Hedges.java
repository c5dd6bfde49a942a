package io.silkkv.client;

import io.silkkv.router.NodeInfo;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Decides which gets and batch gets are also sent to a second replica, and to which. Only a call's
 * first attempt is hedged, so a call has one hedge at most. Confined to the I/O thread.
 */
final class Hedges {
  private final boolean on;
  private final HedgeBudget budget;
  private final RetryBudget extraLoad;
  private final NodeChoice nodes;
  private final BiConsumer<Attempt, NodeInfo> send;
  private final Map<ReadMode.Kind, SlowReads> gets = new EnumMap<>(ReadMode.Kind.class);
  private final Map<ReadMode.Kind, SlowReads> batchGets = new EnumMap<>(ReadMode.Kind.class);

  /**
   * @param percent hedges per hundred reads
   * @param send repeats a slow attempt at a node
   */
  Hedges(
      int percent,
      RetryBudget extraLoad,
      NodeChoice nodes,
      LongSupplier nanoTime,
      ObjLongConsumer<Runnable> timer,
      BiConsumer<Attempt, NodeInfo> send) {
    this.on = percent > 0;
    this.budget = new HedgeBudget(percent, nanoTime);
    this.extraLoad = extraLoad;
    this.nodes = nodes;
    this.send = send;
    for (ReadMode.Kind kind : ReadMode.Kind.values()) {
      gets.put(kind, new SlowReads(nanoTime, timer, this::hedge));
      batchGets.put(kind, new SlowReads(nanoTime, timer, this::hedge));
    }
  }

  /** Told of each attempt that is no hedge. */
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

  /** Told of each failure, of hedges too. */
  void failed(Attempt attempt, ErrorDetail failure) {
    boolean overloaded = failure.getReason() == Reason.OVERLOADED;
    // A leader that refuses writes is behind with its files: just when hedges help.
    if (overloaded && !attempt.operation().isWrite()) {
      budget.pause();
    }
    boolean troubled =
        switch (RetryPolicy.advice(failure.getReason())) {
          case OTHER_NODE, OTHER_REPLICA, SECOND_OPINION, LATER -> true;
          case FAIL, NEW_ROUTE, NEW_SESSION -> false;
        };
    if (troubled) {
      budget.rest(attempt.nodeId());
    }
  }

  private void hedge(Attempt slow) {
    if (!budget.allowsOne() || slow.operation().isObsolete() || !slow.window().hasRoom()) {
      return;
    }
    NodeInfo node =
        nodes.chooseSecond(
            slow.shard(), nodeId -> !nodeId.equals(slow.nodeId()) && !budget.rests(nodeId));
    if (node != null && extraLoad.allowsHedge()) {
      budget.spend();
      send.accept(slow, node);
    }
  }
}
