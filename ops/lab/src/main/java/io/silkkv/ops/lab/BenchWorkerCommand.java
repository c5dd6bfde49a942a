package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.bench.frame.WorkerLoop;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A child process of a benchmark; not for people. */
@Command(name = "bench-worker", description = "Part of bench.", hidden = true)
final class BenchWorkerCommand implements Callable<Integer> {
  private final Console console;

  /** For the launcher, and for whoever lists processes. */
  @Parameters String role = "";

  BenchWorkerCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    // Standard output is for answers; some clients print there.
    System.setOut(System.err);
    WorkerLoop.serve(console);
    // A system that is stuck must not keep the process: nothing here is worth a clean end.
    Runtime.getRuntime().halt(ExitCode.OK);
    return ExitCode.OK;
  }
}
