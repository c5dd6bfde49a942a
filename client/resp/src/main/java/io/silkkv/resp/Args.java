package io.silkkv.resp;

import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * A command and its arguments, as {@link Bytes}.
 *
 * @param words not empty; the first is the command's name
 */
record Args(List<String> words) implements Request {
  /** What each word counts besides its text: about its heap. */
  static final int WORD_BYTES = 48;

  static final String NO_INTEGER = "ERR value is not an integer or out of range";

  private static final int MAX_NUMBER_LENGTH = Long.toString(Long.MIN_VALUE).length();

  /** Of a word, errors repeat so much. No name or option is as long. */
  static final int SHOWN = 128;

  int size() {
    return words.size();
  }

  String get(int index) {
    return words.get(index);
  }

  List<String> from(int index) {
    return words.subList(index, words.size());
  }

  String name() {
    return option(0);
  }

  /** In lower case. */
  String option(int index) {
    return shown(index).toLowerCase(Locale.ROOT);
  }

  String shown(int index) {
    return get(index).substring(0, Math.min(get(index).length(), SHOWN));
  }

  long integer(int index) {
    return integer(get(index), NO_INTEGER);
  }

  static long integer(CharSequence text, String error) {
    return parse(text).orElseThrow(() -> new Refusal(error));
  }

  /** Only the one way in which a number is written: no plus sign, no leading zeros. */
  static OptionalLong parse(CharSequence chars) {
    if (chars.length() > MAX_NUMBER_LENGTH) {
      return OptionalLong.empty();
    }
    String text = chars.toString();
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
    } catch (NumberFormatException none) {
      return OptionalLong.empty();
    }
  }

  long bytes() {
    long bytes = 0;
    for (String word : words) {
      bytes += WORD_BYTES + (long) word.length();
    }
    return bytes;
  }
}
