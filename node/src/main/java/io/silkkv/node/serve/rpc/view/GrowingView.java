package io.silkkv.node.serve.rpc.view;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallRefusedException;
import io.silkkv.node.serve.rpc.view.PinnedMoment.Pin;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.ScanPage;
import io.silkkv.v1.ScanRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The view of a function, which may read any keys. It begins without pins. Whenever a read needs a
 * key that its moment does not show, it moves on to a later moment that does. If what the run has
 * read so far is no longer true then, the run is outdated, and the next one begins at that moment.
 *
 * <p>Its calls take turns. All fields but the queue belong to the call whose turn it is.
 */
final class GrowingView extends View {
  /** Of pins that fail within one call. */
  private static final int TRIES = 3;

  /** A run that has lasted so long, apart from its moves, is too dear to lose again. */
  private static final long LONG_RUN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A small read names its keys to a new pin, which then awaits their locks. A larger one first
   * tries without.
   */
  private static final long NAMED_BYTES = 1024;

  private final ViewScope reach;

  @GuardedBy("this")
  private CompletableFuture<?> lastTurn = CompletableFuture.allOf();

  /** Whether this run has read a key that may expire. */
  private boolean readTtl;

  private boolean outdated;

  /** When this run began, put off by the time that its moves have taken. */
  private long runBeganNanos;

  /** Whether the next read first moves to a moment that shows all keys around the earlier ones. */
  private boolean anticipates;

  /** Whether a pin has failed. */
  private boolean broken;

  /** How often that has happened. Expiries can cause it again and again. */
  private int breaks;

  /**
   * A read.
   *
   * @param target what it may read
   * @param eager whether it will read all of that, so that it is better made valid first
   * @param stretch what it has read
   */
  private record Read<T>(
      ReadKeys target,
      boolean eager,
      Function<PinnedMoment, CompletableFuture<T>> from,
      Function<T, ReadKeys> stretch) {}

  GrowingView(PinCalls node, long openedNanos, ViewScope reach) {
    super(node, openedNanos);
    this.reach = reach;
    this.runBeganNanos = openedNanos;
  }

  /**
   * Ends the run, and begins the next.
   *
   * @param rename gives the view a new id, which shuts the calls of the old run out
   */
  CompletableFuture<Long> nextRun(Pins pins, Supplier<Long> rename) {
    return inTurn(
        pins,
        () -> {
          reach.nextRun();
          anticipates = pins.now() - runBeganNanos > LONG_RUN_NANOS;
          runBeganNanos = pins.now();
          readTtl = false;
          outdated = false;
          return CompletableFuture.completedFuture(rename.get());
        });
  }

