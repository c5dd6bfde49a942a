package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.Versions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One shard's prepared writes and locks of a transaction attempt, from a yes until the abort or
 * forget. Once it is committed it is a commit marker, without keys. Its bytes:
 *
 * <pre>
 * intent = attempt  parts  flags:u8 (bit 0: committed, bit 1: session, bit 2: ranges,
 *          bit 3: receipt)  [session]  reads:keys  count:varint  write*  counters
 *          expires-at:varint  [count:varint interval*]  [receipt]
 * </pre>
 *
 * <p>See {@link Parts}, {@link VersionReceipt}, {@link PreparedWrite}, {@link StepCodec}, {@link
 * ResultCodec} and {@link EntryCodec} for the other rules.
 *
 * @param session in which a commit is recorded; only the home part has one
 * @param reads keys that are locked against writers
 * @param ranges likewise
 * @param writes in order; their keys are locked against all, but for changes that commute with them
 * @param counters see {@link CommandResult.Prepared}
 * @param expiresAt the first end of a TTL among the keys that were read; 0 for none
 * @param receipt null unless the attempt wants versions
 */
public record Intent(
    TransactionAttempt attempt,
    Parts layout,
    boolean committed,
    @Nullable SessionStamp session,
    List<Slice> reads,
    List<KeyInterval> ranges,
    List<PreparedWrite> writes,
    Map<Integer, Long> counters,
    long expiresAt,
    @Nullable VersionReceipt receipt) {
  /** What an intent, and each of its keys, take of the heap beside their bytes. */
  static final int ITEM_BYTES = 128;

  private static final int COMMITTED = 1;
  private static final int SESSION = 2;
  private static final int RANGES = 4;
  private static final int RECEIPT = 8;

  public Intent {
    ranges = List.copyOf(ranges);
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
    counters = Map.copyOf(counters);
  }

  /** Of all parts, if it {@link #knowsAllParts}. The root's comes first in any case. */
  public List<PartSpan> spans() {
    return layout.spans();
  }

  public int partCount() {
    return layout.count();
  }

  /** If not, only the root's shard can find all votes. */
  public boolean knowsAllParts() {
    return layout.knowsAll();
  }

  /** The parts that have voted yes and reach into this shard, by their index. */
  public Map<Integer, PartSpan> parts() {
    return layout.voted();
  }

  /** Whether a part has voted yes. */
  public boolean has(int part) {
    return parts().containsKey(part);
  }

  /**
   * What stays after the commit.
   *
   * @param firstVersion of its writes, which take one sequence each
   */
  public Intent commitMarker(long firstVersion) {
    VersionReceipt done =
        receipt == null ? null : receipt.plus(new VersionReceipt(versions(firstVersion), null));
    SessionStamp unsettled = done == null || done.home() == null ? null : session;
    return new Intent(
        attempt, layout, true, unsettled, List.of(), List.of(), List.of(), counters, 0, done);
  }

  private Versions versions(long first) {
    SortedMap<Integer, Long> byPlace = new TreeMap<>();
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i).place() >= 0) {
        byPlace.put(writes.get(i).place(), first + i);
      }
    }
    return Versions.of(byPlace);
  }

  private Intent with(List<PreparedWrite> others, long expiry) {
    return new Intent(
        attempt, layout, committed, session, reads, ranges, others, counters, expiry, receipt);
  }

  /** A copy with bytes of its own: views would keep a whole log entry on the heap. */
  Intent copy() {
    return new Intent(
        attempt,
        layout.copy(),
        committed,
        session,
        reads.stream().map(Slice::copy).toList(),
        ranges.stream().map(KeyInterval::copy).toList(),
        writes.stream().map(PreparedWrite::copy).toList(),
        counters,
        expiresAt,
        receipt == null ? null : receipt.copy());
  }

  /**
   * This intent without the values that the shard has anyway. Values that are smaller than an item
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
      if (write.kind() == PreparedWrite.Kind.DELETE_RANGE) {
        lean.add(write);
        continue;
      }
      boolean repeats =
          write.value().length() > ITEM_BYTES
              && keys.contains(write.key())
              && Objects.equals(write.value(), valueOf(write.key(), latest, stored));
      lean.add(repeats ? write.asTouch() : write);
      latest.put(write.key(), write.value());
    }
    return with(lean, expiresAt);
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
            case CALCULATE -> write.calculated(stored.apply(write.key()));
            case DELETE, DELETE_RANGE -> null;
          };
      if (write.kind() == PreparedWrite.Kind.DELETE_RANGE) {
        mutations.add(new WriteBatch.DeleteRange(write.key(), write.value()));
      } else if (value == null) {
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
        layout.plus(other.layout),
        committed && other.committed,
        session == null ? other.session : session,
        Stream.concat(reads.stream(), other.reads.stream()).toList(),
        Stream.concat(ranges.stream(), other.ranges.stream()).toList(),
        Stream.concat(writes.stream(), other.writes.stream()).toList(),
        all,
        earlier(expiresAt, other.expiresAt),
        receipt == null || other.receipt == null ? receipt : receipt.plus(other.receipt));
  }

  /** Of two ends of TTLs, where 0 is never. */
  public static long earlier(long one, long other) {
    return one == 0 || other == 0 ? one + other : Math.min(one, other);
  }

  /** What a shard from start to before end keeps of it; null when no part reaches into that. */
  @Nullable Intent within(Slice start, @Nullable Slice end) {
    Predicate<Slice> beforeEnd = key -> end == null || key.compareTo(end) < 0;
    Predicate<Slice> inside = beforeEnd.and(key -> key.compareTo(start) >= 0);
    Parts left = layout.within(start, end);
    return left.voted().isEmpty()
        ? null
        : new Intent(
            attempt,
            left,
            committed,
            session,
            reads.stream().filter(inside).toList(),
            ranges.stream()
                .flatMap(range -> Stream.ofNullable(range.within(start, end)))
                .map(KeyInterval::copy)
                .toList(),
            writes.stream().flatMap(write -> Stream.ofNullable(write.within(start, end))).toList(),
            counters,
            expiresAt,
            receipt == null ? null : receipt.within(inside));
  }

  /** For a shard whose clock is so much ahead. */
  Intent shifted(long millis) {
    return with(
        writes.stream().map(write -> write.shifted(millis)).toList(),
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
    long bytes = ITEM_BYTES * (1L + reads.size() + ranges.size() + writes.size() + counters.size());
    bytes += layout.bytes() + (receipt == null ? 0 : receipt.bytes());
    for (KeyInterval range : ranges) {
      bytes += range.bytes();
    }
    for (Slice key : reads) {
      bytes += key.length();
    }
    for (PreparedWrite write : writes) {
      bytes += write.key().length() + write.valueBytes();
    }
    return bytes;
  }

  /** Whether it has a change that commutes. */
  public boolean commutes() {
    return writes.stream().anyMatch(write -> write.arithmetic() != null);
  }

  /** Whether only nodes of feature level 9 can read it. */
  boolean needsOneKeySpace() {
    return receipt != null
        || !ranges.isEmpty()
        || !layout.fitsMask()
        || writes.stream().anyMatch(write -> write.kind() == PreparedWrite.Kind.DELETE_RANGE);
  }

  void encode(ByteWriter out, boolean oneKeySpace) {
    layout.encode(StepCodec.write(attempt, out), oneKeySpace);
    out.u8(
        (committed ? COMMITTED : 0)
            | (session == null ? 0 : SESSION)
            | (ranges.isEmpty() ? 0 : RANGES)
            | (receipt == null ? 0 : RECEIPT));
    if (session != null) {
      out.uuid(session.clientId()).varint(session.sequence()).varint(session.acknowledgedBelow());
    }
    StepCodec.writeKeys(reads, out);
    out.varint(writes.size());
    writes.forEach(write -> write.encode(out));
    ResultCodec.writeCounters(counters, out);
    out.varint(expiresAt);
    if (!ranges.isEmpty()) {
      out.varint(ranges.size());
      ranges.forEach(range -> range.encode(out));
    }
    if (receipt != null) {
      receipt.encode(out);
    }
  }

  static Intent decode(ByteReader in, boolean oneKeySpace) {
    TransactionAttempt attempt = StepCodec.readAttempt(in);
    Parts layout = Parts.decode(in, oneKeySpace);
    int flags = in.u8();
    SessionStamp session =
        (flags & SESSION) == 0 ? null : new SessionStamp(in.uuid(), in.varint(), in.varint());
    List<Slice> reads = StepCodec.readKeys(in);
    List<PreparedWrite> writes = in.list(2, PreparedWrite::decode);
    Map<Integer, Long> counters = ResultCodec.readCounters(in);
    long expiresAt = in.varint();
    return new Intent(
        attempt,
        layout,
        (flags & COMMITTED) != 0,
        session,
        reads,
        (flags & RANGES) == 0 ? List.of() : in.list(2, KeyInterval::decode),
        writes,
        counters,
        expiresAt,
        (flags & RECEIPT) == 0 ? null : VersionReceipt.decode(in));
  }
}
