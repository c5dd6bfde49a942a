package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Attempt;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.Span;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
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
 * </pre>
 *
 * <p>See {@link PreparedWrite}, {@link StepCodec}, {@link ResultCodec} and {@link EntryCodec} for
 * the other rules.
 *
 * @param spans of all parts of the attempt
 * @param parts a bit for each part that has voted yes and reaches into this shard
 * @param session in which a commit is recorded; only the home part has one
 * @param reads keys that are locked against writers
 * @param writes in order; their keys are locked against all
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
    List<PreparedWrite> writes,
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
        writes.stream().map(PreparedWrite::copy).toList(),
        counters,
        expiresAt);
  }

  /**
   * The same without the values that the shard has anyway. Values that are smaller than an item
   * stay.
   *
   * @param keys whose puts may repeat their value
   * @param stored looks a key up, also when it has expired
   */
  public Intent withoutStoredValues(
      Set<Slice> keys, Function<Slice, @Nullable VersionedValue> stored) {
    Map<Slice, Slice> latest = new HashMap<>();
    List<PreparedWrite> lean = new ArrayList<>();
    for (PreparedWrite write : writes) {
      boolean repeats =
          write.value().length() > ITEM_BYTES
              && keys.contains(write.key())
              && Objects.equals(write.value(), valueOf(write.key(), latest, stored));
      lean.add(repeats ? write.asTouch() : write);
      latest.put(write.key(), write.value());
    }
    return new Intent(attempt, spans, parts, committed, session, reads, lean, counters, expiresAt);
  }

  /**
   * What its commit writes.
   *
   * @param stored looks a key up, also when it has expired since the prepare
   */
  public List<Mutation> mutations(Function<Slice, @Nullable VersionedValue> stored) {
    Map<Slice, Slice> latest = new HashMap<>();
    List<Mutation> mutations = new ArrayList<>();
    for (PreparedWrite write : writes) {
      Slice value =
          switch (write.kind()) {
            case PUT -> write.value();
            // A touched key is absent only in a shard that was recovered with a loss.
            case TOUCH -> valueOf(write.key(), latest, stored);
            case DELETE -> null;
          };
      if (value == null) {
        mutations.add(new WriteBatch.Delete(write.key()));
      } else {
        mutations.add(new WriteBatch.Put(write.key(), value, write.expiresAt()));
        latest.put(write.key(), value);
      }
    }
    return mutations;
  }

  private static @Nullable Slice valueOf(
      Slice key, Map<Slice, Slice> latest, Function<Slice, @Nullable VersionedValue> stored) {
    Slice written = latest.get(key);
    if (written != null) {
      return written;
    }
    VersionedValue found = stored.apply(key);
    return found == null ? null : found.value();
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
    return new Intent(
        attempt,
        spans,
        parts,
        committed,
        session,
        reads,
        writes.stream().map(write -> write.shifted(millis)).toList(),
        counters,
        expiresAt == 0 ? 0 : expiresAt + millis);
  }

  /** About the most heap that the intent of a prepare takes. */
  public static long heapBytesOf(Command command, Prepare step) {
    // An update may be a read and a write, with a small value.
    long items =
        1L
            + step.spans().size()
            + step.reads().size()
            + command.conditions().size()
            + command.mutations().count()
            + 3L * command.updates().size();
    return ITEM_BYTES * items + EntryCodec.encodedBytes(command);
  }

  /** Its memory, about. */
  public long heapBytes() {
    return bytes() - touchedBytes();
  }

  /** Of the values that it does not hold, and that its commit reads. */
  public long touchedBytes() {
    long bytes = 0;
    for (PreparedWrite write : writes) {
      bytes += write.valueBytes() - write.value().length();
    }
    return bytes;
  }

  /**
   * Its size with all values, held or not. Votes depend on it, so it is the same on all replicas.
   */
  long bytes() {
    long bytes = ITEM_BYTES * (1L + spans.size() + reads.size() + writes.size() + counters.size());
    for (Span span : spans) {
      bytes += span.first().length() + span.last().length();
    }
    for (Slice key : reads) {
      bytes += key.length();
    }
    for (PreparedWrite write : writes) {
      bytes += write.key().length() + write.valueBytes();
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
    writes.forEach(write -> write.encode(out));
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
        in.list(2, PreparedWrite::decode),
        ResultCodec.readCounters(in),
        in.varint());
  }
}
