package io.silkkv.node.serve.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.StreamReply;
import org.jspecify.annotations.Nullable;

/** What a shard, or a whole transaction, has answered. */
public sealed interface Answer {
  /**
   * A result of the log.
   *
   * @param end behind the keys of the shard that gave it; empty when there is no such key
   */
  record Logged(CommandResult result, Slice end) implements Answer {
    Logged(CommandResult result) {
      this(result, Slice.EMPTY);
    }
  }

  /** No result. The error tells whether there may be one in the log. */
  record Failed(ErrorDetail error) implements Answer {}

  static Answer of(StreamReply reply) {
    if (!reply.hasPart()) {
      return new Failed(reply.getError());
    }
    return new Logged(
        ResultCodec.decode(reply.getPart().getResult().toByteArray()),
        Slice.wrap(reply.getPart().getEnd().toByteArray()));
  }

  /** Its result, if that is of a kind; else null. */
  default <R extends CommandResult> @Nullable R as(Class<R> kind) {
    return this instanceof Logged logged && kind.isInstance(logged.result())
        ? kind.cast(logged.result())
        : null;
  }

  default boolean is(Class<? extends CommandResult> kind) {
    return as(kind) != null;
  }
}
