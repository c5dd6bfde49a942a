package io.silkkv.engine.api;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Ordered edits that become visible together. Keys and values are kept as views, not copied, until
 * the engine has written them. Not thread-safe.
 */
public final class WriteBatch {
  /**
   * One edit of a batch. Tell the kinds apart with {@link #match} or {@link #accept}, not with
   * instanceof: then a new kind does not compile until every place handles it.
   */
  public sealed interface Mutation {
    Slice key();

    /** The result of the function for this kind. */
    <R> R match(Function<Put, R> put, Function<Delete, R> delete, Function<DeleteRange, R> range);

    /** Runs the action for this kind. */
    void accept(Consumer<Put> put, Consumer<Delete> delete, Consumer<DeleteRange> range);
  }

  /**
   * Sets a key to a value.
   *
   * @param expiresAt readers see the key until the {@linkplain WriteBatch#clock clock} has passed
   *     this; 0 for ever
   */
  public record Put(Slice key, Slice value, long expiresAt) implements Mutation {
    /** Without a TTL. */
    public Put(Slice key, Slice value) {
      this(key, value, 0);
    }

    @Override
    public <R> R match(
        Function<Put, R> put, Function<Delete, R> delete, Function<DeleteRange, R> range) {
      return put.apply(this);
    }

    @Override
    public void accept(Consumer<Put> put, Consumer<Delete> delete, Consumer<DeleteRange> range) {
      put.accept(this);
    }
  }

  /**
   * Removes a key; no error when it is absent.
   *
   * @param expired whether the reason is the end of its TTL; the engine does not store that
   */
  public record Delete(Slice key, boolean expired) implements Mutation {
    /** One that a user asked for. */
    public Delete(Slice key) {
      this(key, false);
    }

    @Override
    public <R> R match(
        Function<Put, R> put, Function<Delete, R> delete, Function<DeleteRange, R> range) {
      return delete.apply(this);
    }

    @Override
    public void accept(Consumer<Put> put, Consumer<Delete> delete, Consumer<DeleteRange> range) {
      delete.accept(this);
    }
  }

  /**
   * Removes all keys of {@code [start, end)}.
   *
   * @param end greater than {@code start}
   */
  public record DeleteRange(Slice start, Slice end) implements Mutation {
    public DeleteRange {
      if (start.compareTo(end) >= 0) {
        throw new IllegalArgumentException("a range must end after its start");
      }
    }

    @Override
    public Slice key() {
      return start;
    }

    @Override
    public <R> R match(
        Function<Put, R> put, Function<Delete, R> delete, Function<DeleteRange, R> range) {
      return range.apply(this);
    }

    @Override
    public void accept(Consumer<Put> put, Consumer<Delete> delete, Consumer<DeleteRange> range) {
      range.accept(this);
    }
  }

  private final List<Mutation> mutations = new ArrayList<>();
  private long clock;

  public WriteBatch put(Slice key, Slice value) {
    return add(new Put(key, value));
  }

  public WriteBatch delete(Slice key) {
    return add(new Delete(key));
  }

  /**
   * Removes all keys of {@code [start, end)}.
   *
   * @throws IllegalArgumentException when the range is empty
   */
  public WriteBatch deleteRange(Slice start, Slice end) {
    return add(new DeleteRange(start, end));
  }

  /** Appends one edit. */
  public WriteBatch add(Mutation mutation) {
    mutations.add(mutation);
    return this;
  }

  /** Moves the engine's clock forward, at the moment in which the edits become visible. */
  public WriteBatch at(long clockMillis) {
    clock = clockMillis;
    return this;
  }

  /** The owner's time in milliseconds, by which keys expire; 0 leaves the clock as it is. */
  public long clock() {
    return clock;
  }

  /** The edits in order; a live view. */
  public List<Mutation> mutations() {
    return mutations;
  }

  public int count() {
    return mutations.size();
  }

  /** What it counts against a {@linkplain StorageEngine#writeRate write rate}. */
  public long keyAndValueBytes() {
    long bytes = 0;
    for (Mutation edit : mutations) {
      bytes += edit.key().length() + (edit instanceof Put put ? put.value().length() : 0);
    }
    return bytes;
  }

  public boolean isEmpty() {
    return mutations.isEmpty();
  }
}
