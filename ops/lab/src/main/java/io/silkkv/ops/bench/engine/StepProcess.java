package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parent's end of a {@link StepWorker}, which holds one system for as long as a benchmark runs:
 * its compiled code stays warm from step to step. For one thread, but for {@link #kill}.
 */
final class StepProcess {
  private final String system;
  private final WorkerJvm jvm;

  /** Of all engines opened so far. */
  private final Map<String, String> options = new TreeMap<>();

  private StepProcess(String system, WorkerJvm jvm) {
    this.system = system;
    this.jvm = jvm;
  }

  /**
   * Starts a process for a system.
   *
   * @param largest settings with the largest memory that the system will be opened with
   */
  static StepProcess start(Launcher launcher, String system, EngineSettings largest)
      throws IOException {
    return new StepProcess(system, WorkerJvm.start(launcher, "bench-step-worker", largest));
  }

  String system() {
    return system;
  }

  /** What the system said that it ran with, the last time. */
  Map<String, String> options() {
    return options;
  }

  void open(String directory, EngineSettings settings) throws IOException, InterruptedException {
    ask(StepOrder.open(system, directory, settings));
  }

  /**
   * Carries out an order.
   *
   * @throws OpsException when it failed, or a read was wrong: then no figure is worth anything
   */
  StepAnswer ask(StepOrder order) throws IOException, InterruptedException {
    jvm.say(WorkerMessage.GSON.toJson(order));
    StepAnswer answer = WorkerMessage.GSON.fromJson(jvm.hear(), StepAnswer.class);
    String failure = answer.failure();
    if (failure != null) {
      throw new OpsException(ExitCode.FAULT, system + ", " + order.kind() + ": " + failure);
    }
    if (answer.wrong() > 0) {
      throw new OpsException(
          ExitCode.FAULT,
          system
              + ": "
              + answer.wrong()
              + " reads of "
              + order.kind()
              + " did not return what was written");
    }
    options.putAll(answer.options());
    return answer;
  }

  void kill() throws InterruptedException {
    jvm.kill();
  }
}
