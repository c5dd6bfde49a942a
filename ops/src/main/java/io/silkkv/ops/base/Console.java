package io.silkkv.ops.base;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A command's standard streams, clock and environment.
 *
 * @param in data and answers
 * @param out results; what a script reads
 * @param err progress and problems
 * @param nanoClock monotonic nanoseconds
 * @param environment environment variables
 */
public record Console(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Terminals terminals,
    LongSupplier nanoClock,
    Map<String, String> environment) {

  /** Which of the three streams are terminals. */
  public record Terminals(boolean in, boolean out, boolean err) {}

  /** A console without input, whose results go to a program. */
  public Console(
      PrintStream out,
      PrintStream err,
      boolean interactive,
      LongSupplier nanoClock,
      Map<String, String> environment) {
    this(
        InputStream.nullInputStream(),
        out,
        err,
        new Terminals(false, false, interactive),
        nanoClock,
        environment);
  }

  /** Whether a person watches {@code err}, so that a line may be redrawn. */
  public boolean interactive() {
    return terminals.err();
  }

  /** For large temporary files, unless an option names a place. */
  public Path temporaryDirectory() {
    String named = environment.getOrDefault("TMPDIR", "");
    return UserFiles.path(named.isEmpty() ? System.getProperty("java.io.tmpdir", "") : named);
  }

  /** Reports a problem. The message may quote any input, so control bytes are escaped. */
  public void report(String message) {
    err.println("silkkv: " + ByteText.printable(message));
  }

  /** Erases a progress line, so that a message can take its place. */
  public void clearLine() {
    if (interactive()) {
      err().print("\r\u001b[K");
    }
  }
}
