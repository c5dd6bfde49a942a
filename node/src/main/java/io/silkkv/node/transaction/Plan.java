package io.silkkv.node.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Attempt;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Span;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.Routing;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.Reason;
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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a transaction, one for each shard of a map. A shard whose share does not fit into a
 * log entry gets several parts, and joins their intents as it does after a merge.
 *
 * @param parts in key order
 * @param spans of the parts
 * @param session null when it has none, or writes nothing
 * @param homeKey whose shard keeps the session
 * @param decider the part that should vote last, so that its counters need no lock: the only one
 *     with increments. -1 when there is none
 */
record Plan(
    List<Part> parts,
    List<Span> spans,
    boolean writes,
    @Nullable Session session,
    Slice homeKey,
    int decider) {
  /** Every part logs and keeps the spans of all parts, so their keys are cut to this length. */
  private static final int SPAN_KEY_BYTES = 128;

  /**
   * Of all those copies. Only shards whose bounds share long prefixes with the keys can exceed it.
   */
  private static final long MAX_SPAN_BYTES = 4 << 20;

  /** A part ends before the key that would take it beyond this size. A log entry holds 3 MiB. */
  private static final long PART_BYTES = 5 << 19;

  /**
   * What one shard is asked to prepare.
   *
   * @param mutations the indexes of its mutations in the whole request
   * @param conditions likewise
   * @param reads keys that are only to be locked
   * @param sharesShard whether its shard has further parts
   */
  record Part(
      WriteRequest write,
      List<Integer> mutations,
      List<Integer> conditions,
      long counters,
      List<Slice> reads,
      boolean sharesShard) {

    /** A failure of this part, in terms of the whole request. */
    CommandResult inWhole(CommandResult failure) {
      if (failure instanceof CommandResult.Rejected rejected) {
        return new CommandResult.Rejected(mutations.get(rejected.index()), rejected.fault());
      }
      var failed = (CommandResult.ConditionFailed) failure;
      return new CommandResult.ConditionFailed(
          conditions.get(failed.index()), failed.foundVersion());
    }
  }

  static Plan ofCommit(ShardMap map, WriteRequest request) {
    Drafts drafts = new Drafts(map, cuts(map, request));
    long counter = 1;
    for (int i = 0; i < request.getMutationsCount(); i++) {
      Mutation mutation = request.getMutations(i);
      Draft part = drafts.of(Routing.key(mutation));
      part.write.addMutations(mutation);
      part.mutations.add(i);
      if (mutation.hasIncrement()) {
        part.counters |= counter;
        counter <<= 1;
      }
    }
    for (int i = 0; i < request.getConditionsCount(); i++) {
      Draft part = drafts.of(request.getConditions(i).getKey());
      part.write.addConditions(request.getConditions(i));
      part.conditions.add(i);
    }
    boolean writes = request.getMutationsCount() > 0;
    Session session = writes && request.hasSession() ? request.getSession() : null;
    ByteString homeKey = Routing.homeKey(request);
    if (session != null) {
      drafts.of(homeKey).write.setSession(session);
    }
    return drafts.plan(writes, session, homeKey);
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

  static Plan ofReads(ShardMap map, List<ByteString> keys) {
    Drafts drafts = new Drafts(map, Collections.emptyNavigableSet());
    keys.stream().distinct().forEach(key -> drafts.of(key).reads.add(slice(key)));
    return drafts.plan(false, null, keys.get(0));
  }

  /**
   * The step that asks a part for its vote.
   *
   * @param decides only for the {@link #decider}, and only after the yes of all other parts
   */
  Prepare prepare(Attempt attempt, int index, boolean decides) {
    Part part = parts.get(index);
    return new Prepare(
        attempt,
        spans,
        index,
        part.counters(),
        part.reads(),
        decides ? Prepare.Mode.DECIDING : Prepare.Mode.BUDGETED);
  }

  /** Why no part may be prepared; null when all is well. */
  @Nullable ErrorDetail refusal() {
    if (parts.size() > Long.SIZE) {
      return KvErrors.badField(
          Reason.BATCH_TOO_LARGE,
          "mutations",
          "the commit is too large for this many shards: split it");
    }
    long bytes =
        spans.stream().mapToLong(span -> span.first().length() + span.last().length()).sum();
    return bytes * spans.size() <= MAX_SPAN_BYTES
        ? null
        : KvErrors.badField(
            Reason.BATCH_TOO_LARGE,
            writes ? "mutations" : "keys",
            "the keys are too long for a transaction across "
                + spans.size()
                + " shards: split it, or use shorter keys");
  }

  /** How many keys are only to be locked. */
  long reads() {
    return parts.stream().mapToLong(part -> part.reads().size()).sum();
  }

  static Slice slice(ByteString key) {
    return Slice.wrap(key.toByteArray());
  }

  private static final class Drafts {
    private final ShardMap map;
    private final NavigableSet<ByteString> cuts;
    private final NavigableMap<ByteString, Draft> byStart = new TreeMap<>(KeyOrder::compare);

    Drafts(ShardMap map, NavigableSet<ByteString> cuts) {
      this.cuts = cuts;
      this.map = map;
    }

    /** The part of a key, which spans it from now on. */
    Draft of(ByteString key) {
      Shard shard = map.find(key);
      ByteString cut = cuts.floor(key);
      ByteString start = cut != null && shard.contains(cut) ? cut : shard.start();
      Draft part = byStart.computeIfAbsent(start, unused -> new Draft(shard, key));
      if (KeyOrder.compare(key, part.first) < 0) {
        part.first = key;
      } else if (KeyOrder.compare(key, part.last) > 0) {
        part.last = key;
      }
      return part;
    }

    Plan plan(boolean writes, @Nullable Session session, ByteString homeKey) {
      List<Part> parts = new ArrayList<>();
      List<Span> spans = new ArrayList<>();
      for (Draft each : byStart.values()) {
        parts.add(
            new Part(
                each.write.build(),
                each.mutations,
                each.conditions,
                each.counters,
                each.reads,
                cuts.stream().anyMatch(each.shard::contains)));
        spans.add(each.span());
      }
      int[] counting =
          IntStream.range(0, parts.size()).filter(i -> parts.get(i).counters() != 0).toArray();
      return new Plan(
          parts,
          List.copyOf(spans),
          writes,
          session,
          slice(homeKey),
          counting.length == 1 ? counting[0] : -1);
    }
  }

  private static final class Draft {
    private final Shard shard;
    private final WriteRequest.Builder write = WriteRequest.newBuilder();
    private final List<Integer> mutations = new ArrayList<>();
    private final List<Integer> conditions = new ArrayList<>();
    private final List<Slice> reads = new ArrayList<>();
    private long counters;
    private ByteString first;
    private ByteString last;

    Draft(Shard shard, ByteString key) {
      this.shard = shard;
      this.first = key;
      this.last = key;
    }

    /** Covers its keys, and stays within the shard. */
    Span span() {
      ByteString from = first.substring(0, Math.min(first.size(), SPAN_KEY_BYTES));
      ByteString to =
          last.size() > SPAN_KEY_BYTES
              ? KeyOrder.endOfPrefix(last.substring(0, SPAN_KEY_BYTES))
              : last;
      return new Span(
          slice(shard.contains(from) ? from : first),
          slice(to != null && shard.contains(to) ? to : last));
    }
  }
}
