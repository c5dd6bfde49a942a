package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Attempt;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.Span;
import io.silkkv.raftsm.command.StepCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one shard keeps of an attempt, from a yes until the abort or forget. Once it is committed it
 * is a mark, without keys. Its bytes:
 *
 * <pre>
 * intent = attempt  spans  parts:u64  flags:u8 (bit 0: committed, bit 1: session)  [session]
 *          reads:keys  count:varint  write*  counters  expires-at:varint
 * write  = 1:u8 key value expires-at:varint | 2:u8 key
 * </pre>
 *
 * <p>See {@link StepCodec}, {@link ResultCodec} and {@link EntryCodec} for the other rules.
 *
 * @param spans of all parts of the attempt
 * @param parts a bit for each part that has voted yes and reaches into this shard
 * @param session in which a commit is recorded; only the home part has one
 * @param reads keys that are locked against writers
 * @param writes puts and deletes, whose keys are locked against all. Lifetimes end by the shard's
 *     clock
 * @param counters see {@link CommandResult.Prepared}
 * @param expiresAt the first end of a lifetime among the keys that were read; 0 for none
 */
public record Intent(
    Attempt attempt,
    List<Span> spans,
    long parts,
    boolean committed,
    @Nullable SessionStamp session,
    List<Slice> reads,
    List<Mutation> writes,
    Map<Integer, Long> counters,
    long expiresAt) {
  /** What an intent, and each of its keys, take of the heap beside their bytes. */
  private static final int ITEM_BYTES = 128;

  private static final int COMMITTED = 1;
  private static final int SESSION = 2;

  public Intent {
    spans = List.copyOf(spans);
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
    counters = Map.copyOf(counters);
  }

  /** Whether a part has voted yes. */
  public boolean has(int part) {
    return (parts & (1L << part)) != 0;
  }

  /** What stays after the commit. */
  public Intent mark() {
    return new Intent(attempt, spans, parts, true, null, List.of(), List.of(), counters, 0);
  }

  /** The same with bytes of its own: views would keep a whole log entry on the heap. */
  Intent copy() {
    return new Intent(
        attempt,
        spans.stream().map(Span::copy).toList(),
        parts,
        committed,
        session,
        reads.stream().map(Slice::copy).toList(),
        writes.stream().map(Intent::copy).toList(),
        counters,
        expiresAt);
  }

  private static Mutation copy(Mutation write) {
    return write instanceof WriteBatch.Put put
        ? new WriteBatch.Put(put.key().copy(), put.value().copy(), put.expiresAt())
        : new WriteBatch.Delete(write.key().copy());
  }

  /** With other keys of the same attempt. If only one of the two is committed, the rest is due. */
  Intent plus(Intent other) {
    Map<Integer, Long> all = new HashMap<>(counters);
    all.putAll(other.counters);
    return new Intent(
        attempt,
        spans,
        parts | other.parts,
        committed && other.committed,
        session == null ? other.session : session,
        Stream.concat(reads.stream(), other.reads.stream()).toList(),
        Stream.concat(writes.stream(), other.writes.stream()).toList(),
        all,
        earlier(expiresAt, other.expiresAt));
  }

  /** Of two ends of lifetimes, where 0 is never. */
  public static long earlier(long one, long other) {
    return one == 0 || other == 0 ? one + other : Math.min(one, other);
  }

  /** What a shard from start to before end keeps of it; null when no part reaches into that. */
  @Nullable Intent within(Slice start, @Nullable Slice end) {
    Predicate<Slice> beforeEnd = key -> end == null || key.compareTo(end) < 0;
    Predicate<Slice> inside = beforeEnd.and(key -> key.compareTo(start) >= 0);
    long left = parts;
    for (int part = 0; part < spans.size(); part++) {
      Span span = spans.get(part);
      if (span.last().compareTo(start) < 0 || !beforeEnd.test(span.first())) {
        left &= ~(1L << part);
      }
    }
    return left == 0
        ? null
        : new Intent(
            attempt,
            spans,
            left,
            committed,
            session,
            reads.stream().filter(inside).toList(),
            writes.stream().filter(write -> inside.test(write.key())).toList(),
            counters,
            expiresAt);
  }

  /** For a shard whose clock is so much ahead. */
  Intent shifted(long millis) {
    List<Mutation> later =
        writes.stream()
            .map(
                write ->
                    write instanceof WriteBatch.Put put && put.expiresAt() != 0
                        ? new WriteBatch.Put(put.key(), put.value(), put.expiresAt() + millis)
                        : write)
            .toList();
    return new Intent(
        attempt,
        spans,
        parts,
        committed,
        session,
        reads,
        later,
        counters,
        expiresAt == 0 ? 0 : expiresAt + millis);
  }

  /** Its memory, about. */
  long bytes() {
    long bytes = ITEM_BYTES * (1L + spans.size() + reads.size() + writes.size() + counters.size());
    for (Span span : spans) {
      bytes += span.first().length() + span.last().length();
    }
    for (Slice key : reads) {
      bytes += key.length();
    }
    for (Mutation write : writes) {
      bytes +=
          write.key().length() + (write instanceof WriteBatch.Put put ? put.value().length() : 0);
    }
    return bytes;
  }

  void encode(ByteWriter out) {
    StepCodec.writeSpans(spans, StepCodec.write(attempt, out));
    out.u64(parts).u8((committed ? COMMITTED : 0) | (session == null ? 0 : SESSION));
    if (session != null) {
      out.uuid(session.clientId()).varint(session.sequence()).varint(session.acknowledgedBelow());
    }
    StepCodec.writeKeys(reads, out);
    out.varint(writes.size());
    for (Mutation write : writes) {
      if (write instanceof WriteBatch.Put put) {
        out.u8(1).bytes(put.key()).bytes(put.value()).varint(put.expiresAt());
      } else {
        out.u8(2).bytes(write.key());
      }
    }
    ResultCodec.writeCounters(counters, out);
    out.varint(expiresAt);
  }

  static Intent decode(ByteReader in) {
    Attempt attempt = StepCodec.readAttempt(in);
    List<Span> spans = StepCodec.readSpans(in);
    long parts = in.u64();
    int flags = in.u8();
    return new Intent(
        attempt,
        spans,
        parts,
        (flags & COMMITTED) != 0,
        (flags & SESSION) == 0 ? null : new SessionStamp(in.uuid(), in.varint(), in.varint()),
        StepCodec.readKeys(in),
        in.list(2, Intent::decodeWrite),
        ResultCodec.readCounters(in),
        in.varint());
  }

  private static Mutation decodeWrite(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new WriteBatch.Put(in.bytes(), in.bytes(), in.varint());
      case 2 -> new WriteBatch.Delete(in.bytes());
      default -> throw in.corrupt("unknown kind of write " + kind);
    };
  }
}
