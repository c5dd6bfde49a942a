package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import java.util.function.Function;

/** What must be true of a key for a command to be applied. */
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
      Function<ValueEquals, R> valueEquals);

  /** The key has no value. */
  record Absent(Slice key) implements Condition {
    @Override
    public <R> R match(
        Function<Absent, R> absent,
        Function<Present, R> present,
        Function<VersionEquals, R> versionEquals,
        Function<ValueEquals, R> valueEquals) {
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
        Function<ValueEquals, R> valueEquals) {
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
        Function<ValueEquals, R> valueEquals) {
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
        Function<ValueEquals, R> valueEquals) {
      return valueEquals.apply(this);
    }
  }
}
