package io.silkkv.ops.load;

import java.nio.charset.Charset;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the user's options say about a file's format; the rest is detected.
 *
 * @param encoding of a file without a byte order mark; null for UTF-8
 * @param skipLines lines at the top that are no data
 */
public record Dialect(
    LoadFormat format,
    @Nullable Charset encoding,
    int skipLines,
    Header header,
    Fields fields,
    Meaning meaning,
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
   * The answers to what a file leaves ambiguous.
   *
   * @param keepCr a CR before an LF is data
   * @param verbatim whatever else may be formatting or damage is data
   * @param trim spaces around a field of CSV are not data
   * @param leaseTtl for the keys that have a lease in a dump of etcd; null to refuse them
   */
  public record Meaning(
      boolean keepCr, boolean verbatim, boolean trim, @Nullable Duration leaseTtl) {}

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

  /**
   * Nothing is said but the format.
   *
   * @param verbatim whether a program wrote the file, so that every line of TSV is data as it
   *     stands
   */
  static Dialect of(LoadFormat format, boolean verbatim) {
    Meaning meaning = new Meaning(false, verbatim, false, null);
    Header header = verbatim && format == LoadFormat.TSV ? Header.ABSENT : Header.UNKNOWN;
    return new Dialect(format, null, 0, header, Fields.USUAL, meaning, Columns.UNCHOSEN);
  }
}
