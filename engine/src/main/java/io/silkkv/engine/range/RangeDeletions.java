package io.silkkv.engine.range;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.base.ByteSource;
import io.silkkv.engine.base.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Any number of range deletions, cut into fragments: ranges that are ordered and do not overlap,
 * each with the sequences of all deletions that cover it. So the question whether a key is deleted
 * is a binary search. Immutable.
 */
public final class RangeDeletions {
  /** None. */
  public static final RangeDeletions NONE = new RangeDeletions(List.of(), 0);

  /** Nobody changes it. */
  private final List<Fragment> fragments;

  private final long heapBytes;

  private RangeDeletions(List<Fragment> fragments, long heapBytes) {
    this.fragments = fragments;
    this.heapBytes = heapBytes;
  }

  static RangeDeletions of(List<Fragment> fragments) {
    return fragments.isEmpty()
        ? NONE
        : new RangeDeletions(List.copyOf(fragments), heapBytes(fragments));
  }

  private static long heapBytes(List<Fragment> fragments) {
    long bytes = 0;
    for (Fragment each : fragments) {
      bytes += each.heapBytes();
    }
    return bytes;
  }

  /** The deletions of several parts of a tree together. */
  public static RangeDeletions merged(Collection<RangeDeletions> parts) {
    return RangeUnion.of(parts).merged(null, null, (start, end, newer, sequence) -> true);
  }

  /**
   * Deletions that become visible together, given oldest first. No reader can see the state between
   * them, so each fragment keeps only its newest sequence. Nested ranges would take quadratic
   * memory otherwise. Copies the keys.
   */
  public static RangeDeletions ofBatch(List<RangeDeletion> batch) {
    // The sequence from each key up to the next one; 0 where nothing is deleted.
    NavigableMap<Slice, Long> newest = new TreeMap<>();
    for (RangeDeletion each : batch) {
      Map.Entry<Slice, Long> behind = newest.floorEntry(each.end());
      newest.subMap(each.start(), each.end()).clear();
      newest.put(each.start(), each.sequence());
      newest.put(each.end(), behind == null ? 0 : behind.getValue());
    }
    List<Fragment> fragments = new ArrayList<>();
    newest.forEach((start, sequence) -> {
      if (sequence != 0) {
        fragments.add(Fragment.of(start, newest.higherKey(start), sequence));
      }
    });
    return of(fragments);
  }

  /** These and {@linkplain #ofBatch a batch} whose sequences are newer than all of theirs. */
  public RangeDeletions with(RangeDeletions batch) {
    List<Fragment> next = new ArrayList<>(size() + 3 * batch.size());
    long bytes = heapBytes;
    int at = 0;
    for (Fragment newer : batch.fragments) {
      int first = Math.max(at, firstEndingBehind(newer.start()));
      next.addAll(fragments.subList(at, first));
      at = first;
      // Only the rest of a fragment that the previous deletion has cut can reach this far.
      List<Fragment> overlapping = new ArrayList<>();
      if (!next.isEmpty() && next.getLast().compareEndTo(newer.start()) > 0) {
        overlapping.add(next.remove(next.size() - 1));
      }
      while (at < size() && newer.compareEndTo(fragments.get(at).start()) > 0) {
        overlapping.add(fragments.get(at++));
      }
      List<Fragment> pieces = overlay(overlapping, newer);
      bytes += heapBytes(pieces) - heapBytes(overlapping);
      next.addAll(pieces);
    }
    next.addAll(fragments.subList(at, size()));
    return new RangeDeletions(next, bytes);
  }

  /** What becomes of a new deletion and of the fragments that it overlaps. */
  private static List<Fragment> overlay(List<Fragment> overlapping, Fragment newer) {
    List<Fragment> pieces = new ArrayList<>();
    Slice from = newer.start();
    Slice end = newer.end();
    for (Fragment old : overlapping) {
      if (old.compareStartTo(from) < 0) {
        pieces.add(old.over(old.start(), from));
      } else if (old.compareStartTo(from) > 0) {
        pieces.add(newer.over(from, old.start()));
        from = old.start();
      }
      Slice to = old.compareEndTo(end) < 0 ? old.end() : end;
      pieces.add(old.over(from, to).deletedAgain(newer.newest()));
      if (old.compareEndTo(to) > 0) {
        pieces.add(old.over(to, old.end()));
      }
      from = to;
    }
    if (from.compareTo(end) < 0) {
      pieces.add(newer.over(from, end));
    }
    return pieces;
  }

