package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import java.util.function.Function;

/** What must be true of a key, or of a range, for a command to be applied. */
public sealed interface Condition {
  Slice key();

  /**
   * The result of the function for this kind. Unlike with instanceof, a new kind does not compile
   * until every place handles it.
   */
  <R> R match(
      Function<Absent, R> absent,
      Function<Present, R> present,
      Function<VersionEquals, R> versionEquals,
      Function<ValueEquals, R> valueEquals,
      Function<NoneNewer, R> noneNewer);

  /** The key has no value. */
  record Absent(Slice key) implements Condition {
    @Override
    public <R> R match(
        Function<Absent, R> absent,
        Function<Present, R> present,
        Function<VersionEquals, R> versionEquals,
        Function<ValueEquals, R> valueEquals,
        Function<NoneNewer, R> noneNewer) {
      return absent.apply(this);
    }
  }

  /** The key has a value. */
  record Present(Slice key) implements Condition {
    @Override
    public <R> R match(
        Function<Absent, R> absent,
        Function<Present, R> present,
        Function<VersionEquals, R> versionEquals,
        Function<ValueEquals, R> valueEquals,
        Function<NoneNewer, R> noneNewer) {
      return present.apply(this);
    }
  }

  /** The key has a value that was written at this sequence. */
  record VersionEquals(Slice key, long version) implements Condition {
    /**
     * @throws IllegalArgumentException when the version is negative
     */
    public VersionEquals {
      if (version < 0) {
        throw new IllegalArgumentException("version " + version + " must not be negative");
      }
    }

    @Override
    public <R> R match(
        Function<Absent, R> absent,
        Function<Present, R> present,
        Function<VersionEquals, R> versionEquals,
        Function<ValueEquals, R> valueEquals,
        Function<NoneNewer, R> noneNewer) {
      return versionEquals.apply(this);
    }
  }

  /** The key has exactly this value. */
  record ValueEquals(Slice key, Slice value) implements Condition {
    @Override
    public <R> R match(
        Function<Absent, R> absent,
        Function<Present, R> present,
        Function<VersionEquals, R> versionEquals,
        Function<ValueEquals, R> valueEquals,
        Function<NoneNewer, R> noneNewer) {
      return valueEquals.apply(this);
    }
  }

  /**
   * No key from this one to before the end is live with a version above a sequence. It fails in a
   * shard that had not reached the sequence before the entry: that is not the shard which was read.
   */
  record NoneNewer(Slice key, Slice end, long sequence) implements Condition {

    /**
     * @throws IllegalArgumentException when the range is empty or the sequence negative
     */
    public NoneNewer {
      if (key.compareTo(end) >= 0) {
        throw new IllegalArgumentException("a range must end behind its start");
      } else if (sequence < 0) {
        throw new IllegalArgumentException("sequence " + sequence + " must not be negative");
      }
    }

    public KeyInterval interval() {
      return new KeyInterval(key, end);
    }

    /** This condition, once it is known to hold at a later sequence. */
    public NoneNewer heldAt(long later) {
      return new NoneNewer(key, end, later);
    }

    /** One that fails wherever this one is judged. */
    public NoneNewer failed() {
      return new NoneNewer(key, end, Long.MAX_VALUE);
    }

    @Override
    public <R> R match(
        Function<Absent, R> absent,
        Function<Present, R> present,
        Function<VersionEquals, R> versionEquals,
        Function<ValueEquals, R> valueEquals,
        Function<NoneNewer, R> noneNewer) {
      return noneNewer.apply(this);
    }
  }
}
