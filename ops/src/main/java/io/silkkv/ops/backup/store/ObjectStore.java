package io.silkkv.ops.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;

/**
 * Objects named {@code folder/name}. A write is atomic and durable, and every later read or listing
 * sees it. {@code toString} is the location for messages. Thread-safe.
 *
 * <p>A {@link java.nio.file.FileSystemException} is a refusal that a retry does not change.
 */
public interface ObjectStore extends AutoCloseable {
  /**
   * An object in a listing.
   *
   * @param name without its folder
   * @param modified by the store's clock
   * @param archived whether it must be thawed before it can be read
   */
  record Item(String name, long bytes, Instant modified, boolean archived) {}

  /** The names from {@code first} to {@code last}, with both. */
  record Range(String first, String last) {
    public static final Range ALL = startingWith("");

    public static Range startingWith(String prefix) {
      return new Range(prefix, prefix + Character.MAX_VALUE);
    }
  }

  /** Takes a listing piece by piece. It may delete what it is given. */
  interface Sink<T> {
    void accept(T listed) throws IOException;
  }

  /** An object that is being written. Closing drops it unless it is published. Not thread-safe. */
  interface Draft extends Closeable {
    void write(ByteBuffer bytes) throws IOException;

    /** Writes to this draft. Closing the stream does nothing. */
    default OutputStream stream() {
      return new OutputStream() {
        @Override
        public void write(int value) throws IOException {
          write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] source, int from, int count) throws IOException {
          Draft.this.write(ByteBuffer.wrap(source, from, count));
        }
      };
    }

    /** Stores it, in place of any object of that name. */
    void publish(String path) throws IOException;
  }

  Draft draft() throws IOException;

  default void put(String path, byte[] content) throws IOException {
    try (Draft draft = draft()) {
      draft.write(ByteBuffer.wrap(content));
      draft.publish(path);
    }
  }

  /** Reads an object; {@link NoSuchFileException} if it is missing. */
  InputStream open(String path) throws IOException;

  /** By a read, because that is cheaper than a listing in S3. */
  default boolean exists(String path) throws IOException {
    try {
      open(path).close();
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** The objects of a folder, in any order; none if it is missing. */
  default List<Item> list(String folder) throws IOException {
    List<Item> items = new ArrayList<>();
    scan(folder, List.of(Range.ALL), items::add);
    return items;
  }

  /**
   * Lists parts of a folder of any size, in any order.
   *
   * @param ranges must not overlap
   */
  void scan(String folder, List<Range> ranges, Sink<Item> sink) throws IOException;

  /** Lists a folder's names alone, which may be cheaper. */
  default void names(String folder, Sink<String> sink) throws IOException {
    scan(folder, List.of(Range.ALL), item -> sink.accept(item.name()));
  }

  /**
   * The objects with these names, as far as they exist. Its cost does not grow with the folder.
   *
   * @param names neighbours in the order of the folder's names
   */
  default List<Item> find(String folder, NavigableSet<String> names) throws IOException {
    List<Item> items = new ArrayList<>();
    scan(folder, List.of(new Range(names.first(), names.last())), items::add);
    items.removeIf(item -> !names.contains(item.name()));
    return items;
  }

  /** Deletes an object if it exists. */
  void delete(String path) throws IOException;

  /**
   * Deletes what killed writers left, if it was last written before a time of the store's clock.
   */
  void deleteDrafts(Instant before) throws IOException;

  @Override
  void close();
}
