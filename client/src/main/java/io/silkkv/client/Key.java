package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key that sorts by its parts. {@code Key.of("order", "ada", 17)} is stored as the text {@code
 * order#ada#%b17#}. That text begins another key's exactly if these are the other's first parts, so
 * a key is also a prefix, for scans, watches, deletes and roles. Immutable.
 *
 * <p>A part is an integer, an {@link Instant}, a {@link UUID}, a {@code byte[]} or a {@link
 * String}; parts of different types sort in that order. Text sorts by code point, and UUIDs and
 * bytes sort unsigned.
 */
public final class Key implements Comparable<Key> {
  private final String text;

  private Key(String text) {
    this.text = text;
  }

  /**
   * The key of these parts. An integer gives the same key as a byte, short, int or long.
   *
   * @throws IllegalArgumentException without parts, for null, for a part of another type, and for
   *     text with half of a surrogate pair
   */
  public static Key of(Object... parts) {
    if (parts == null || parts.length == 0) {
      throw new IllegalArgumentException("a key needs at least one part that is not null");
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < parts.length; i++) {
      text.append(KeyPart.encode(parts[i], i)).append(KeyPart.END);
    }
    return new Key(text.toString());
  }

  /**
   * Reads what {@link #bytes} gave, such as the key of an entry.
   *
   * @throws IllegalArgumentException unless {@link #of} can make exactly these bytes
   */
  public static Key parse(byte[] bytes) {
    try {
      Key key = of(new Key(new String(bytes, StandardCharsets.UTF_8)).parts().toArray());
      if (Arrays.equals(key.bytes(), bytes)) {
        return key;
      }
    } catch (IllegalArgumentException malformed) {
      throw foreign(bytes, malformed);
    }
    throw foreign(bytes, null);
  }

  /** Reads what {@link #toString} gave. See {@link #parse(byte[])}. */
  public static Key parse(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    Key key = parse(bytes);
    if (!key.text.equals(text)) {
      throw foreign(bytes, null);
    }
    return key;
  }

  private static IllegalArgumentException foreign(byte[] bytes, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        KeyText.show(ByteString.copyFrom(bytes))
            + " was not made by Key.of, whose keys look like order#ada#%b17#: read it as bytes or text",
        cause);
  }

  /** This key with further parts. See {@link #of}. */
  public Key and(Object... parts) {
    return new Key(text + of(parts).text);
  }

  /** The parts, with integers as {@link Long}. */
  public List<Object> parts() {
    return storedParts().stream().map(KeyPart::decode).toList();
  }

  private List<String> storedParts() {
    List<String> pieces = List.of(text.split(KeyPart.END, -1));
    return pieces.subList(0, pieces.size() - 1);
  }

  /**
   * The part at an index, which counts from 0.
   *
   * @throws IllegalArgumentException if the key has no text there
   */
  public String text(int index) {
    return part(index, String.class);
  }

  /** Like {@link #text}, for an integer. */
  public long number(int index) {
    return part(index, Long.class);
  }

  /** Like {@link #text}, for an instant. */
  public Instant instant(int index) {
    return part(index, Instant.class);
  }

  /** Like {@link #text}, for a UUID. */
  public UUID uuid(int index) {
    return part(index, UUID.class);
  }

  /** Like {@link #text}, for bytes. */
  public byte[] binary(int index) {
    return part(index, byte[].class);
  }

  private <T> T part(int index, Class<T> type) {
    List<String> parts = storedParts();
    Object part = index >= 0 && index < parts.size() ? KeyPart.decode(parts.get(index)) : null;
    if (part == null || !type.isInstance(part)) {
      throw new IllegalArgumentException(
          KeyText.show(ByteString.copyFromUtf8(text))
              + " has no "
              + type.getSimpleName()
              + " at index "
              + index
              + ", but "
              + (part == null
                  ? "parts from 0 to " + (parts.size() - 1)
                  : "a part of the type " + part.getClass().getSimpleName()));
    }
    return type.cast(part);
  }

  /** Whether the first parts of this key, or all of them, are those of another. */
  public boolean startsWith(Key prefix) {
    return text.startsWith(prefix.text);
  }

  /** The stored form, for any call that takes a key or a prefix as bytes. */
  public byte[] bytes() {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The order of a scan. */
  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes(), other.bytes());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Key key && text.equals(key.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** The stored form, for any call that takes a key as text, and for the command line. */
  @Override
  public String toString() {
    return text;
  }
}
