package io.silkkv.ops.load;

import java.io.IOException;

/**
 * A record that shows that its file can be meant in two ways; the message names the option for
 * each. It is never passed over, because the records around it are in the same doubt.
 */
final class DoubtException extends IOException {
  private static final long serialVersionUID = 1L;

  DoubtException(String reason) {
    super(reason);
  }

  static DoubtException notUtf8() {
    return new DoubtException(
        "its bytes are not UTF-8; convert such text with --encoding (Excel saves windows-1252), or"
            + " keep the bytes with --verbatim");
  }
}