  /**
   * How many fragments overlap a range: {@link #with} of a deletion of it makes as many new ones.
   */
  public int fragmentsIn(Slice start, Slice end) {
    int first = firstEndingBehind(start);
    int at = first;
    while (at < fragments.size() && fragments.get(at).compareStartTo(end) < 0) {
      at++;
    }
    return at - first;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RangeDeletions all && fragments.equals(all.fragments);
  }

  @Override
  public int hashCode() {
    return fragments.hashCode();
  }

  @Override
  public String toString() {
    return stream().toList().toString();
  }

  public boolean isEmpty() {
    return fragments.isEmpty();
  }

  /** Number of fragments. */
  public int size() {
    return fragments.size();
  }

  Fragment fragment(int index) {
    return fragments.get(index);
  }

  /** The heap that they take, as if they shared no fragment with another list. */
  public long heapBytes() {
    return heapBytes;
  }

  /** First key that is deleted. Not empty. */
  public Slice start() {
    return fragments.get(0).start();
  }

  /** First key after all that are deleted. Not empty. */
  public Slice end() {
    return fragments.getLast().end();
  }

  /** The fragments as deletions, in key order, of each range the newest first. Made on demand. */
  public Iterable<RangeDeletion> deletions() {
    return () -> stream().iterator();
  }

  private Stream<RangeDeletion> stream() {
    return fragments.stream()
        .flatMap(each -> {
          Slice end = each.end();
          return Arrays.stream(each.sequences())
              .mapToObj(sequence -> new RangeDeletion(each.start(), end, sequence));
        });
  }

  /** The newest deletion of a key that is not newer than a limit; 0 when there is none. */
  public long newestOf(Slice key, long limit) {
    Fragment covering = covering(key);
    return covering == null ? 0 : covering.newestUpTo(limit);
  }

  /** The oldest deletion of a key that is newer than a sequence; 0 when there is none. */
  public long oldestAfter(Slice key, long sequence) {
    Fragment covering = covering(key);
    return covering == null ? 0 : covering.oldestAfter(sequence);
  }

  /** See {@link RangeUnion#allDeletedAt}. */
  public long allDeletedAt(Slice from, Slice to, long sequence) {
    return RangeUnion.of(this).allDeletedAt(from, to, sequence);
  }

  @Nullable Fragment covering(Slice key) {
    int at = lastStartingAtOrBefore(key);
    return at >= 0 && fragments.get(at).compareEndTo(key) > 0 ? fragments.get(at) : null;
  }

  int firstEndingBehind(Slice key) {
    int at = lastStartingAtOrBefore(key);
    return at >= 0 && fragments.get(at).compareEndTo(key) > 0 ? at : at + 1;
  }

