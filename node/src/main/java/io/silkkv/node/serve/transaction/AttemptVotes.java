package io.silkkv.node.serve.transaction;

import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.Locked;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Refused;
import io.silkkv.raftsm.command.CommandResult.Rejected;
import io.silkkv.raftsm.command.CommandResult.Repeated;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.v1.Applied;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The answers of one attempt's parts, in terms of the whole request, and what follows from them.
 * Confined to the event loop of the call.
 */
final class AttemptVotes {

  private static final int NONE = Integer.MAX_VALUE;

  private final TransactionPlan plan;
  private final Map<Integer, Answer> byPart = new TreeMap<>();

  /** The lowest index of a condition that is known to fail. */
  private int failedCondition = NONE;

  /** Whether some part has not come to test its conditions. */
  private boolean interrupted;

  AttemptVotes(TransactionPlan plan) {
    this.plan = plan;
  }

  void add(int part, Answer answer) {
    assert !byPart.containsKey(part) : "an attempt asks each part once";
    Answer vote = plan.parts().get(part).inRequest(answer);
    byPart.put(part, vote);
    interrupted |= !hasTested(vote);
    ConditionFailed failed = vote.as(ConditionFailed.class);
    if (failed != null) {
      failedCondition = Math.min(failedCondition, failed.index());
    }
  }

  /** In key order. */
  Map<Integer, Answer> byPart() {
    return byPart;
  }

  /**
   * Whether a part is still worth asking. After a rejected update it is, because a failed condition
   * would outrank that.
   */
  boolean needs(int part) {
    return !interrupted
        && !byPart.containsKey(part)
        && (failedCondition == NONE || mayFailEarlier(part));
  }

  private boolean mayFailEarlier(int part) {
    return plan.options().exact() && plan.parts().get(part).testsBefore(failedCondition);
  }

  /** Whether all that were asked have said yes. */
  boolean areYes() {
    return byPart.values().stream().allMatch(vote -> vote.is(Prepared.class));
  }

  /** The spans of the parts that hold locks, or may. */
  List<PartSpan> held() {
    return byPart.entrySet().stream()
        .filter(vote -> vote.getValue().is(Prepared.class) || isUnknown(vote.getValue()))
        .map(vote -> plan.spans().get(vote.getKey()))
        .toList();
  }

  /**
   * The most final of the reasons why the attempt has failed. A failed condition counts only once
   * those before it are tested, so that boundaries do not decide which one the caller hears of.
   */
  Answer strongestNo() {
    boolean isFirst =
        IntStream.range(0, plan.parts().size())
            .filter(this::mayFailEarlier)
            .allMatch(part -> byPart.containsKey(part) && hasTested(byPart.get(part)));
    return byPart.values().stream()
        .filter(vote -> isFirst || !vote.is(ConditionFailed.class))
        .min(Comparator.comparingInt(AttemptVotes::rank).thenComparingInt(AttemptVotes::index))
        .orElseThrow();
  }

  static boolean isUnknown(Answer vote) {
    return vote instanceof Answer.Failed failed && failed.error().getApplied() != Applied.NEVER;
  }

  private static boolean hasTested(Answer vote) {
    return vote.is(Prepared.class) || vote.is(Rejected.class) || vote.is(ConditionFailed.class);
  }

  private static int rank(Answer vote) {
    if (vote.is(Repeated.class) || vote.is(SessionExpired.class)) {
      return 0;
    } else if (vote.is(ConditionFailed.class)) {
      return 1;
    } else if (vote.is(Prepared.class)) {
      return 5;
    } else if (vote.is(Rejected.class)) {
      // It counts only when all conditions hold.
      return 4;
    }
    return vote.is(Locked.class) || vote.is(Refused.class) || isUnknown(vote) ? 3 : 2;
  }

  private static int index(Answer vote) {
    ConditionFailed failed = vote.as(ConditionFailed.class);
    Rejected rejected = vote.as(Rejected.class);
    if (failed != null) {
      return failed.index();
    }
    return rejected == null ? 0 : rejected.index();
  }
}
