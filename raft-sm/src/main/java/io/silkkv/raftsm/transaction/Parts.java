package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a transaction attempt, as far as an {@link Intent} knows them.
 *
 * <pre>
 * parts = spans  voted:u64                               (a bit for each part)
 *       | bounds  count:varint  count:varint  (part:varint bound)*      (level 9)
 * </pre>
 *
 * @param spans of all parts, or else of the root and of one more
 * @param count of all parts
 * @param voted the parts that have voted yes and reach into this shard, by their index
 */
public record Parts(List<PartSpan> spans, int count, Map<Integer, PartSpan> voted) {

  public Parts {
    spans = List.copyOf(spans);
    voted = Collections.unmodifiableSortedMap(new TreeMap<>(voted));
  }

  /** After the yes of one part. */
  public static Parts of(Prepare step) {
    return new Parts(step.spans(), step.partCount(), Map.of(step.part(), step.span()));
  }

  /** Of all spans, and a bit for each part that has voted. */
  private static Parts of(List<PartSpan> spans, long mask) {
    SortedMap<Integer, PartSpan> voted = new TreeMap<>();
    for (int part = 0; part < Math.min(spans.size(), Long.SIZE); part++) {
      if ((mask & (1L << part)) != 0) {
        voted.put(part, spans.get(part));
      }
    }
    return new Parts(spans, spans.size(), voted);
  }

  boolean knowsAll() {
    return spans.size() == count;
  }

  Parts copy() {
    List<PartSpan> own = spans.stream().map(PartSpan::copy).toList();
    Map<Integer, PartSpan> yes = new TreeMap<>(voted);
    yes.replaceAll((part, span) -> knowsAll() ? own.get(part) : span.copy());
    return new Parts(own, count, yes);
  }

  Parts plus(Parts other) {
    Map<Integer, PartSpan> both = new TreeMap<>(voted);
    both.putAll(other.voted);
    return new Parts(!knowsAll() && other.knowsAll() ? other.spans : spans, count, both);
  }

  /** Those that reach into a shard from start to before end. */
  Parts within(Slice start, @Nullable Slice end) {
    Map<Integer, PartSpan> left = new TreeMap<>(voted);
    left.values()
        .removeIf(
            span -> !span.reaches(start) || (end != null && span.first().compareTo(end) >= 0));
    return new Parts(spans, count, left);
  }

  /** Its memory, about. */
  long bytes() {
    return bytes(spans) + (knowsAll() ? 0 : bytes(voted.values()));
  }

  private static long bytes(Iterable<PartSpan> spans) {
    long bytes = 0;
    for (PartSpan span : spans) {
      bytes += Intent.ITEM_BYTES + span.bytes();
    }
    return bytes;
  }

  boolean fitsMask() {
    return StepCodec.fitsMask(spans, count);
  }

  void encode(ByteWriter out, boolean oneKeySpace) {
    if (oneKeySpace) {
      StepCodec.writeBounds(spans, out);
      out.varint(count).varint(voted.size());
      voted.forEach((part, span) -> StepCodec.writeBound(span, out.varint(part)));
    } else {
      StepCodec.writeSpans(spans, out);
      out.u64(voted.keySet().stream().mapToLong(part -> 1L << part).sum());
    }
  }

  static Parts decode(ByteReader in, boolean oneKeySpace) {
    if (!oneKeySpace) {
      return of(StepCodec.readSpans(in), in.u64());
    }
    List<PartSpan> spans = StepCodec.readBounds(in);
    int count = StepCodec.readIndex(in);
    Map<Integer, PartSpan> voted = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      voted.put(in.varint(count - 1), StepCodec.readBound(in));
    }
    return new Parts(spans, count, voted);
  }
}
