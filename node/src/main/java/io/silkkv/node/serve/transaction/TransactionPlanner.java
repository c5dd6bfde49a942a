package io.silkkv.node.serve.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Condition;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a call into one part for each shard of a map, and its ranges into a piece for each part that
 * they cross. A shard whose share does not fit into a log entry gets several parts, and joins their
 * intents as it does after a merge. For one call and one thread.
 */
final class TransactionPlanner {

  /** Parts log and keep the spans of other parts, so their keys are cut to this length. */
  private static final int SPAN_KEY_BYTES = 128;

  /** A part ends before the key that would take it beyond this size. A log entry holds 3 MiB. */
  private static final long PART_BYTES = 5 << 19;

  private static final ByteString SMALLEST_KEY = KeyOrder.next(ByteString.EMPTY);

  private final ShardMap map;
  private final NavigableSet<ByteString> cuts;
  private final NavigableMap<ByteString, Draft> byStart = new TreeMap<>(KeyOrder::compare);

  /** What further pieces of ranges may add to the batch. Only overlapping ranges use it up. */
  private long spareBytes = Limits.TRANSACTION_BYTES;

  /**
   * The keys of a range that lie in one part.
   *
   * @param end empty for no bound
   */
  private record Piece(Draft part, ByteString start, ByteString end) {}

  private TransactionPlanner(ShardMap map, NavigableSet<ByteString> cuts) {
    this.map = map;
    this.cuts = cuts;
  }

  /** Null when its ranges have too many pieces. */
  static @Nullable TransactionPlan ofBatch(ShardMap map, WriteRequest request) {
    TransactionPlanner planner = new TransactionPlanner(map, cuts(map, request));
    long counter = 1;
    for (int i = 0; i < request.getMutationsCount(); i++) {
      Mutation mutation = request.getMutations(i);
      planner.add(i, mutation);
      if (Arithmetic.hasCounter(request, mutation)) {
        planner.of(Routing.key(mutation)).counters |= counter;
        counter <<= 1;
      }
    }
    for (int i = 0; i < request.getConditionsCount(); i++) {
      planner.add(i, request.getConditions(i));
    }
    boolean writes = request.getMutationsCount() > 0;
    Session session = writes && request.hasSession() ? request.getSession() : null;
    ByteString homeKey = atLeastSmallest(Routing.homeKey(request));
    Draft home = planner.of(homeKey);
    if (session != null) {
      home.write.setSession(session);
    }
    planner.byStart.values().forEach(part -> part.write.setSkipCounters(request.getSkipCounters()));
    boolean exact = !request.getSkipVersions();
    return planner.spareBytes < 0
        ? null
        : planner.plan(
            new TransactionPlan.Options(writes, session, TransactionPlan.slice(homeKey), exact));
  }

  /** The keys at which a further part of the same shard begins. */
  static NavigableSet<ByteString> cuts(ShardMap map, WriteRequest request) {
    long items = (long) request.getMutationsCount() + request.getConditionsCount();
    if (request.getSerializedSize() + items * Limits.ITEM_BYTES <= PART_BYTES) {
      return Collections.emptyNavigableSet();
    }
    Map<ByteString, Integer> sizes = new TreeMap<>(KeyOrder::compare);
    for (Mutation each : request.getMutationsList()) {
      sizes.merge(Routing.key(each), each.getSerializedSize() + Limits.ITEM_BYTES, Integer::sum);
    }
    for (Condition each : request.getConditionsList()) {
      sizes.merge(each.getKey(), each.getSerializedSize() + Limits.ITEM_BYTES, Integer::sum);
    }
    NavigableSet<ByteString> cuts = new TreeSet<>(KeyOrder::compare);
    Shard shard = null;
    long bytes = 0;
    for (Map.Entry<ByteString, Integer> size : sizes.entrySet()) {
      if (shard == null || !shard.contains(size.getKey())) {
        shard = map.find(size.getKey());
        bytes = 0;
      } else if (bytes + size.getValue() > PART_BYTES) {
        cuts.add(size.getKey());
        bytes = 0;
      }
      bytes += size.getValue();
    }
    return cuts;
  }

  private void add(int index, Mutation mutation) {
    ByteString end = Routing.end(mutation);
    if (end == null) {
      of(Routing.key(mutation)).add(index, mutation);
      return;
    }
    for (Piece piece : pieces(Routing.key(mutation), end)) {
      Mutation.Builder cut = Mutation.newBuilder();
      cut.getDeleteRangeBuilder()
          .setStart(piece.start())
          .setEnd(piece.end())
          .setToLast(piece.end().isEmpty());
      piece.part().add(index, cut.build());
    }
  }

