package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * In which ways the head of a file resembles the output of {@code kv scan}. There, all is data that
 * in a file from an editor or a spreadsheet may be a header, quoting or another encoding.
 *
 * @param sorted all lines are records, whose keys ascend or descend
 * @param plain all lines have one TAB and end with LF, and the text needed no conversion
 * @param binary it is plain and holds control characters, so its bytes are no text in any encoding
 * @param single it has only one line
 */
record ScanHeuristics(boolean sorted, boolean plain, boolean binary, boolean single) {
  private static final Pattern TWO_CELLS = Pattern.compile("[^\t]++\t[^\t]*+");
  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0e-\\x19]");

  static ScanHeuristics of(PlainText text, Dialect dialect) {
    List<String> lines = text.wholeLines().lines().filter(line -> !line.isEmpty()).toList();
    boolean plain =
        !text.marked()
            && dialect.header() != Dialect.Header.PRESENT
            && !text.head().contains("\r")
            && lines.stream().allMatch(TWO_CELLS.asMatchPredicate());
    return new ScanHeuristics(
        isSorted(lines),
        plain,
        plain && CONTROL.matcher(text.head()).find(),
        text.head().strip().lines().count() <= 1);
  }

  private static boolean isSorted(List<String> lines) {
    boolean ascends = true;
    boolean descends = true;
    byte[] before = null;
    for (String line : lines) {
      byte[] key;
      try {
        String untilValue = line.substring(0, line.indexOf('\t') + 1);
        key = TsvText.parse(untilValue.getBytes(ISO_8859_1), /* escapes= */ true).key();
      } catch (UnreadableLineException e) {
        return false;
      }
      int order = before == null ? 0 : Arrays.compareUnsigned(before, key);
      ascends &= order <= 0;
      descends &= order >= 0;
      before = key;
    }
    return ascends || descends;
  }
}
