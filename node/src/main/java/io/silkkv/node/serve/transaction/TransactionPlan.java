package io.silkkv.node.serve.transaction;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.Session;
import io.silkkv.v1.WriteRequest;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The parts of a transaction, as a {@link TransactionPlanner} has cut them. Immutable. */
final class TransactionPlan {

  /** Of the copies of all spans that all parts keep. Beyond it, only the first part keeps them. */
  private static final long COPIED_SPAN_BYTES = 4 << 20;

  /** From so many parts, mutations and conditions on, one more round costs little beside them. */
  private static final int MANY_ITEMS = 1024;

  private final List<Part> parts;
  private final List<PartSpan> spans;
  private final Options options;
  private final int decider;
  private final boolean rooted;

  /**
   * The options of the call, beside its parts.
   *
   * @param session null when it has none, or writes nothing
   * @param homeKey whose shard keeps the session
   * @param exact whether its caller wants versions, and the first of the conditions that fail
   */
  record Options(boolean writes, @Nullable Session session, Slice homeKey, boolean exact) {}

  /**
   * What one shard is asked to prepare.
   *
   * @param mutations the indexes of its mutations in the whole request, increasing
   * @param conditions likewise
   * @param sharesShard whether its shard has further parts
   */
  record Part(
      PartSpan span,
      WriteRequest write,
      List<Integer> mutations,
      List<Integer> conditions,
      long counters,
      boolean sharesShard) {

    /** A vote of this part, in terms of the whole request. */
    Answer inRequest(Answer vote) {
      CommandResult result = vote.as(CommandResult.class);
      if (result instanceof CommandResult.Rejected rejected) {
        return new Answer.Logged(
            new CommandResult.Rejected(mutations.get(rejected.index()), rejected.fault()));
      } else if (result instanceof CommandResult.ConditionFailed failed) {
        return new Answer.Logged(
            new CommandResult.ConditionFailed(
                conditions.get(failed.index()), failed.foundVersion()));
      }
      return vote;
    }

    /** Whether it has one of the conditions before this index of the whole request. */
    boolean testsBefore(int condition) {
      return !conditions.isEmpty() && conditions.get(0) < condition;
    }
  }

  /**
   * @param parts in key order
   */
  TransactionPlan(List<Part> parts, Options options) {
    this.parts = parts;
    this.spans = List.copyOf(parts.stream().map(Part::span).toList());
    this.options = options;
    int[] counting =
        IntStream.range(0, parts.size()).filter(i -> parts.get(i).counters() != 0).toArray();
    this.decider = counting.length == 1 ? counting[0] : -1;
    this.rooted = parts.size() > Long.SIZE || spanBytes() * parts.size() > COPIED_SPAN_BYTES;
  }

  List<Part> parts() {
    return parts;
  }

  List<PartSpan> spans() {
    return spans;
  }

  Options options() {
    return options;
  }

  /**
   * The part that should vote last, so that its counters need no lock: the only one with increments
   * whose results are wanted. -1 when there is none.
   */
  int decider() {
    return decider;
  }

  /**
   * The parts that must be asked one by one, before all others. The {@link IntentBudget} must see
   * those of one shard in order. And a large call begins at its home, so that a retry learns there
   * of the first copy instead of doing all its work again.
   */
  BitSet askedSingly() {
    boolean large =
        parts.stream()
                .mapToInt(part -> 1 + part.mutations().size() + part.conditions().size())
                .sum()
            >= MANY_ITEMS;
    BitSet singly = new BitSet();
    for (int i = 0; i < parts.size(); i++) {
      singly.set(i, parts.get(i).sharesShard() || (large && parts.get(i).write().hasSession()));
    }
    return singly;
  }

  /**
   * The step that asks a part for its vote.
   *
   * @param decides only for the {@link #decider}, and only after the yes of all other parts
   */
  Prepare prepare(TransactionAttempt attempt, int index, boolean decides) {
    Part part = parts.get(index);
    Prepare.Mode mode = decides ? Prepare.Mode.DECIDING : Prepare.Mode.BUDGETED;
    Prepare step = new Prepare(attempt, spans, index, part.counters(), List.of(), mode);
    Prepare sized = rooted ? step.rooted() : step;
    return wantsVersions() ? sized.placed(part.mutations()) : sized;
  }

  boolean wantsVersions() {
    return options.writes() && options.exact();
  }

  /** Why no part may be prepared; null when all is well. */
  @Nullable ErrorDetail refusal() {
    if (spanBytes() > Limits.DEFAULT.batchBytes()) {
      // The first part logs them. Only shards whose bounds share long prefixes get this far.
      return KvErrors.badField(
          Reason.BATCH_TOO_LARGE,
          options.writes() ? "mutations" : "keys",
          "the keys are too long for a transaction across "
              + parts.size()
              + " shards: split it, or use shorter keys");
    }
    return null;
  }

  private long spanBytes() {
    return spans.stream().mapToLong(PartSpan::bytes).sum();
  }

  static Slice slice(ByteString key) {
    return Slice.wrap(key.toByteArray());
  }
}
