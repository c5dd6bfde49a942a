package io.silkkv.ops.load;

/**
 * Tells a file that was cut short from one that was typed. Neither ends its last line, and TSV and
 * CSV have no other end mark. Not thread-safe.
 */
final class Truncation {
  /** A longer file was not typed, and a program ends its last line. */
  private static final int TYPED_BYTES_MAX = 4_000;

  /** Among fewer rows, the last one too often has the shortest field by chance. */
  private static final int ROWS_TO_COMPARE = 10;

  private final boolean verbatim;
  private final int rowsToCompare;
  private long bytes;
  private long rows;
  private int shortestField = Integer.MAX_VALUE;

  /**
   * @param likeScan whether the file looks like the output of {@code kv scan}, which nobody types
   */
  Truncation(Dialect dialect, boolean likeScan) {
    this.verbatim = dialect.meaning().verbatim();
    this.rowsToCompare = likeScan ? 1 : ROWS_TO_COMPARE;
  }

  /**
   * Takes the next row, before it is judged as a record: the cut may be what spoils it. An open row
   * is suspect in a long file, or if its last field is shorter than that of all other rows.
   *
   * @param open whether it has no line end, and may lack its rest
   */
  void check(int rowBytes, int lastFieldBytes, boolean open) throws AmbiguousInputException {
    bytes += rowBytes + 1;
    if (open
        && !verbatim
        && (bytes > TYPED_BYTES_MAX || (rows >= rowsToCompare && lastFieldBytes < shortestField))) {
      throw new AmbiguousInputException(
          "it has no line end, as in a file that is cut short; copy the file again, or if it is"
              + " whole, end the line or give --verbatim");
    }
    rows++;
    shortestField = Math.min(shortestField, lastFieldBytes);
  }
}
