package io.silkkv.engine.read;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.base.ExpiringValue;
import io.silkkv.engine.base.ValueKind;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.iterator.InternalIterator;
import io.silkkv.engine.range.RangeDeletion;
import io.silkkv.engine.range.RangeUnion;
import io.silkkv.engine.sstable.BlobReadAhead;
import io.silkkv.engine.sstable.BlobReference;
import org.jspecify.annotations.Nullable;

/**
 * Turns the internal entries of all versions into the live keys at a sequence, like LevelDB's
 * DBIter.
 *
 * <p>Going forward, the inner iterator stands on the entry that the cursor shows. Going backward,
 * it stands before the first version of the key that the cursor shows, because all versions had to
 * be passed to find the newest visible one; key and value are kept in copies then.
 */
final class UserCursor implements Cursor {
  /** After so many useless steps a seek is cheaper than one more. */
  private static final int STEPS_BEFORE_SEEK = 16;

  /** The most dead keys that one move of a halting cursor passes. */
  private static final int DEAD_KEYS_PER_MOVE = 128;

  /** Before every version of a key. */
  private static final long NEWEST = Long.MAX_VALUE;

  /** After every version of a key: sequences start at 1. */
  private static final long OLDEST = 0;

  /** Which of the cursors of a {@link io.silkkv.engine.api.ReadView} this is. */
  enum Mode {
    PLAIN,
    HALTING,
    EXPIRING
  }

  private final InternalIterator entries;
  private final RangeUnion ranges;
  private final ReadState state;
  private final long sequence;
  private final long clock;
  private final Mode mode;
  private final IoClass why;
  private final BlobReadAhead blobs;
  private final @Nullable Slice lower;
  private final @Nullable Slice upper;

  private boolean closed;
  private boolean valid;
  private boolean forward = true;

  /** What the cursor shows; the value is null when the inner iterator stands on it. */
  private Slice key = Slice.EMPTY;

  private @Nullable Slice value;
  private long version;
  private ValueKind kind = ValueKind.PUT;

  /** The value behind a reference, once somebody has asked for it. */
  private @Nullable Slice blob;

  /** The sequence of the range tombstone that hid the last dead entry. */
  private long hiddenBy;

  /** How many entries it has hidden since the last live key, or since {@link #skipped} was set. */
  private long hiddenInARow;

  /** The fragment of it that is being skipped; null while steps are cheaper. */
  private @Nullable RangeDeletion skipped;

  /**
   * @param state what to read; takes over the caller's reference when it returns
   * @param sequence newest visible sequence
   * @param clock keys that expired before this are not shown
   * @param why class of the reads
   * @param lower first key within the bounds, or null
   * @param upper first key after the bounds, or null
   */
  UserCursor(
      ReadState state,
      Mode mode,
      long sequence,
      long clock,
      IoClass why,
      @Nullable Slice lower,
      @Nullable Slice upper) {
    this.state = state;
    this.entries =
        mode == Mode.EXPIRING ? state.expiring(lower, why) : state.iterator(lower, upper, why);
    this.ranges = state.ranges();
    this.sequence = sequence;
    this.clock = clock;
    this.mode = mode;
    this.why = why;
    this.blobs = new BlobReadAhead(why);
    this.lower = lower == null ? null : lower.copy();
    this.upper = upper == null ? null : upper.copy();
  }

  @Override
  public boolean valid() {
    return valid;
  }

  @Override
  public boolean live() {
    checkValid();
    return kind != ValueKind.DELETE;
  }

  @Override
  public void first() {
    leave();
    if (lower == null) {
      entries.seekToFirst();
    } else {
      entries.seek(lower, NEWEST);
    }
    settleForward(null);
  }

  @Override
  public void last() {
    leave();
    if (upper == null) {
      entries.seekToLast();
    } else {
      entries.seekForPrev(upper, NEWEST);
    }
    settleBackward();
  }

