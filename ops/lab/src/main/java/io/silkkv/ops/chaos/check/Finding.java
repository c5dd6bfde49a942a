package io.silkkv.ops.chaos.check;

import java.util.List;

/**
 * A promise of the system that did not hold.
 *
 * @param check which check found it, e.g. {@code linearizability}
 * @param text one sentence that names keys and values
 * @param details more lines for people
 */
public record Finding(String check, String text, List<String> details) {
  public Finding {
    details = List.copyOf(details);
  }

  /** A finding that needs no more words. */
  public static Finding of(String check, String text) {
    return new Finding(check, text, List.of());
  }
}
