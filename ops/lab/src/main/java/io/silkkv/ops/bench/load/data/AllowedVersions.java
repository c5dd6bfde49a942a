package io.silkkv.ops.bench.load.data;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one key may hold, as an atomic register under concurrent reads and writes (L. Lamport: "On
 * interprocess communication", 1986). Each write has a start and, when acknowledged, an end, on a
 * clock that counts the events of this register. A write is dead for a read when another one that
 * started after its end had taken effect before the read started; a write has taken effect when it
 * is acknowledged, or when a read returned it. A read must return a write that is not dead for it.
 *
 * <p>The starts and ends lie outside of the real ones, so that a correct system is never blamed.
 * Thread-safe.
 */
final class AllowedVersions {
  /** The length of a key that was never put. */
  private static final int ABSENT = -1;

  /** Writes that may still be read, more of them than a sane load has under way for one key. */
  private static final int MAX_VERSIONS = 64;

  private static final long OPEN = Long.MAX_VALUE;

  private final LoadValues values;
  private final long key;

  /**
   * Writes that may still be read, oldest first: the start, which is also the number, the length
   * and the end of each. All of a register is numbers. An old object that is given a reference to a
   * new one costs a pause of the garbage collector, and thousands of them cost milliseconds, which
   * would count as the measured system's.
   */
  @GuardedBy("this")
  private long[] starts = new long[2];

  @GuardedBy("this")
  private int[] lengths = new int[2];

  @GuardedBy("this")
  private long[] ends = new long[2];

  @GuardedBy("this")
  private int versions;

  /** The floors of the reads under way. */
  @GuardedBy("this")
  private long[] readFloors = new long[2];

  @GuardedBy("this")
  private int reads;

  @GuardedBy("this")
  private long clock;

  /** The latest start of a write that has taken effect. */
  @GuardedBy("this")
  private long floor;

  @GuardedBy("this")
  private boolean givenUp;

  /** A read under way. */
  final class OpenRead {
    /** The floor of the register when the read began. */
    private final long floor;

    @GuardedBy("AllowedVersions.this")
    private boolean closed;

    private OpenRead(long floor) {
      this.floor = floor;
    }

    /**
     * Judges an answer, whose checksum is right if it is long enough to have one.
     *
     * @return what is wrong, null for nothing
     */
    @Nullable String answered(byte @Nullable [] value) {
      synchronized (AllowedVersions.this) {
        close();
        return judge(floor, value);
      }
    }

    /** Idempotent. */
    void close() {
      synchronized (AllowedVersions.this) {
        if (!closed) {
          closed = true;
          forgetRead(floor);
        }
      }
    }
  }

  AllowedVersions(LoadValues values, long key) {
    this.values = values;
    this.key = key;
    add(0, ABSENT, 0);
  }

  /**
   * @return the version that the write has to carry
   */
  synchronized long beginWrite(int bytes) {
    long start = ++clock;
    if (!givenUp) {
      givenUp = versions == MAX_VERSIONS;
      if (givenUp) {
        versions = 0;
      } else {
        add(start, bytes, OPEN);
      }
    }
    return start;
  }

  @GuardedBy("this")
  private void add(long start, int length, long end) {
    if (versions == starts.length) {
      starts = Arrays.copyOf(starts, 2 * versions);
      lengths = Arrays.copyOf(lengths, 2 * versions);
      ends = Arrays.copyOf(ends, 2 * versions);
    }
    starts[versions] = start;
    lengths[versions] = length;
    ends[versions++] = end;
  }

  synchronized void acknowledged(long start) {
    long end = ++clock;
    for (int i = 0; i < versions; i++) {
      if (starts[i] == start) {
        ends[i] = end;
      }
    }
    tookEffect(start);
  }

  synchronized OpenRead beginRead() {
    if (reads == readFloors.length) {
      readFloors = Arrays.copyOf(readFloors, 2 * reads);
    }
    readFloors[reads++] = floor;
    return new OpenRead(floor);
  }

  @GuardedBy("this")
  private void forgetRead(long itsFloor) {
    int i = 0;
    while (readFloors[i] != itsFloor) {
      i++;
    }
    readFloors[i] = readFloors[--reads];
  }

  @GuardedBy("this")
  private @Nullable String judge(long from, byte @Nullable [] value) {
    if (givenUp) {
      return null;
    }
    boolean overwritten = false;
    // Short values of two writes may be equal: then only the older one is sure to be in effect.
    for (int i = 0; i < versions; i++) {
      if (!matches(i, value)) {
        continue;
      }
      if (ends[i] >= from) {
        tookEffect(starts[i]);
        return null;
      }
      overwritten = true;
    }
    return "read "
        + (value == null ? "nothing" : Oracle.show(value))
        + (overwritten ? ", which was overwritten before the read began" : "")
        + "; possible were "
        + possible(from);
  }

  @GuardedBy("this")
  private boolean matches(int version, byte @Nullable [] value) {
    if (value == null || lengths[version] != value.length) {
      return value == null && lengths[version] == ABSENT;
    }
    return value.length >= LoadValues.HEADER_BYTES
        ? LoadValues.version(value) == starts[version]
        : Arrays.equals(value, values.value(key, starts[version], value.length));
  }

  /** Forgets what is dead for all reads, also for those under way. */
  @GuardedBy("this")
  private void tookEffect(long start) {
    if (start <= floor) {
      return;
    }
    floor = start;
    long oldest = floor;
    for (int i = 0; i < reads; i++) {
      oldest = Math.min(oldest, readFloors[i]);
    }
    int kept = 0;
    for (int i = 0; i < versions; i++) {
      if (ends[i] >= oldest) {
        starts[kept] = starts[i];
        lengths[kept] = lengths[i];
        ends[kept++] = ends[i];
      }
    }
    versions = kept;
  }

  @GuardedBy("this")
  private String possible(long from) {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < versions; i++) {
      if (ends[i] >= from && texts.size() < 4) {
        texts.add(
            lengths[i] == ABSENT
                ? "nothing"
                : "write " + starts[i] + " of " + lengths[i] + " bytes");
      }
    }
    return String.join(", ", texts);
  }
}
