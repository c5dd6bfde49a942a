package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.view.PinnedMoment.Pin;
import io.silkkv.v1.PinRequest;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds a {@link PinnedMoment} that shows all of some keys, attempt after attempt, until its call
 * ends.
 *
 * <p>An attempt pins each shard, and once all are pinned validates each, by the step {@code look}.
 * A key that was neither locked nor written in between had its pinned value between the two rounds.
 * From the second attempt on, leaders hold younger writes to the needed keys back. That only makes
 * attempts succeed: the second round proves them all the same.
 *
 * <p>A key that expires in between has changed, too, but only a read finds it out. A
 * <em>strict</em> opening cannot rely on that: it needs the TTL clocks to stand still, and holds
 * them if they do not.
 *
 * <p>Confined to the loop of its call.
 */
final class ViewOpening {
  /** A hold outlasts the attempt that renews it, unless a node fails. Then it is the harm. */
  private static final int FIRST_HOLD_MILLIS = 250;

  private static final int HOLD_DOUBLINGS = 3;
  private static final int PAUSE_DOUBLINGS = 4;

  /** After so many blind attempts it holds all writes of its shards. */
  private static final int WHOLE_SHARDS_FROM = 3;

  private final Pins pins;
  private final RangeSet<Slice> ranges;
  private final RangeSet<Slice> needed;
  private final long holdId;
  private final boolean strict;
  private final Set<String> holders = new TreeSet<>();
  private int failures;

  /** Failures in which a shard could vouch for no key, as after more writes than it remembers. */
  private int blind;

  private long holdsSinceNanos;
  private boolean holdsClocks;

  /**
   * @param ranges what is pinned
   * @param needed the part of it that must be valid
   * @param holdId of no other opening that is under way
   * @param strict whether no read may meet a key that has expired meanwhile
   */
  ViewOpening(
      Pins pins, RangeSet<Slice> ranges, RangeSet<Slice> needed, long holdId, boolean strict) {
    this.pins = pins;
    this.ranges = ranges;
    this.needed = needed;
    this.holdId = holdId;
    this.strict = strict;
  }

  CompletableFuture<PinnedMoment> run() {
    return attempt().whenComplete((moment, failure) -> free(failure != null));
  }

  /**
   * @param failed then any node may have a hold
   */
  private void free(boolean failed) {
    if (failed && failures > 0) {
      pins.map().nodes().forEach(node -> holders.add(node.nodeId()));
    }
    holders.forEach(node -> pins.node().free(node, holdId));
  }

  private CompletableFuture<PinnedMoment> attempt() {
    return take()
        .thenCompose(pinned ->
            pinned.pins().size() == 1 || !pinned.shows(needed)
                ? judge(pinned, TreeRangeSet.create())
                : pins.look(pinned.pins(), needed)
                    .thenCompose(since -> judge(pinned.without(since.changed()), since.aged())));
  }

  private CompletableFuture<PinnedMoment> judge(PinnedMoment moment, RangeSet<Slice> aged) {
    boolean needsClocks = strict && aged.asRanges().stream().anyMatch(needed::intersects);
    if (moment.shows(needed) && !needsClocks) {
      return CompletableFuture.completedFuture(moment);
    }
    holdsClocks |= needsClocks;
    RangeSet<Slice> valid = moment.valid();
    if (moment.pins().stream()
        .map(Pin::range)
        .anyMatch(range -> needed.intersects(range) && !valid.intersects(range))) {
      blind++;
    }
    pins.node().release(moment.pins());
    return again();
  }

  private CompletableFuture<PinnedMoment> take() {
    boolean wide = blind >= WHOLE_SHARDS_FROM;
    RangeSet<Slice> held = wide ? SliceRanges.wholeShards(pins.map(), needed, 0) : needed;
    PinRequest.Hold hold = hold();
    return pins.take(SliceRanges.plus(ranges, held), held, hold)
        .thenApply(moment -> {
          if (hold != null) {
            moment.pins().forEach(pin -> holders.add(pin.view().getNodeId()));
          }
          return moment;
        });
  }

  private PinRequest.@Nullable Hold hold() {
    if (failures == 0) {
      return null;
    }
    return PinRequest.Hold.newBuilder()
        .setId(holdId)
        .setAgeNanos(pins.now() - holdsSinceNanos)
        .setMillis(FIRST_HOLD_MILLIS << Math.min(failures - 1, HOLD_DOUBLINGS))
        .setClock(holdsClocks)
        .build();
  }

  /** Under a hold it pauses, so that older writes can end. */
  private CompletableFuture<PinnedMoment> again() {
    if (failures++ == 0) {
      holdsSinceNanos = pins.now();
      return attempt();
    }
    CompletableFuture<ViewOpening> paused = new CompletableFuture<>();
    Duration pause = Duration.ofMillis(1L << Math.min(failures - 2, PAUSE_DOUBLINGS));
    pins.node().timer().after(pause, () -> paused.complete(this));
    return paused.thenComposeAsync(ViewOpening::attempt, pins.loop());
  }
}
