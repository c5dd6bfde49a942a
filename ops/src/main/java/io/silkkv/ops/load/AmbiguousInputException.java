package io.silkkv.ops.load;

import java.io.IOException;

/**
 * A record that shows that its file can be meant in two ways; the message names the option for
 * each. It is never skipped, because the records around it are just as ambiguous.
 */
final class AmbiguousInputException extends IOException {
  private static final long serialVersionUID = 1L;

  AmbiguousInputException(String reason) {
    super(reason);
  }

  static AmbiguousInputException notUtf8() {
    return new AmbiguousInputException(
        "its bytes are not UTF-8; convert such text with --encoding (Excel saves windows-1252), or"
            + " keep the bytes with --verbatim");
  }
}
