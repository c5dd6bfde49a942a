package io.silkkv.node.cluster.placement;

import io.silkkv.router.placement.Step;
import io.silkkv.v1.PlacementStep;

/** The planner's steps as operators see them. */
final class StepMessages {
  private StepMessages() {}

  static PlacementStep of(Step step) {
    PlacementStep.Builder message =
        PlacementStep.newBuilder().setAction(step.action()).setReason(step.reason());
    switch (step) {
      case Step.Split split -> message.setKind("split").setShardId(split.shardId());
      case Step.Merge merge -> message.setKind("merge").setShardId(merge.left());
      case Step.MoveShard move ->
          replicas(message, move.from(), move.to(), move.bytes()).setShardId(move.shardId());
      case Step.MoveGroup move ->
          replicas(message, move.from(), move.to(), move.bytes()).setGroup(move.group());
      case Step.Withdraw withdraw ->
          message.setKind("withdraw").setGroup(withdraw.group()).setFromNodeId(withdraw.node());
      case Step.HandOver handOver ->
          message.setKind("handover").setShardId(handOver.shardId()).setGroup(handOver.toGroup());
      case Step.TransferLeadership lead ->
          message
              .setKind("lead")
              .setGroup(lead.group())
              .setFromNodeId(lead.from())
              .setToNodeId(lead.to());
      case Step.Zone zone -> message.setKind("zone").setToNodeId(zone.node());
    }
    return message.build();
  }

  private static PlacementStep.Builder replicas(
      PlacementStep.Builder message, String from, String to, long bytes) {
    message.setFromNodeId(from).setToNodeId(to);
    return to.isEmpty()
        ? message.setKind("remove")
        : message.setKind(from.isEmpty() ? "add" : "move").setBytes(bytes);
  }
}
