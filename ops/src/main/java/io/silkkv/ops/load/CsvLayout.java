package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where key and value are in the rows of a table.
 *
 * @param key index of the column, from 0
 * @param width columns that may hold text
 * @param hasHeader whether the first row names the columns
 * @param expiry index of the column that is one of {@link Expiry#FIELDS}; negative for none
 */
record CsvLayout(int key, int value, int width, boolean hasHeader, int expiry, String expiryName) {
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");
  private static final Pattern LIKE_TTL = Pattern.compile("(?i)p?ttl.*|expir.*");

  /**
   * The layout of a table that begins with this row.
   *
   * @param row one character per byte
   * @throws IOException when a column is missing, or when data would be dropped unasked
   */
  static CsvLayout of(List<String> row, Dialect dialect) throws IOException {
    List<String> names =
        row.stream().map(cell -> new String(cell.getBytes(ISO_8859_1), UTF_8).strip()).toList();
    Dialect.Columns chosen = dialect.columns();
    boolean usualNames = indexOf("key", names) >= 0 && indexOf("value", names) >= 0;
    boolean byName = isName(chosen.key()) || isName(chosen.value());
    boolean hasHeader =
        switch (dialect.header()) {
          case PRESENT -> true;
          case ABSENT -> false;
          case UNKNOWN, LIKELY -> usualNames || byName;
        };
    if (byName && !hasHeader) {
      throw new IOException("with --no-header columns have no names; choose them by number");
    }
    int key = column(chosen.key(), hasHeader ? indexOf("key", names) : -1, names);
    int value = column(chosen.value(), hasHeader ? indexOf("value", names) : -1, names);
    if (value < 0 && filled(row) > 2) {
      throw new IOException(
          "it has "
              + filled(row)
              + " columns ("
              + HeaderHeuristics.show(names)
              + "); choose two with --key-column and --value-column");
    }
    int width = value < 0 ? Math.max(2, key + 1) : row.size();
    key = key >= 0 ? key : value == 0 ? 1 : 0;
    value = value >= 0 ? value : key == 0 ? 1 : 0;
    if (dialect.header() != Dialect.Header.ABSENT && !hasHeader) {
      HeaderHeuristics.checkHeader(names);
    }
    boolean unchosen = chosen.key() == null && chosen.value() == null;
    int expiry = hasHeader && usualNames && unchosen ? expiryColumn(names) : -1;
    return new CsvLayout(key, value, width, hasHeader, expiry, expiry < 0 ? "" : names.get(expiry));
  }

  private static int expiryColumn(List<String> names) throws IOException {
    List<String> found = names.stream().filter(LIKE_TTL.asMatchPredicate()).toList();
    if (found.size() > 1 || !Expiry.FIELDS.containsAll(found)) {
      throw new IOException(
          "it seems to have TTLs ("
              + HeaderHeuristics.show(found)
              + "); load them from one column named ttl_millis or expires_at, or drop them with"
              + " --key-column key --value-column value");
    }
    return found.isEmpty() ? -1 : names.indexOf(found.get(0));
  }

  /** Null for a row without a TTL. */
  @Nullable Expiry expiryOf(List<String> row) throws UnreadableLineException {
    if (expiry < 0 || expiry >= row.size() || row.get(expiry).isBlank()) {
      return null;
    }
    try {
      return Expiry.parse(expiryName, row.get(expiry).strip());
    } catch (IllegalArgumentException e) {
      throw new UnreadableLineException(String.valueOf(e.getMessage()));
    }
  }

  /** Refuses a row that does not fit: its cells are not in the columns that they seem to be in. */
  void check(List<String> row) throws UnreadableLineException {
    if (row.size() <= Math.max(key, value)) {
      throw new UnreadableLineException("column " + (Math.max(key, value) + 1) + " is missing");
    }
    if (filled(row) > width) {
      throw new UnreadableLineException(
          filled(row)
              + " columns instead of "
              + width
              + "; put quotes around a field that holds the delimiter");
    }
  }

  /** Cells up to the last one with text: spreadsheets pad rows. */
  static int filled(List<String> row) {
    int count = row.size();
    while (count > 0 && row.get(count - 1).isBlank()) {
      count--;
    }
    return count;
  }

  private static boolean isName(@Nullable String choice) {
    return choice != null && !NUMBER.matcher(choice).matches();
  }

  private static int column(@Nullable String choice, int otherwise, List<String> names)
      throws IOException {
    if (choice == null) {
      return otherwise;
    }
    int index = isName(choice) ? indexOf(choice, names) : Integer.parseInt(choice) - 1;
    if (index < 0 || index >= names.size()) {
      throw new IOException(
          "its first row ("
              + HeaderHeuristics.show(names)
              + ") has no column '"
              + choice
              + "'; give a name from there, or a number from 1 to "
              + names.size()
              + ", or pass over a title with --skip-lines");
    }
    return index;
  }

  /** Case counts only where it tells two columns apart. */
  private static int indexOf(String name, List<String> names) {
    int index = names.indexOf(name);
    for (int i = 0; index < 0 && i < names.size(); i++) {
      index = names.get(i).equalsIgnoreCase(name) ? i : -1;
    }
    return index;
  }
}
