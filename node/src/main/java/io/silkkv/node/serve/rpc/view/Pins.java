package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.call.Footprint;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.view.PinnedMoment.Pin;
import io.silkkv.router.Limits;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.PinRequest;
import io.silkkv.v1.PinResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes, checks and reads pins for one admitted call, within its deadline and its memory. Futures
 * complete on the loop, and fail with {@link CallRefusedException}.
 */
record Pins(PinCalls node, PendingCall parent, Executor loop) {
  /**
   * What has happened to pinned shards since.
   *
   * @param aged the pins in which keys may have expired
   */
  record Since(RangeSet<Slice> changed, RangeSet<Slice> aged) {}

  ShardMap map() {
    return node.map().get();
  }

  long now() {
    return node.now();
  }

  /**
   * Pins ranges, each at its leader. Releases them if one fails. <b>Only a lone pin is sure to be
   * current</b>: of several, each needs a {@link #look}.
   *
   * @param needed keys whose present locks are awaited first, and which a hold covers
   */
  CompletableFuture<PinnedMoment> take(
      RangeSet<Slice> ranges, RangeSet<Slice> needed, PinRequest.@Nullable Hold hold) {
    ShardMap map = map();
    List<Range<Slice>> pieces = new ArrayList<>();
    for (Range<Slice> range : ranges.asRanges()) {
      SliceRanges.shards(map, range)
          .forEach(shard -> pieces.add(range.intersection(SliceRanges.of(shard))));
    }
    List<Supplier<CompletableFuture<StreamReply>>> calls = new ArrayList<>();
    for (Range<Slice> piece : pieces) {
      PinRequest.Take.Builder take =
          PinRequest.Take.newBuilder()
              .setRange(SliceRanges.toWire(piece))
              .addAllNeeded(SliceRanges.toWire(needed.subRangeSet(piece)));
      if (hold != null) {
        take.setHold(hold);
      } else {
        take.setUnconfirmed(pieces.size() > 1);
      }
      PinRequest.Builder request = PinRequest.newBuilder().setHeader(header()).setTake(take);
      calls.add(() -> send(StreamCall.newBuilder().setPin(request)));
    }
    return all(calls)
        .thenApply(this::taken)
        .thenCompose(some -> {
          // A leader may know of a split that this node does not.
          RangeSet<Slice> rest = SliceRanges.minus(ranges, some.pinned());
          return rest.isEmpty()
              ? CompletableFuture.completedFuture(some)
              : orRelease(some, take(rest, needed, hold).thenApply(some::plus));
        });
  }

  private PinnedMoment taken(List<StreamReply> replies) {
    List<Pin> pins = new ArrayList<>();
    ImmutableRangeSet.Builder<Slice> changed = ImmutableRangeSet.builder();
    for (StreamReply reply : replies) {
      if (reply.hasPin()) {
        PinResponse pin = reply.getPin();
        pins.add(new Pin(pin.getView(), SliceRanges.of(pin.getRange()), pin.getLeaseMillis()));
        pin.getChangedList().forEach(keys -> changed.add(SliceRanges.of(keys)));
      }
    }
    if (pins.size() < replies.size()) {
      node.release(pins);
      replies.forEach(Pins::checked);
    }
    return PinnedMoment.of(pins).without(changed.build());
  }

  /** Releases the pins if the work fails. */
  <T> CompletableFuture<T> orRelease(PinnedMoment pinned, CompletableFuture<T> work) {
    return work.whenComplete((result, failure) -> {
      if (failure != null) {
        node.release(pinned.pins());
      }
    });
  }

  /**
   * Asks the pins' nodes what has happened up to a moment after this call. Never fails: where there
   * is no answer within half the time that is left, all keys count as changed.
   *
   * @param needed in a busy shard other keys may count as changed although they are not
   */
  CompletableFuture<Since> look(List<Pin> pins, RangeSet<Slice> needed) {
    long deadline = now() + (parent.deadlineNanos() - now()) / 2;
    List<Supplier<CompletableFuture<StreamReply>>> calls = new ArrayList<>();
    pins.forEach(pin -> calls.add(() -> node.look(pin, needed, deadline - now())));
    return all(calls)
        .thenApply(replies -> {
          ImmutableRangeSet.Builder<Slice> changed = ImmutableRangeSet.builder();
          RangeSet<Slice> aged = TreeRangeSet.create();
          for (int i = 0; i < replies.size(); i++) {
            StreamReply reply = replies.get(i);
            if (reply.hasPin()) {
              reply.getPin().getChangedList().forEach(keys -> changed.add(SliceRanges.of(keys)));
              if (reply.getPin().getClockMoved()) {
                aged.add(pins.get(i).range());
              }
            } else {
              changed.add(pins.get(i).range());
            }
          }
          return new Since(changed.build(), aged);
        });
  }

