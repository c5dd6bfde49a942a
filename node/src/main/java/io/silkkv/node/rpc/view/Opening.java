package io.silkkv.node.rpc.view;

import com.google.common.collect.RangeSet;
import io.silkkv.engine.api.Slice;
import io.silkkv.v1.PinRequest;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds a {@link Moment} that shows all of some keys, attempt after attempt, until its call ends.
 *
 * <p>An attempt pins each shard, and once all are pinned looks at each again. A key that was
 * neither locked nor written in between had its pinned value between the two rounds. From the
 * second attempt on, leaders hold younger writes to the needed keys back. That only makes attempts
 * succeed: the second round proves them all the same.
 *
 * <p>Confined to the loop of its call.
 */
final class Opening {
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
  private final Set<String> holders = new TreeSet<>();
  private int failures;

  /** Failures in which a shard could vouch for no key, as after more writes than it remembers. */
  private int blind;

  private long holdsSinceNanos;

  /**
   * @param ranges what is pinned
   * @param needed the part of it that must be valid
   * @param holdId of no other opening that is under way
   */
  Opening(Pins pins, RangeSet<Slice> ranges, RangeSet<Slice> needed, long holdId) {
    this.pins = pins;
    this.ranges = ranges;
    this.needed = needed;
    this.holdId = holdId;
  }

  CompletableFuture<Moment> run() {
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

  private CompletableFuture<Moment> attempt() {
    return take()
        .thenCompose(this::proven)
        .thenCompose(
            moment -> {
              if (moment.shows(needed)) {
                return CompletableFuture.completedFuture(moment);
              }
              if (moment.pins().stream().anyMatch(pin -> !moment.valid().intersects(pin.range()))) {
                blind++;
              }
              pins.node().release(moment.pins());
              return again();
            });
  }

  private CompletableFuture<Moment> proven(Moment first) {
    if (first.pins().size() == 1 || !first.shows(needed)) {
      return CompletableFuture.completedFuture(first);
    }
    return pins.look(first.pins())
        .thenCompose(
            since -> {
              Moment moment = first.without(since.changed());
              return since.clockMoved() && moment.shows(needed)
                  ? pinnedAgain(moment)
                  : CompletableFuture.completedFuture(moment);
            });
  }

  /**
   * No hold stops an expiry, and another shard's pin may show a write that it has caused. So the
   * keys are pinned once more, in the middle of a time without writes.
   */
  private CompletableFuture<Moment> pinnedAgain(Moment first) {
    return take()
        .thenCompose(
            second ->
                pins.look(first.pins())
                    .thenApply(
                        since ->
                            second.without(since.changed()).without(first.valid().complement())))
        .whenComplete((moment, failure) -> pins.node().release(first.pins()));
  }

  private CompletableFuture<Moment> take() {
    boolean wide = blind >= WHOLE_SHARDS_FROM;
    RangeSet<Slice> held = wide ? Ranges.wholeShards(pins.map(), needed, 0) : needed;
    PinRequest.Hold hold = hold();
    return pins.take(Ranges.plus(ranges, held), held, hold)
        .thenApply(
            moment -> {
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
        .build();
  }

  /** Under a hold it pauses, so that older writes can end. */
  private CompletableFuture<Moment> again() {
    if (failures++ == 0) {
      holdsSinceNanos = pins.now();
      return attempt();
    }
    CompletableFuture<Opening> paused = new CompletableFuture<>();
    Duration pause = Duration.ofMillis(1L << Math.min(failures - 2, PAUSE_DOUBLINGS));
    pins.node().timer().after(pause, () -> paused.complete(this));
    return paused.thenComposeAsync(Opening::attempt, pins.loop());
  }
}
