package io.silkkv.testkit;

import java.util.Arrays;

/**
 * Holds an embedded node to the JDK that the launcher requires. In earlier updates, G1 can move an
 * array while LZ4 uses it (JDK-8377811), and the damaged block would pass its checksum.
 */
final class JavaUpdate {
  private static final Runtime.Version OLDEST = Runtime.Version.parse("25.0.3");

  private JavaUpdate() {}

  /** Throws an {@link IllegalStateException} that names the remedy, if the JDK is too old. */
  static void require(Runtime.Version running) {
    // Only the numbers count: a vendor's suffix would make a pre-release of it.
    if (Arrays.compare(numbers(running), numbers(OLDEST)) < 0) {
      throw new IllegalStateException(
          "an embedded node needs Java "
              + OLDEST
              + " or newer, because Java "
              + running
              + " can damage its data; update the JDK, or use SilkKvContainer");
    }
  }

  private static int[] numbers(Runtime.Version version) {
    return new int[] {version.feature(), version.interim(), version.update()};
  }
}
