package io.silkkv.ops.lab;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.bench.engine.VolumeWorker;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;

/** The child process of {@code bench engine --volumes}. */
@Command(name = "bench-volume-worker", description = "Part of bench engine.", hidden = true)
final class BenchVolumeWorkerCommand implements Callable<Integer> {
  private final Console console;

  BenchVolumeWorkerCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    return VolumeWorker.serve(System.in, console);
  }
}
