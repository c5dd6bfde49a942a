package io.silkkv.resp;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of {@code KEYS} and {@code MATCH}: {@code *}, {@code ?}, classes like {@code [^a-c]},
 * and a backslash before a literal. Matching takes at most the product of both lengths.
 */
final class Glob {
  static final int MAX_BYTES = 1024;

  private static final int BYTE_VALUES = 256;

  /** One for each byte to match; null is a star. */
  private final List<@Nullable BitSet> elements = new ArrayList<>();

  Glob(String pattern) {
    if (pattern.length() > MAX_BYTES) {
      throw Refusal.ownLimit("ERR a pattern may have at most " + MAX_BYTES + " bytes");
    }
    int at = 0;
    while (at < pattern.length()) {
      char next = pattern.charAt(at++);
      var allowed = new BitSet();
      if (next == '?') {
        allowed.set(0, BYTE_VALUES);
      } else if (next == '[') {
        at = readClass(pattern, at, allowed);
      } else {
        allowed.set(next == '\\' && at < pattern.length() ? pattern.charAt(at++) : next);
      }
      elements.add(next == '*' ? null : allowed);
    }
  }

  /** Returns where the pattern goes on. */
  private static int readClass(String pattern, int start, BitSet allowed) {
    boolean negated = pattern.startsWith("^", start);
    int at = negated ? start + 1 : start;
    while (at < pattern.length() && pattern.charAt(at) != ']') {
      char first = pattern.charAt(at++);
      if (first == '\\' && at < pattern.length()) {
        allowed.set(pattern.charAt(at++));
      } else if (at + 1 < pattern.length() && pattern.charAt(at) == '-') {
        char last = pattern.charAt(at + 1);
        allowed.set(Math.min(first, last), Math.max(first, last) + 1);
        at += 2;
      } else {
        allowed.set(first);
      }
    }
    if (negated) {
      allowed.flip(0, BYTE_VALUES);
    }
    return at + 1;
  }

  /** What all matches begin with. */
  String prefix() {
    var prefix = new StringBuilder();
    for (BitSet allowed : elements) {
      if (allowed == null || allowed.cardinality() != 1) {
        break;
      }
      prefix.append((char) allowed.nextSetBit(0));
    }
    return prefix.toString();
  }

  boolean matches(String text) {
    int element = 0;
    int at = 0;
    // Only the last star ever needs to take more.
    int behindStar = -1;
    int starEnd = 0;
    while (at < text.length()) {
      BitSet allowed = element < elements.size() ? elements.get(element) : null;
      if (allowed != null && allowed.get(text.charAt(at))) {
        element++;
        at++;
      } else if (allowed == null && element < elements.size()) {
        behindStar = ++element;
        starEnd = at;
      } else if (behindStar >= 0) {
        element = behindStar;
        at = ++starEnd;
      } else {
        return false;
      }
    }
    return elements.subList(element, elements.size()).stream().allMatch(Objects::isNull);
  }
}
