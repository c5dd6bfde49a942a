package io.silkkv.router;

import com.google.protobuf.ByteString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rule {@code cluster.keep-together}: which keys automatic splits try to keep in one shard, so
 * that a batch of them stays cheap. Such keys share a prefix and are called a family. Immutable.
 *
 * <pre>
 * rule = "" | "none"           there are no families
 *      | count ":" delimiter   equal up to and including that occurrence of the delimiter
 *      | "prefix:" count       equal in so many bytes
 * </pre>
 *
 * <p>The delimiter is {@link KeyText}. A key that is too short for the rule is in no family.
 */
public final class KeepTogether {
  /** The default, without families. */
  public static final KeepTogether UNSET = new KeepTogether("", 0, ByteString.EMPTY);

  /** No families. */
  public static final KeepTogether NONE = new KeepTogether("none", 0, ByteString.EMPTY);

  private static final Pattern PREFIX = Pattern.compile("prefix:([1-9][0-9]{0,3})");
  private static final Pattern DELIMITED = Pattern.compile("([1-9][0-9]{0,3}):(.{1,64})");

  private final String text;

  /** Of delimiters, or of bytes when the delimiter is empty; 0 when there are no families. */
  private final int count;

  private final ByteString delimiter;

  private KeepTogether(String text, int count, ByteString delimiter) {
    this.text = text;
    this.count = count;
    this.delimiter = delimiter;
  }

  /**
   * Reads a value of {@code cluster.keep-together}.
   *
   * @throws IllegalArgumentException naming the valid forms
   */
  public static KeepTogether parse(String text) {
    if (text.isEmpty()) {
      return UNSET;
    }
    if (text.equals(NONE.text)) {
      return NONE;
    }
    Matcher prefix = PREFIX.matcher(text);
    if (prefix.matches()) {
      return new KeepTogether(text, Integer.parseInt(prefix.group(1)), ByteString.EMPTY);
    }
    Matcher delimited = DELIMITED.matcher(text);
    if (delimited.matches()) {
      int count = Integer.parseInt(delimited.group(1));
      ByteString delimiter = KeyText.parse(delimited.group(2));
      return new KeepTogether(count + ":" + KeyText.format(delimiter), count, delimiter);
    }
    throw new IllegalArgumentException(
        "'"
            + text
            + "' is no keep-together rule; write 2:/ (keys that are equal up to the second /),"
            + " prefix:8 (keys with the same first 8 bytes) or none");
  }

  /** The nearest split key, at or before a key, that does not divide its family. */
  public ByteString cutBefore(ByteString key) {
    int length = familyLength(key);
    return length < 0 ? key : key.substring(0, length);
  }

  /** Negative when the key is in no family. */
  private int familyLength(ByteString key) {
    if (delimiter.isEmpty()) {
      return count > 0 && key.size() >= count ? count : -1;
    }
    int found = 0;
    int at = 0;
    while (at < key.size()) {
      if (key.byteAt(at) == delimiter.byteAt(0) && key.substring(at).startsWith(delimiter)) {
        at += delimiter.size();
        if (++found == count) {
          return at;
        }
      } else {
        at++;
      }
    }
    return -1;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeepTogether rule && text.equals(rule.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** The text that {@link #parse} reads. */
  @Override
  public String toString() {
    return text;
  }
}
