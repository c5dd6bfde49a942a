package io.silkkv.node.serve.rpc.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Plural;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.v1.Applied;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A batch get whose keys lie in several shards: one call per shard, whose values are put together
 * in the order of the request. The first part that fails fails the parent call. Only a limited
 * number of parts run at once: more than a worker's queue holds would fail in every attempt.
 * Thread-safe.
 */
final class BatchGather {
  private final PendingCall parent;
  private final List<Routing.KeyGroup> groups;
  private final BiConsumer<PendingCall, Shard> read;
  private final Executor loops;
  private final AtomicInteger started = new AtomicInteger();

  @GuardedBy("this")
  private final @Nullable GetResponse[] values;

  @GuardedBy("this")
  private int missing;

  @GuardedBy("this")
  private long bytes;

  /**
   * @param read starts a part in its shard
   */
  BatchGather(
      PendingCall parent,
      List<Routing.KeyGroup> groups,
      BiConsumer<PendingCall, Shard> read,
      Executor loops) {
    this.parent = parent;
    this.groups = groups;
    this.read = read;
    this.loops = loops;
    this.values = new GetResponse[parent.call().getBatchGet().getKeysCount()];
    this.missing = groups.size();
  }

  /** Starts this many parts. The answer of each then starts another. */
  void start(int window) {
    int first = Math.min(window, groups.size());
    started.set(first);
    groups.subList(0, first).forEach(this::startPart);
  }

  private void startPart(Routing.KeyGroup group) {
    if (!parent.isAnswered() && parent.hold()) {
      read.accept(part(group), group.shard());
    }
  }

  private void startNext() {
    int next = started.getAndIncrement();
    if (next < groups.size()) {
      Routing.KeyGroup group = groups.get(next);
      try {
        // Parts that memory answers would otherwise nest on one stack.
        loops.execute(() -> startPart(group));
      } catch (RejectedExecutionException stopping) {
        parent.fail(CallErrors.ofClosed(group.shard().shardId()));
      }
    }
  }

  /**
   * The call for the keys of one shard. It takes over a {@link PendingCall#hold} of the parent
   * call.
   */
  private PendingCall part(Routing.KeyGroup group) {
    BatchGetRequest request = parent.call().getBatchGet();
    // The shard that the caller named, if any, was checked; each part finds its own.
    BatchGetRequest.Builder keys =
        BatchGetRequest.newBuilder()
            .setHeader(
                RequestHeader.newBuilder()
                    .setHops(parent.header().getHops())
                    .setBackground(parent.header().getBackground())
                    .setReadValue(parent.header().getReadValue())
                    .setMaxAgeMillis(parent.header().getMaxAgeMillis()));
    for (int position : group.positions()) {
      keys.addKeys(request.getKeys(position));
    }
    StreamCall call = StreamCall.newBuilder().setBatchGet(keys).build();
    return new PendingCall(call, parent) {
      @Override
      protected void deliver(StreamReply.Builder reply) {
        try {
          take(this, group.positions(), reply);
          startNext();
        } catch (CallRefusedException e) {
          parent.fail(e.error());
        }
      }
    };
  }

  private void take(PendingCall part, List<Integer> positions, StreamReply.Builder reply) {
    ErrorDetail fault = reply.hasError() ? reply.getError() : checkCount(positions.size(), reply);
    if (fault != null) {
      parent.endsWith(part);
      parent.fail(fault);
      return;
    }
    @Nullable GetResponse[] all;
    synchronized (this) {
      for (int i = 0; i < positions.size(); i++) {
        GetResponse value = reply.getBatchGet().getValues(i);
        bytes += value.getValue().size();
        if (bytes > Limits.REPLY_BYTES) {
          throw new CallRefusedException(CallErrors.replyTooLarge(bytes));
        }
        parent.reserveValues(Footprint.ofValue(value.getValue().size()));
        values[positions.get(i)] = value;
      }
      missing--;
      if (missing > 0) {
        return;
      }
      all = values.clone();
    }
    parent.endsWith(part);
    GetPath.answer(parent, all);
  }

  private static @Nullable ErrorDetail checkCount(int expected, StreamReply.Builder reply) {
    int count = reply.getBatchGet().getValuesCount();
    return count == expected
        ? null
        : KvErrors.detail(
            Reason.INTERNAL,
            Applied.NEVER,
            "a node answered " + Plural.of(count, "value") + " for " + Plural.of(expected, "key"));
  }
}