  @Override
  public void seek(Slice target) {
    leave();
    Slice from = lower != null && lower.compareTo(target) > 0 ? lower : target;
    entries.seek(from, NEWEST);
    settleForward(null);
  }

  @Override
  public void seekForPrev(Slice target) {
    leave();
    if (upper != null && upper.compareTo(target) <= 0) {
      entries.seekForPrev(upper, NEWEST);
    } else {
      entries.seekForPrev(target, OLDEST);
    }
    settleBackward();
  }

  @Override
  public void next() {
    checkValid();
    leave();
    Slice passed = key;
    if (!forward) {
      entries.seek(passed, OLDEST);
    } else if (kind != ValueKind.DELETE) {
      // At a halt, the inner iterator may have passed the key already.
      entries.next();
    }
    settleForward(passed);
  }

  @Override
  public void prev() {
    checkValid();
    leave();
    if (forward) {
      entries.seekForPrev(key, NEWEST);
    }
    settleBackward();
  }

  /**
   * Moves to the newest visible version of the next live key.
   *
   * @param passedKey a key whose remaining versions are to be skipped, or null
   */
  private void settleForward(@Nullable Slice passedKey) {
    forward = true;
    valid = false;
    value = null;
    Slice passed = passedKey;
    int steps = 0;
    int dead = 0;
    while (entries.valid()) {
      Slice at = entries.key();
      if (upper != null && at.compareTo(upper) >= 0) {
        return;
      }
      if (passed != null && at.equals(passed)) {
        if (++steps > STEPS_BEFORE_SEEK) {
          entries.seek(passed, OLDEST);
          steps = 0;
        } else {
          pass();
        }
      } else if (entries.sequence() > sequence) {
        Slice newer = at.copy();
        if (!skipNewerVersions(newer) && haltsAt(newer, ++dead)) {
          return;
        }
      } else if (!isLive(at)) {
        passed = at.copy();
        if (haltsAt(passed, ++dead)) {
          return;
        }
        steps = 0;
        pass();
      } else {
        hiddenInARow = 0;
        skipped = null;
        key = at.copy();
        version = entries.sequence();
        kind = entries.kind();
        valid = true;
        return;
      }
    }
  }

  /**
   * Passes the versions of a key that the view cannot see; returns whether an older one follows.
   */
  private boolean skipNewerVersions(Slice of) {
    for (int steps = 0; entries.valid() && entries.key().equals(of); steps++) {
      if (entries.sequence() <= sequence) {
        return true;
      }
      if (steps < STEPS_BEFORE_SEEK) {
        entries.next();
      } else {
        entries.seek(of, sequence);
      }
    }
    return false;
  }

  /** Moves back over all versions of a key at a time until one is live. */
  private void settleBackward() {
    forward = false;
    valid = false;
    value = null;
    int dead = 0;
    while (entries.valid()) {
      Slice candidate = entries.key().copy();
      if (lower != null && candidate.compareTo(lower) < 0) {
        return;
      }
      newestVisible(candidate);
      if (valid || haltsAt(candidate, ++dead)) {
        return;
      }
    }
  }

  /** Stands on a dead key if it is the last that this move may pass. */
  private boolean haltsAt(Slice deadKey, int deadKeys) {
    if (mode != Mode.PLAIN && deadKeys == DEAD_KEYS_PER_MOVE) {
      key = deadKey;
      kind = ValueKind.DELETE;
      value = Slice.EMPTY;
      valid = true;
    }
    return valid;
  }

