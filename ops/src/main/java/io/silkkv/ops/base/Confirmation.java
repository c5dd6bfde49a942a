package io.silkkv.ops.base;

import com.google.common.io.ByteStreams;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;

/** The question before a step that cannot be undone, and the option that answers it. */
public final class Confirmation {
  private static final int ANSWER_BYTES = 1 << 10;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  /**
   * Returns when the user agrees.
   *
   * @throws OpsException otherwise
   */
  public void ask(Console console, String question) {
    if (!yes && !agrees(console, question)) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "not confirmed, so nothing was changed; answer y, or add --yes");
    }
  }

  /** Asks on standard input. Its end means no. */
  public static boolean agrees(Console console, String question) {
    console.out().flush();
    console.err().print(question + " [y/N] ");
    console.err().flush();
    try {
      InputStream line = ByteStreams.limit(console.in(), ANSWER_BYTES);
      String answer =
          new BufferedReader(new InputStreamReader(line, StandardCharsets.UTF_8)).readLine();
      if (!console.terminals().in()) {
        console.err().println();
      }
      return answer != null && answer.strip().matches("(?i)y|yes");
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "cannot read the answer: " + UserFiles.reason(e) + "; add --yes", e);
    }
  }
}