  private int lastStartingAtOrBefore(Slice key) {
    int low = 0;
    int high = fragments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (fragments.get(middle).compareStartTo(key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /**
   * What lies in {@code [from, to)}.
   *
   * @param from null for the beginning
   * @param to null for the end
   */
  public RangeDeletions within(@Nullable Slice from, @Nullable Slice to) {
    if (from == null && to == null) {
      return this;
    }
    List<Fragment> inside = new ArrayList<>();
    for (int at = from == null ? 0 : firstEndingBehind(from); at < fragments.size(); at++) {
      Fragment each = fragments.get(at);
      if (to != null && each.compareStartTo(to) >= 0) {
        break;
      }
      if (from != null && each.compareStartTo(from) < 0) {
        each = each.over(from, each.end());
      }
      inside.add(to != null && each.compareEndTo(to) > 0 ? each.over(each.start(), to) : each);
    }
    return of(inside);
  }

  /** Decides where a list is divided; asked in key order. */
  @FunctionalInterface
  public interface Divider {
    /**
     * @param heapBytes of the fragments since the last cut; 0 before the first fragment
     */
    boolean cutsBefore(Slice key, long heapBytes);
  }

  /** The keys before which a divider wants a cut. Each is the start of a fragment. */
  public List<Slice> cuts(Divider divider) {
    List<Slice> cuts = new ArrayList<>();
    long bytes = 0;
    for (Fragment each : fragments) {
      if (divider.cutsBefore(each.start(), bytes)) {
        cuts.add(each.start());
        bytes = 0;
      }
      bytes += each.heapBytes();
    }
    return cuts;
  }

  /** Oldest sequence. Not empty. */
  public long smallestSequence() {
    return fragments.stream().mapToLong(each -> each.oldestAfter(-1)).min().orElseThrow();
  }

  /** Newest sequence. Not empty. */
  public long largestSequence() {
    return fragments.stream().mapToLong(Fragment::newest).max().orElseThrow();
  }

  /** How many bytes {@link #encode} writes. */
  public int encodedBytes() {
    long bytes = 0;
    for (Fragment each : fragments) {
      long[] sequences = each.sequences();
      bytes += keyBytes(each.start().length()) + keyBytes(each.endLength());
      bytes += Varint.sizeOf(sequences.length);
      for (long sequence : sequences) {
        bytes += Varint.sizeOf(sequence);
      }
    }
    return Math.toIntExact(bytes);
  }

  private static long keyBytes(int length) {
    return (long) Varint.sizeOf(length) + length;
  }

  /**
   * Writes the bytes in a table.
   *
   * <pre>
   * range_deletions = fragment*
   * fragment        = len(start):varint start len(end):varint end
   *                   sequences:varint sequence:varint{sequences}      ; newest first
   * </pre>
   */
  public void encode(ByteBuffer target) {
    for (Fragment each : fragments) {
      write(target, each.start());
      write(target, each.end());
      long[] sequences = each.sequences();
      Varint.write(target, sequences.length);
      for (long sequence : sequences) {
        Varint.write(target, sequence);
      }
    }
  }

  private static void write(ByteBuffer target, Slice key) {
    Varint.write(target, key.length());
    target.put(key.array(), key.offset(), key.length());
  }

  /**
   * Reads so many bytes.
   *
   * @throws IllegalArgumentException when they are not what {@link #encode} writes
   */
  public static RangeDeletions decode(ByteSource bytes, int length) {
    List<Fragment> fragments = new ArrayList<>();
    Slice last = null;
    int behind = bytes.remaining() - length;
    while (bytes.remaining() > behind) {
      Slice start = readKey(bytes);
      Slice end = readKey(bytes);
      int count = Varint.readInt(bytes.next(Varint.MAX_BYTES));
      if (count < 1 || count > bytes.remaining()) {
        throw new IllegalArgumentException("a range was deleted " + count + " times");
      }
      long[] sequences = new long[count];
      for (int i = 0; i < count; i++) {
        sequences[i] = Varint.read(bytes.next(Varint.MAX_BYTES));
        if (i > 0 && sequences[i] >= sequences[i - 1]) {
          throw new IllegalArgumentException("sequences of a range are out of order");
        }
      }
      if (start.compareTo(end) >= 0 || (last != null && last.compareTo(start) > 0)) {
        throw new IllegalArgumentException("ranges are out of order");
      }
      fragments.add(Fragment.of(start, end, sequences[0]).deletedAt(sequences));
      last = end;
    }
    if (bytes.remaining() < behind) {
      throw new IllegalArgumentException("the last range is cut off");
    }
    return of(fragments);
  }

  private static Slice readKey(ByteSource bytes) {
    int length = Varint.readInt(bytes.next(Varint.MAX_BYTES));
    if (length > bytes.remaining()) {
      throw new IllegalArgumentException("a key is cut off");
    }
    byte[] key = new byte[length];
    bytes.next(length).get(key);
    return Slice.wrap(key);
  }
}
