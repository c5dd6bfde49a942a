package io.silkkv.ops.chaos.load;

import io.silkkv.ops.environment.CloudProfile;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What one of the {@link ColdKeys} may hold. Its only writer replaces round n by round n + 1 under
 * a condition, so a write that arrives late changes nothing. Not thread-safe.
 */
final class ColdKey {
  static final int VALUE_BYTES = 1024;

  private final String name;

  /** The latest round that was acknowledged or read. */
  private int round;

  /** Whether the next round was sent, with an unknown outcome. */
  private boolean unsure;

  ColdKey(String name) {
    this.name = name;
  }

  byte[] name() {
    return name.getBytes(StandardCharsets.US_ASCII);
  }

  byte[] value() {
    return valueOf(round);
  }

  private byte[] valueOf(int number) {
    byte[] random = new byte[(int) (VALUE_BYTES * CloudProfile.COMPRESSED_SHARE)];
    new SplittableRandom((long) name.hashCode() << 32 | number).nextBytes(random);
    return Arrays.copyOf(random, VALUE_BYTES);
  }

  /**
   * Writes the next round, and returns what is wrong with the answer.
   *
   * @param replace replaces the first value by the second, and tells whether it found the first. It
   *     throws when it cannot tell
   */
  Optional<String> update(BiPredicate<byte[], byte[]> replace) {
    boolean mayBeAhead = unsure;
    unsure = true;
    if (!replace.test(value(), valueOf(round + 1)) && !mayBeAhead) {
      return Optional.of("a condition did not find round " + round + " of " + name);
    }
    advance();
    return Optional.empty();
  }

  /** Takes the answer to a linearizable read, and returns what is wrong with it. */
  Optional<String> read(byte @Nullable [] found) {
    if (unsure && Arrays.equals(found, valueOf(round + 1))) {
      advance();
    }
    return Arrays.equals(found, value())
        ? Optional.empty()
        : Optional.of("a read did not find round " + round + " of " + name);
  }

  private void advance() {
    round++;
    unsure = false;
  }
}
