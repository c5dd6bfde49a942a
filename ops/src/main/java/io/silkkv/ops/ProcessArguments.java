package io.silkkv.ops;

import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The arguments of this process, byte for byte. The JVM decodes them by the locale and replaces
 * what does not fit, so that different keys would become one.
 */
final class ProcessArguments {
  private ProcessArguments() {}

  /**
   * The arguments as {@link ByteText}.
   *
   * @param decoded what {@code main} got
   * @param commandLine the kernel's copy of all arguments, each followed by NUL; only Linux has it
   * @throws OpsException when bytes were lost and cannot be recovered
   */
  static String[] recover(String[] decoded, Path commandLine) {
    List<String> all = read(commandLine);
    String[] own =
        all.subList(Math.max(0, all.size() - decoded.length), all.size()).toArray(String[]::new);
    // They differ when the JVM took its arguments from a file.
    if (Arrays.equals(own, decoded, Comparator.comparing(ProcessArguments::asciiPrefix))) {
      return own;
    }
    for (String argument : decoded) {
      if (argument.contains("\uFFFD")) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "the argument '"
                + argument
                + "' is not text in this locale; use a UTF-8 locale, or --hex");
      }
    }
    return decoded;
  }

  private static List<String> read(Path commandLine) {
    try {
      List<String> parts =
          List.of(ByteText.decode(Files.readAllBytes(commandLine)).split("\0", -1));
      return parts.subList(0, parts.size() - 1);
    } catch (IOException notLinux) {
      return List.of();
    }
  }

  /** What every locale decodes alike. */
  private static String asciiPrefix(String text) {
    return text.substring(0, (int) text.chars().takeWhile(c -> c < 0x80).count());
  }
}