  private void add(int index, Condition condition) {
    ByteString end = Routing.end(condition);
    if (end == null) {
      of(condition.getKey()).add(index, condition);
      return;
    }
    for (Piece piece : pieces(condition.getKey(), end)) {
      Condition.Builder cut = condition.toBuilder().setKey(piece.start());
      cut.getNoneNewerBuilder().setEnd(piece.end());
      piece.part().add(index, cut.build());
    }
  }

  /** Their parts span them from now on. */
  private List<Piece> pieces(ByteString start, ByteString end) {
    List<Piece> pieces = new ArrayList<>();
    ByteString from = atLeastSmallest(start);
    while (from != null && KeyOrder.isBefore(from, end) && spareBytes >= 0) {
      Draft part = of(from);
      ByteString to = KeyOrder.smallerEnd(part.end, end);
      Piece piece = new Piece(part, from, to == null ? ByteString.EMPTY : to);
      part.reach(to == null ? Limits.BEHIND_ALL_KEYS : to);
      spareBytes -= pieces.isEmpty() ? 0 : Limits.ITEM_BYTES + 2L * from.size();
      pieces.add(piece);
      from = to;
    }
    return pieces;
  }

  /** A range may begin at the empty key, which no step can name. */
  private static ByteString atLeastSmallest(ByteString start) {
    return start.isEmpty() ? SMALLEST_KEY : start;
  }

  /** The part of a key, which spans it from now on. */
  private Draft of(ByteString key) {
    Shard shard = map.find(key);
    ByteString cut = cuts.floor(key);
    ByteString start = cut != null && shard.contains(cut) ? cut : shard.start();
    Draft part =
        byStart.computeIfAbsent(
            start, _ -> new Draft(shard, KeyOrder.smallerEnd(shard.end(), cuts.higher(key)), key));
    if (KeyOrder.compare(key, part.first) < 0) {
      part.first = key;
    } else if (KeyOrder.compare(key, part.last) > 0) {
      part.last = key;
    }
    return part;
  }

  private TransactionPlan plan(TransactionPlan.Options options) {
    List<TransactionPlan.Part> parts = new ArrayList<>();
    for (Draft each : byStart.values()) {
      parts.add(
          new TransactionPlan.Part(
              each.span(),
              each.write.build(),
              List.copyOf(each.mutations),
              each.conditions,
              each.counters,
              cuts.stream().anyMatch(each.shard::contains)));
    }
    return new TransactionPlan(parts, options);
  }

  private static final class Draft {
    private final Shard shard;

    /** Where the next part or shard begins. */
    private final @Nullable ByteString end;

    private final WriteRequest.Builder write = WriteRequest.newBuilder();
    private final List<Integer> mutations = new ArrayList<>();
    private final List<Integer> conditions = new ArrayList<>();
    private long counters;
    private ByteString first;
    private ByteString last;

    /** The furthest end of its ranges; empty while it has none. */
    private ByteString reach = ByteString.EMPTY;

    Draft(Shard shard, @Nullable ByteString end, ByteString key) {
      this.shard = shard;
      this.end = end;
      this.first = key;
      this.last = key;
    }

    void add(int index, Mutation mutation) {
      write.addMutations(mutation);
      mutations.add(index);
    }

    void add(int index, Condition condition) {
      write.addConditions(condition);
      conditions.add(index);
    }

    void reach(ByteString rangeEnd) {
      reach = KeyOrder.compare(rangeEnd, reach) > 0 ? rangeEnd : reach;
    }

    /** Covers its keys, and stays within the shard. */
    PartSpan span() {
      ByteString prefix = first.substring(0, Math.min(first.size(), SPAN_KEY_BYTES));
      Slice from = TransactionPlan.slice(shard.contains(prefix) ? prefix : first);
      if (reach.equals(Limits.BEHIND_ALL_KEYS)) {
        return PartSpan.before(from, KeyInterval.BEHIND_ALL_KEYS);
      }
      return KeyOrder.compare(reach, last) > 0
          ? PartSpan.before(from, shortened(reach))
          : new PartSpan(from, shortened(last));
    }

    /** The bound itself, or a shorter key behind it in the same shard. */
    private Slice shortened(ByteString bound) {
      ByteString behind =
          bound.size() > SPAN_KEY_BYTES
              ? KeyOrder.endOfPrefix(bound.substring(0, SPAN_KEY_BYTES))
              : null;
      return TransactionPlan.slice(behind != null && shard.contains(behind) ? behind : bound);
    }
  }
}
