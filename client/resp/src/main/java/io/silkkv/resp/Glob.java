package io.silkkv.resp;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of {@code KEYS} and {@code MATCH}: {@code *}, {@code ?}, classes like {@code [^a-c]},
 * and a backslash before a literal. Matching reads each byte once, and follows all ways through the
 * pattern together: bit i of its state says that the first i elements have matched. Not
 * thread-safe.
 */
final class Glob {
  static final int MAX_BYTES = 1024;

  private static final int BYTE_VALUES = 256;

  /** One for each byte to match. */
  private final List<BitSet> elements = new ArrayList<>();

  /** The states that a star follows, which any byte leaves as they are. */
  private final long[] stars;

  /** For each byte that has occurred, the states that it can lead to. */
  private final long[] @Nullable [] targets = new long[BYTE_VALUES][];

  Glob(String pattern) {
    if (pattern.length() > MAX_BYTES) {
      throw Refusal.ownLimit("ERR a pattern may have at most " + MAX_BYTES + " bytes");
    }
    var starred = new BitSet();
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
      if (next == '*') {
        starred.set(elements.size());
      } else {
        elements.add(allowed);
      }
    }
    stars = Arrays.copyOf(starred.toLongArray(), elements.size() / Long.SIZE + 1);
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
      if (has(stars, prefix.length()) || allowed.cardinality() != 1) {
        break;
      }
      prefix.append((char) allowed.nextSetBit(0));
    }
    return prefix.toString();
  }

  /** The most that all matches together take to prepare; see {@link WorkBudget}. */
  long setupSteps() {
    return (long) BYTE_VALUES * elements.size();
  }

  /** The most that one match takes. */
  long steps(CharSequence text) {
    return 2L * stars.length * text.length();
  }

  boolean matches(CharSequence text) {
    int last = elements.size();
    boolean endsInStar = has(stars, last);
    long[] state = new long[stars.length];
    state[0] = 1;
    long alive = 1;
    for (int at = 0; at < text.length() && alive != 0 && !(endsInStar && has(state, last)); at++) {
      long[] reachable = targets(text.charAt(at));
      long carry = 0;
      alive = 0;
      for (int word = 0; word < state.length; word++) {
        long before = state[word];
        state[word] = (((before << 1) | carry) & reachable[word]) | (before & stars[word]);
        carry = before >>> (Long.SIZE - 1);
        alive |= state[word];
      }
    }
    return has(state, last);
  }

  private long[] targets(char next) {
    long[] states = targets[next];
    if (states == null) {
      states = new long[stars.length];
      for (int state = 1; state <= elements.size(); state++) {
        states[state / Long.SIZE] |= elements.get(state - 1).get(next) ? 1L << state : 0;
      }
      targets[next] = states;
    }
    return states;
  }

  private static boolean has(long[] states, int state) {
    return (states[state / Long.SIZE] & (1L << state)) != 0;
  }
}
