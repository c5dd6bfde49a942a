package io.silkkv.router;

import java.util.Locale;

/** A number with its noun, for messages: "1 key", "2 keys". */
public final class Plural {
  private Plural() {}

  /** For a noun whose plural adds an s. */
  public static String of(long number, String noun) {
    return of(number, noun, noun + "s");
  }

  /** For any other words that follow the number, such as "key has" and "keys have". */
  public static String of(long number, String one, String many) {
    return number + " " + (number == 1 ? one : many);
  }

  /** With commas between the thousands. */
  public static String grouped(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
