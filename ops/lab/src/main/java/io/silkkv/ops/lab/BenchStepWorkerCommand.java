package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.engine.StepWorker;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** The child process of {@code bench speed} and {@code bench space}; not for people. */
@Command(
    name = "bench-step-worker",
    description = "Part of bench speed and bench space.",
    hidden = true)
final class BenchStepWorkerCommand implements Callable<Integer> {
  private final Console console;

  BenchStepWorkerCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    return StepWorker.serve(System.in, console);
  }
}