  /** Passes all versions of a key, oldest first, and shows the newest visible one if it is live. */
  private void newestVisible(Slice candidate) {
    int steps = 0;
    Slice newest = null;
    long newestVersion = 0;
    while (entries.valid() && entries.key().equals(candidate)) {
      if (++steps > STEPS_BEFORE_SEEK && entries.sequence() <= sequence) {
        // A key with many versions: go straight to the newest visible one, then past them all.
        entries.seek(candidate, sequence);
        newest = isLive(candidate) ? entries.value().copy() : null;
        newestVersion = entries.sequence();
        kind = entries.kind();
        entries.seekForPrev(candidate, NEWEST);
        break;
      }
      if (entries.sequence() > sequence) {
        entries.seekForPrev(candidate, NEWEST);
        break;
      }
      newest = isLive(candidate) ? entries.value().copy() : null;
      newestVersion = entries.sequence();
      kind = entries.kind();
      pass();
    }
    if (newest != null) {
      hiddenInARow = 0;
      skipped = null;
      key = candidate;
      value = newest;
      version = newestVersion;
      valid = true;
    }
  }

  @Override
  public Slice key() {
    checkValid();
    return key;
  }

  @Override
  public Slice value() {
    return switch (kind) {
      case PUT, DELETE -> stored();
      case EXPIRING -> ExpiringValue.value(stored());
      case REFERENCE -> blob();
    };
  }

  private Slice blob() {
    Slice known = blob;
    if (known == null) {
      known = state.version().blob(key, BlobReference.decode(stored()), blobs);
      blob = known;
    }
    return known;
  }

  @Override
  public long expiresAt() {
    checkValid();
    return kind == ValueKind.PUT ? 0 : expiresAt(kind, stored());
  }

  static long expiresAt(ValueKind kind, Slice stored) {
    return switch (kind) {
      case PUT, DELETE -> 0;
      case EXPIRING -> ExpiringValue.expiresAt(stored);
      case REFERENCE -> BlobReference.decode(stored).expiresAt();
    };
  }

  private Slice stored() {
    checkValid();
    Slice copy = value;
    return copy == null ? entries.value() : copy;
  }

  @Override
  public long version() {
    checkValid();
    return state.keyVersions() ? version : 0;
  }

  @Override
  public long blockBytes() {
    return state.version().cursorBytes();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      valid = false;
      blob = null;
      try {
        entries.close();
      } finally {
        state.release();
      }
    }
  }

  /** Whether the entry at hand, which is visible, is a value that nothing has deleted. */
  private boolean isLive(Slice at) {
    if (!survivesRanges(at) || entries.kind().isTombstone()) {
      return false;
    }
    long expiresAt =
        entries.kind() == ValueKind.PUT ? 0 : expiresAt(entries.kind(), entries.value());
    if (VersionedValue.isOver(expiresAt, clock)) {
      return false;
    }
    return mode != Mode.EXPIRING
        || expiresAt == 0
        || !state.changedOutsideExpiring(at, entries.sequence(), sequence, why);
  }

  /** Also notes when one tombstone hides so many entries that a skip pays. */
  private boolean survivesRanges(Slice at) {
    long deletedAt = ranges.isEmpty() ? 0 : ranges.newestOf(at, sequence);
    if (deletedAt == 0 || deletedAt <= entries.sequence()) {
      return true;
    }
    hiddenInARow = deletedAt == hiddenBy ? hiddenInARow + 1 : 1;
    hiddenBy = deletedAt;
    if (hiddenInARow > STEPS_BEFORE_SEEK) {
      skipped = ranges.around(at, deletedAt);
      hiddenInARow = 0;
    }
    return false;
  }

  /** Leaves the entry at hand, and perhaps many more that a range tombstone hides. */
  private void pass() {
    RangeDeletion tombstone = skipped;
    if (tombstone != null && tombstone.hides(entries.key(), entries.sequence())) {
      entries.skip(tombstone, forward);
    } else {
      entries.step(forward);
    }
  }

  /** Before every move: one that fails leaves no position. */
  private void leave() {
    if (closed) {
      throw new IllegalStateException("the cursor is closed");
    }
    valid = false;
    blob = null;
  }

  private void checkValid() {
    if (!valid) {
      throw new IllegalStateException("the cursor does not stand on a key");
    }
  }
}
