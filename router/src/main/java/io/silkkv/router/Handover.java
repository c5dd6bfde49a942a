package io.silkkv.router;

/**
 * The pending transfer of a shard to another group on the same nodes.
 *
 * @param shardId the shard; the map shows it in its source until the handover is done
 * @param from number of the source group
 * @param to number of the target group
 * @param id version of the map that planned it
 */
public record Handover(long shardId, long from, long to, long id) {
  boolean involves(long group) {
    return from == group || to == group;
  }

  io.silkkv.v1.Handover toProto() {
    return io.silkkv.v1.Handover.newBuilder()
        .setShardId(shardId)
        .setFromGroup(from)
        .setToGroup(to)
        .setId(id)
        .build();
  }

  static Handover fromProto(io.silkkv.v1.Handover message) {
    return new Handover(
        message.getShardId(), message.getFromGroup(), message.getToGroup(), message.getId());
  }
}
