package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The process that holds one engine of {@code bench speed} and {@code bench space}: it reads a
 * {@link StepOrder} per line and writes a {@link StepAnswer} for each. It ends when its input does
 * (the parent is gone) and when an order failed, after saying so.
 */
public final class StepWorker {
  private StepWorker() {}

  /**
   * Carries out orders until there are no more.
   *
   * @return the exit code of the process
   */
  public static int serve(InputStream input, Console console) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
    @Nullable String line = lines.readLine();
    if (line == null) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "this command is a part of 'bench speed' and not for people");
    }
    try (Steps steps = new Steps(console.nanoClock())) {
      for (; line != null; line = lines.readLine()) {
        tell(console, steps.run(WorkerMessage.GSON.fromJson(line, StepOrder.class)));
      }
      return ExitCode.OK;
    } catch (Exception | LinkageError e) {
      e.printStackTrace(console.err());
      tell(console, new StepAnswer(0, 0, 0, 0, 0, 0, 0, new TreeMap<>(), e.toString()));
      return ExitCode.FAULT;
    }
  }

  private static void tell(Console console, StepAnswer answer) {
    console.out().println(WorkerMessage.GSON.toJson(answer));
    console.out().flush();
  }
}