  @Override
  CompletableFuture<BatchGetResponse> values(Pins pins, long run, List<ByteString> keys) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(BatchGetResponse.getDefaultInstance());
    }
    ReadKeys target = new ReadKeys.Batch(keys);
    Function<BatchGetResponse, ReadKeys> stretch =
        found -> {
          readTtl |= found.getValuesList().stream().anyMatch(v -> v.getMillisLeft() != 0);
          return target;
        };
    return inRun(
        pins,
        run,
        new Read<>(target, true, moment -> pins.values(moment, keys, ageNanos()), stretch));
  }

  @Override
  CompletableFuture<ScanPage> page(Pins pins, ScanRequest scan) {
    boolean whole = scan.getLimit() == 0;
    Function<ScanPage, ReadKeys> stretch =
        page -> {
          readTtl |=
              page.getCount() > 0
                  || page.getEntriesList().stream().anyMatch(entry -> entry.getMillisLeft() != 0);
          return new ReadKeys.Stretch(moment().stretch(scan, page));
        };
    return inRun(
        pins,
        scan.getView().getId(),
        new Read<>(
            new ReadKeys.Stretch(
                whole ? SliceRanges.of(scan) : SliceRanges.head(pins.map(), scan, 1)),
            whole,
            moment -> pins.page(moment, scan, ageNanos()),
            stretch));
  }

  private synchronized <T> CompletableFuture<T> inTurn(
      Pins pins, Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> turn =
        lastTurn.handle((result, failure) -> work).thenComposeAsync(Supplier::get, pins.loop());
    // Not the turn itself, which would keep its page on the heap.
    lastTurn = turn.handle((result, failure) -> true);
    return turn;
  }

  private <T> CompletableFuture<T> inRun(Pins pins, long run, Read<T> read) {
    return inTurn(
        pins,
        () -> {
          if (outdated || run != id()) {
            throw new CallRefusedException(CallErrors.viewOutdated());
          }
          return read(pins, read, TRIES);
        });
  }

  private <T> CompletableFuture<T> read(Pins pins, Read<T> read, int tries) {
    long began = pins.now();
    return (anticipates
            ? anticipate(pins).thenCompose(tried -> prepare(pins, read))
            : prepare(pins, read))
        .whenComplete((moment, failure) -> runBeganNanos += pins.now() - began)
        .thenCompose(moment -> readFrom(moment, pins, read, tries));
  }

  /**
   * Before a run has read anything. It does without if that fails: a shard that is down may be one
   * that the function never reads.
   */
  private CompletableFuture<?> anticipate(Pins pins) {
    anticipates = false;
    RangeSet<Slice> family = reach.family();
    RangeSet<Slice> shards = SliceRanges.wholeShards(pins.map(), family, 0);
    return new ViewOpening(pins, shards, family, id(), breaks > 1)
        .run()
        .thenAccept(next -> {
          var _ = reach.widen(pins.map(), family);
          broken = false;
          replace(next);
        })
        .handle((moved, failure) -> failure == null);
  }

  private CompletableFuture<PinnedMoment> prepare(Pins pins, Read<?> read) {
    ReadKeys target = read.target();
    if (broken) {
      return reopen(pins, target.ranges());
    } else if (target.areShownBy(moment())) {
      return CompletableFuture.completedFuture(moment());
    }
    CompletableFuture<Boolean> pinned =
        target.lieIn(moment().pinned())
            ? CompletableFuture.completedFuture(true)
            : extend(pins, read);
    return pinned.thenCompose(all ->
        all && (!read.eager() || target.areShownBy(moment()))
            ? CompletableFuture.completedFuture(moment())
            : reopen(pins, target.ranges()));
  }

  private <T> CompletableFuture<T> readFrom(
      PinnedMoment moment, Pins pins, Read<T> read, int tries) {
    CompletableFuture<T> result = read.from().apply(moment);
    return result
        .handle((found, failure) -> failure)
        .thenCompose(failure -> {
          if (failure != null) {
            broken = isOfThePin(failure);
            breaks += broken ? 1 : 0;
            return broken && tries > 1 ? read(pins, read, tries - 1) : result;
          }
          ReadKeys stretch = read.stretch().apply(result.join());
          if (stretch.areShownBy(moment)) {
            reach.read(pins.map(), stretch);
            return result;
          }
          return reopen(pins, SliceRanges.plus(read.target().ranges(), stretch.ranges()))
              .thenCompose(next -> readFrom(next, pins, read, tries));
        });
  }

  /**
   * Pins further shards beside those that it has. A single new pin is itself the moment, so only
   * the others need to be validated.
   *
   * @return false, and nothing has changed, if the run's reads would not be valid then
   */
  private CompletableFuture<Boolean> extend(Pins pins, Read<?> read) {
    PinnedMoment old = moment();
    RangeSet<Slice> missing =
        SliceRanges.minus(reach.widen(pins.map(), read.target().shards(pins.map())), old.pinned());
    boolean named = read.eager() && read.target().bytes() <= NAMED_BYTES;
    RangeSet<Slice> needed = named ? read.target().ranges() : TreeRangeSet.create();
    return pins.take(missing, needed, null)
        .thenCompose(more -> {
          PinnedMoment all = old.plus(more);
          List<Pin> earlier = more.pins().size() == 1 ? old.pins() : all.pins();
          return pins.look(earlier, SliceRanges.plus(reach.keysRead(), needed))
              .thenApply(since -> {
                boolean holds = keepsReads(all, since);
                if (holds) {
                  show(all.without(since.changed()));
                } else {
                  node.release(more.pins());
                }
                return holds;
              });
        });
  }

  /** Moves to a moment that shows the target, and all that any run has read. */
  private CompletableFuture<PinnedMoment> reopen(Pins pins, RangeSet<Slice> target) {
    RangeSet<Slice> ranges = reach.widen(pins.map(), target);
    List<Pin> used =
        moment().pins().stream().filter(pin -> reach.keysRead().intersects(pin.range())).toList();
    return new ViewOpening(pins, ranges, reach.need(pins.map(), target), id(), breaks > 1)
        .run()
        .thenCompose(next ->
            pins.look(used, reach.keysRead())
                .thenApply(since -> {
                  outdated = !keepsReads(moment(), since);
                  broken = false;
                  replace(next);
                  if (outdated) {
                    throw new CallRefusedException(CallErrors.viewOutdated());
                  }
                  return next;
                }));
  }

  /** Whether all that this run has read was still true at a validation. */
  private boolean keepsReads(PinnedMoment pinned, Pins.Since since) {
    PinnedMoment unwritten = pinned.without(since.changed());
    return (readTtl ? unwritten.without(since.aged()) : unwritten).shows(reach.keysRead());
  }
}
