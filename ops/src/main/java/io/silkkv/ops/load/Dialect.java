package io.silkkv.ops.load;

import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/**
 * What a person has said about a file; the rest is detected.
 *
 * @param encoding of a file without a byte order mark; null to keep its bytes
 * @param skipLines lines at the top that are no data
 * @param keepCr whether a CR before an LF is data
 */
public record Dialect(
    LoadFormat format,
    @Nullable Charset encoding,
    int skipLines,
    Header header,
    Fields fields,
    boolean keepCr,
    Columns columns) {

  /** Whether the first row of TSV or CSV names the columns. */
  public enum Header {
    PRESENT,
    ABSENT,
    UNKNOWN,
    /**
     * Unknown, in a file that is named as CSV: {@code key} and {@code value} are a header there.
     */
    LIKELY
  }

  /** How keys and values of TSV or CSV are written. */
  public enum Fields {
    /** With backslash escapes in TSV, without in CSV. */
    USUAL,
    /** Without escapes. */
    LITERAL,
    /** As hex digits. */
    HEX
  }

  /**
   * The columns of CSV, or members of JSON; null is not chosen.
   *
   * @param key a name in the header, or a number from 1
   * @param value likewise
   */
  public record Columns(
      @Nullable Character delimiter, @Nullable String key, @Nullable String value) {
    public static final Columns UNCHOSEN = new Columns(null, null, null);
  }

  /** Nothing is said but the format. */
  public static Dialect of(LoadFormat format) {
    return new Dialect(format, null, 0, Header.UNKNOWN, Fields.USUAL, false, Columns.UNCHOSEN);
  }
}
