package io.silkkv.resp;

import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored hash, indexed where they lie. A field is named by its <em>offset</em> in
 * the stored bytes. See {@link Value} for the format. Thread-safe.
 */
final class Fields {
  /** The offset of a field that is not there. */
  static final int MISSING = 0;

  /** What both indexes take for each field. */
  static final long INDEX_BYTES = 2L * Integer.BYTES + Long.BYTES;

  /** Secret, so that no client can choose fields that collide. */
  private static final long MULTIPLIER = new SplittableRandom().nextLong() | 1;

  static final Fields NONE = new Fields(Bytes.of(Value.HEADER + "h"), 0);

  private final byte[] bytes;
  private final int size;

  /** Offsets, by open addressing. At most half full. */
  private final int[] table;

  /** Rank and offset of each field, ascending; null before the first scan. */
  private volatile long @Nullable [] ranked;

  private Fields(byte[] bytes, int size) {
    this.bytes = bytes;
    this.size = size;
    this.table = new int[2 * size + 1];
  }

  static Fields of(byte[] stored, WorkBudget effort) {
    effort.copy(stored.length);
    int count = count(stored);
    if (count <= 0) {
      throw Value.unreadable();
    }
    effort.spend(count * WorkBudget.ITEM);
    var fields = new Fields(stored, count);
    for (int at = Value.START; at < stored.length; at = fields.next(at)) {
      int length = length(stored, at);
      effort.spend(2L * length);
      int slot = fields.slot(stored, at + Integer.BYTES, length);
      if (fields.table[slot] != MISSING) {
        return of(fields.withoutRepeats(effort), effort);
      }
      fields.table[slot] = at;
    }
    return fields;
  }

  /** Another client of the cluster may have stored a field twice. Then its last value counts. */
  private byte[] withoutRepeats(WorkBudget effort) {
    effort.spend(4 * WorkBudget.ITEM * size + bytes.length);
    var hash = new HashValue(NONE, effort);
    for (int at = Value.START; at < bytes.length; at = next(at)) {
      hash.put(field(at).toString(), value(at).toString());
    }
    return hash.encode();
  }

  /** The number of fields in a stored hash; -1 if it is malformed. */
  static int count(byte[] stored) {
    int items = 0;
    for (int at = Value.START; at < stored.length; items++) {
      int remaining = stored.length - at - Integer.BYTES;
      int length = remaining < 0 ? -1 : length(stored, at);
      if (length < 0 || length > remaining) {
        return -1;
      }
      at += Integer.BYTES + length;
    }
    return items % 2 == 0 ? items / 2 : -1;
  }

  /**
   * Where a field comes in a scan, from 0 to 2<sup>32</sup>-1. All gateways agree on it, and it
   * does not depend on other fields, so a cursor needs no state.
   */
  static long rank(String field) {
    return rank(Bytes.of(field), 0, field.length());
  }

  private static long rank(byte[] source, int start, int length) {
    var checksum = new CRC32C();
    checksum.update(source, start, length);
    return checksum.getValue();
  }

  int size() {
    return size;
  }

  /** The offset behind the last field; the first is at {@link Value#START}. */
  int end() {
    return bytes.length;
  }

  int next(int offset) {
    return behind(behind(offset));
  }

  int find(String field) {
    return size == 0 ? MISSING : table[slot(Bytes.of(field), 0, field.length())];
  }

  CharSequence field(int offset) {
    return new AsciiString(bytes, offset + Integer.BYTES, length(bytes, offset), false);
  }

  CharSequence value(int offset) {
    return field(behind(offset));
  }

  /** Copies the stored bytes between two offsets. */
  void copy(int from, int to, ByteBuffer out) {
    out.put(bytes, from, to - from);
  }

  /** The fields by rank. */
  Ranking ranking(WorkBudget effort) {
    long[] sorted = ranked;
    if (sorted == null) {
      effort.spend(2 * WorkBudget.ITEM * size);
      effort.copy(bytes.length);
      sorted = new long[size];
      int index = 0;
      for (int at = Value.START; at < bytes.length; at = next(at)) {
        sorted[index++] =
            (rank(bytes, at + Integer.BYTES, length(bytes, at)) << Ranking.OFFSET_BITS) | at;
      }
      Arrays.sort(sorted);
      ranked = sorted;
    }
    return new Ranking(sorted);
  }

  /** The slot of the table that has the field, or else the free one where it belongs. */
  private int slot(byte[] source, int start, int length) {
    long hash = MULTIPLIER;
    for (int i = start; i < start + length; i++) {
      hash = (hash ^ (hash >>> Integer.SIZE) ^ Byte.toUnsignedInt(source[i])) * MULTIPLIER;
    }
    hash = (hash ^ (hash >>> Integer.SIZE)) * MULTIPLIER;
    int slot = (int) (((hash >>> Integer.SIZE) * table.length) >>> Integer.SIZE);
    while (table[slot] != MISSING
        && !Arrays.equals(
            bytes,
            table[slot] + Integer.BYTES,
            behind(table[slot]),
            source,
            start,
            start + length)) {
      slot = slot + 1 == table.length ? 0 : slot + 1;
    }
    return slot;
  }

  private int behind(int item) {
    return item + Integer.BYTES + length(bytes, item);
  }

  private static int length(byte[] stored, int item) {
    return (stored[item] << 24)
        | ((stored[item + 1] & 0xFF) << 16)
        | ((stored[item + 2] & 0xFF) << 8)
        | (stored[item + 3] & 0xFF);
  }

  /** Numbers the fields from 0 on, in the order of their ranks. */
  static final class Ranking {
    private static final int OFFSET_BITS = 30;

    private final long[] sorted;

    private Ranking(long[] sorted) {
      this.sorted = sorted;
    }

    /** The number of fields whose rank is lower. */
    int before(long rank) {
      // No field has offset 0, so the search misses.
      return -1 - Arrays.binarySearch(sorted, rank << OFFSET_BITS);
    }

    long rank(int number) {
      return sorted[number] >>> OFFSET_BITS;
    }

    int offset(int number) {
      return (int) (sorted[number] & ((1 << OFFSET_BITS) - 1));
    }
  }
}