  /**
   * A page from the pin in which the scan begins.
   *
   * @param ageNanos see {@code PinnedView}
   */
  CompletableFuture<ScanPage> page(PinnedMoment moment, ScanRequest scan, long ageNanos) {
    ScanRequest.Builder part =
        scan.toBuilder()
            .setHeader(header())
            .clearPin()
            .clearOpenView()
            .setView(aged(moment.pinOf(scan), ageNanos));
    return send(StreamCall.newBuilder().setScan(part))
        .thenApplyAsync(reply -> checked(reply).getScan(), loop);
  }

  /** The values of pinned keys, in their order. */
  CompletableFuture<BatchGetResponse> values(
      PinnedMoment moment, List<ByteString> keys, long ageNanos) {
    Map<Pin, List<Integer>> positions = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      Pin pin = moment.pinOf(ByteStrings.slice(keys.get(i)));
      positions.computeIfAbsent(pin, first -> new ArrayList<>()).add(i);
    }
    Values values = new Values(keys.size());
    List<Supplier<CompletableFuture<StreamReply>>> calls = new ArrayList<>();
    positions.forEach((pin, some) -> {
      BatchGetRequest.Builder part =
          BatchGetRequest.newBuilder().setHeader(header()).setView(aged(pin, ageNanos));
      some.forEach(i -> part.addKeys(keys.get(i)));
      calls.add(() ->
          send(StreamCall.newBuilder().setBatchGet(part))
              .thenApply(reply -> values.take(some, reply)));
    });
    return all(calls).thenApply(done -> values.response());
  }

  /** The values of a batch get while they come in. Those beyond its limit are dropped at once. */
  private final class Values {
    private final GetResponse[] values;
    private long bytes;

    Values(int count) {
      this.values = new GetResponse[count];
    }

    synchronized StreamReply take(List<Integer> positions, StreamReply reply) {
      BatchGetResponse some = checked(reply).getBatchGet();
      for (int i = 0; i < positions.size(); i++) {
        int size = some.getValues(i).getValue().size();
        bytes += size;
        if (bytes > Limits.REPLY_BYTES) {
          throw new CallRefusedException(CallErrors.replyTooLarge(bytes));
        }
        parent.reserveValues(Footprint.ofValue(size));
        values[positions.get(i)] = some.getValues(i);
      }
      return reply;
    }

    synchronized BatchGetResponse response() {
      return BatchGetResponse.newBuilder().addAllValues(List.of(values)).build();
    }
  }

  private static PinnedView aged(Pin pin, long ageNanos) {
    return pin.view().toBuilder().setAgeNanos(ageNanos).build();
  }

  RequestHeader header() {
    return RequestHeader.newBuilder().setBackground(parent.header().getBackground()).build();
  }

  static StreamReply checked(StreamReply reply) {
    if (reply.hasError()) {
      throw new CallRefusedException(reply.getError());
    }
    return reply;
  }

  /** Each call beyond the window follows an earlier one. */
  CompletableFuture<List<StreamReply>> all(List<Supplier<CompletableFuture<StreamReply>>> calls) {
    List<CompletableFuture<StreamReply>> replies = new ArrayList<>();
    for (Supplier<CompletableFuture<StreamReply>> call : calls) {
      int earlier = replies.size() - node.window();
      replies.add(
          earlier < 0
              ? call.get()
              : replies.get(earlier).thenComposeAsync(reply -> call.get(), loop));
    }
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .handleAsync(
            (done, failure) -> replies.stream().map(CompletableFuture::join).toList(), loop);
  }

  CompletableFuture<StreamReply> send(StreamCall.Builder call) {
    CompletableFuture<StreamReply> answer = new CompletableFuture<>();
    Consumer<StreamReply.Builder> answered = reply -> answer.complete(reply.build());
    if (parent.isAnswered() || parent.shedIfOver(now()) || !parent.hold()) {
      answered.accept(StreamReply.newBuilder().setError(CallErrors.deadlineAlreadyPassed()));
      return answer;
    }
    node.route()
        .accept(
            new PendingCall(call.build(), parent) {
              @Override
              protected void deliver(StreamReply.Builder reply) {
                if (hasTimeline()) {
                  parent.endsWith(this);
                }
                answered.accept(reply);
              }
            });
    return answer;
  }
}
