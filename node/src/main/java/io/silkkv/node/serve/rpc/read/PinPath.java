package io.silkkv.node.serve.rpc.read;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.pin.LeasedView;
import io.silkkv.node.serve.pin.PinnedState;
import io.silkkv.node.serve.pin.PinnedViews;
import io.silkkv.node.serve.rpc.call.ByteStrings;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.view.SliceRanges;
import io.silkkv.node.serve.rpc.view.WriteHolds;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.node.serve.rpc.wait.LockWaits;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Locks.Held;
import io.silkkv.raftsm.transaction.RecentChanges;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.PinRequest;
import io.silkkv.v1.PinResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.StreamReply;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of a view that some node coordinates: it pins its shard, and tells which keys may
 * no longer be as the pin shows them. Thread-safe; nothing here reads a file.
 */
public record PinPath(
    ReadSites reads,
    CallWork work,
    LockWaits locks,
    PinnedViews views,
    WriteHolds holds,
    Forwarder forwarder) {
  /** More locks than this are not named one by one. */
  private static final int MAX_LOCKS = 256;

  /** Nor more writes than this: a slow view meets more of them, and would become ever slower. */
  private static final int MAX_WRITES = 64;

  public void step(PendingCall call) {
    PinRequest request = call.call().getPin();
    switch (request.getStepCase()) {
      case TAKE -> take(call, request.getTake());
      case LOOK -> {
        if (isFor(call, request.getLook().getView().getNodeId())) {
          look(call, request.getLook());
        }
      }
      case FREE -> {
        if (isFor(call, request.getFree().getNodeId())) {
          holds.free(request.getFree().getId());
          answer(call, PinResponse.newBuilder());
        }
      }
      case STEP_NOT_SET -> call.fail(CallErrors.badField("step", "set take, look or free"));
    }
  }

  private boolean isFor(PendingCall call, String nodeId) {
    if (!forwarder.isHere(nodeId)) {
      forwarder.forwardTo(call, nodeId);
    }
    return forwarder.isHere(nodeId);
  }

  private void take(PendingCall call, PinRequest.Take take) {
    KeyRange asked = take.getRange();
    if (!KeyOrder.isBefore(asked.getStart(), asked.getEnd())) {
      call.fail(CallErrors.badField("range", "it is empty"));
      return;
    }
    Shard shard = work.locator().map().find(asked.getStart());
    Shard part =
        new Shard(
            shard.shardId(),
            asked.getStart(),
            KeyOrder.smallerEnd(asked.getEnd(), shard.end()),
            shard.epoch(),
            shard.replicas(),
            shard.groupId(),
            null);
    RangeSet<Slice> needed =
        SliceRanges.fromWire(take.getNeededList()).subRangeSet(SliceRanges.of(part));
    // Once: a call that waits for a lock comes here again and again.
    Replica leader = take.hasHold() && call.retries() == 0 ? reads.leaderHere(shard) : null;
    if (leader != null && !needed.isEmpty()) {
      holds.hold(take.getHold(), needed, work.now());
      if (take.getHold().getClock()) {
        holds.holdClock(take.getHold(), shard, leader.clockPauses(), work.now());
      }
    }
    Consumer<ReadSite> read =
        site -> {
          List<Held> inTheWay = locksOn(site.replica(), needed);
          if (inTheWay.isEmpty()) {
            pin(call, site, part, needed);
          } else if (work.admit(call)) {
            locks.read(inTheWay, call, shard.shardId(), () -> pin(call, site, part, needed));
          }
        };
    if (take.getUnconfirmed()) {
      reads.whenLeading(call, shard, read);
    } else {
      reads.whenReadable(call, shard, read);
    }
  }

  /** In this order, each lock that the state has is either found or among the later changes. */
  private void pin(PendingCall call, ReadSite site, Shard part, RangeSet<Slice> needed) {
    Replica replica = site.replica();
    RecentChanges.Mark mark = replica.changes().mark();
    RangeSet<Slice> changed = locked(replica, SliceRanges.of(part), needed);
    PinnedState pin;
    try {
      pin = new PinnedState(replica, part, mark);
    } catch (RuntimeException e) {
      mark.close();
      throw e;
    }
    if (!views.keep(pin, null, "")) {
      call.fail(CallErrors.tooManyViews());
      return;
    }
    changed.addAll(changes(pin, pin.view(), needed));
    if (site.lostBefore(part.end()) || call.isAnswered()) {
      views.end(pin);
      work.locator().moved(call, part.shardId());
      return;
    }
    views.giveBack(pin);
    answer(
        call,
        PinResponse.newBuilder()
            .setView(PinnedView.newBuilder().setNodeId(forwarder.nodeId()).setId(pin.id()))
            .setLeaseMillis((int) views.leaseMillis())
            .setRange(SliceRanges.toWire(SliceRanges.of(part)))
            .addAllChanged(SliceRanges.toWire(changed.subRangeSet(SliceRanges.of(part)))));
  }

  private static RangeSet<Slice> locked(
      Replica replica, Range<Slice> range, RangeSet<Slice> needed) {
    RangeSet<Slice> all = TreeRangeSet.create(List.of(range));
    List<Held> held = locksOn(replica, all);
    if (held.size() > MAX_LOCKS) {
      return locksOn(replica, needed).isEmpty() ? SliceRanges.minus(all, needed) : all;
    }
    return TreeRangeSet.create(held.stream().map(lock -> range(lock.key(), lock.end())).toList());
  }

  /** Those in the way of a read. */
  static List<Held> locksOn(Replica replica, RangeSet<Slice> keys) {
    if (replica.locks().isEmpty()) {
      return List.of();
    }
    Slice last = ByteStrings.slice(Limits.BEHIND_ALL_KEYS);
    return replica
        .locks()
        .heldAgainst(
            new Access(
                keys.asRanges().stream()
                    .map(range ->
                        new Access.Keys(
                            range.lowerEndpoint(),
                            range.hasUpperBound() ? range.upperEndpoint() : last,
                            false))
                    .toList()));
  }

  /** Only a replica that still leads the same keys can tell that nothing else has changed. */
  private void look(PendingCall call, PinRequest.Look look) {
    PinnedView named = look.getView();
    LeasedView kept = views.take(named.getId());
    if (kept != null) {
      views.giveBack(kept);
    }
    if (!(kept instanceof PinnedState pin)) {
      call.fail(CallErrors.viewExpired(views.leaseMillis()));
      return;
    }
    reads.whenConfirmed(
        call,
        pin.replica(),
        () -> {
          if (views.take(named.getId()) == null) {
            call.fail(CallErrors.viewExpired(views.leaseMillis()));
            return;
          }
          try (ReadView now = pin.replica().engine().view()) {
            answer(
                call,
                PinResponse.newBuilder()
                    .addAllChanged(
                        SliceRanges.toWire(
                            changes(pin, now, SliceRanges.fromWire(look.getNeededList()))))
                    .setClockMoved(pin.lookAt(now)));
          } finally {
            views.giveBack(pin);
          }
        });
  }

  /** The keys of a pin that were written or prepared up to a later view, or given away. */
  private static RangeSet<Slice> changes(PinnedState pin, ReadView later, RangeSet<Slice> needed) {
    Range<Slice> range = SliceRanges.of(pin.shard());
    List<Access.Keys> written = pin.writtenUntil(later);
    RangeSet<Slice> changed = TreeRangeSet.create();
    if (written == null) {
      changed.add(range);
    } else if (written.size() <= MAX_WRITES) {
      written.forEach(keys -> changed.add(range(keys.first(), keys.end())));
    } else {
      changed.addAll(SliceRanges.minus(SliceRanges.setOf(span(written)), needed));
      written.stream()
          .filter(keys -> keys.end() != null || needed.contains(keys.first()))
          .forEach(keys -> changed.add(range(keys.first(), keys.end())));
    }
    Slice end = pin.replica().end();
    if (end != null) {
      changed.add(Range.atLeast(end));
    }
    return changed.subRangeSet(range);
  }

  /** From the first key of any write to the last such key. */
  private static Range<Slice> span(List<Access.Keys> written) {
    List<Slice> firsts = written.stream().map(Access.Keys::first).toList();
    return range(Collections.min(firsts), null).span(range(Collections.max(firsts), null));
  }

  /**
   * @param end null for one key
   */
  private static Range<Slice> range(Slice first, @Nullable Slice end) {
    return end == null
        ? SliceRanges.ofKey(ByteStrings.byteString(first))
        : SliceRanges.of(ByteStrings.byteString(first), ByteStrings.byteString(end));
  }

  private static void answer(PendingCall call, PinResponse.Builder response) {
    call.answer(StreamReply.newBuilder().setPin(response));
  }
}
