package io.silkkv.ops.bench.engine;

import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;

/** The parent's end of an {@link EngineWorker}. For one thread, but for {@link #kill}. */
final class EngineWorkerProcess {
  private final WorkerJvm jvm;

  private EngineWorkerProcess(WorkerJvm jvm) {
    this.jvm = jvm;
  }

  /** Starts a worker, which waits for its task. */
  static EngineWorkerProcess start(Launcher launcher, EngineSettings settings) throws IOException {
    return new EngineWorkerProcess(WorkerJvm.start(launcher, "bench-engine-worker", settings));
  }

  long pid() {
    return jvm.pid();
  }

  void give(WorkerTask task) throws IOException {
    jvm.say(WorkerMessage.GSON.toJson(task));
  }

  void go() throws IOException {
    jvm.say(WorkerMessage.GO);
  }

  /**
   * Waits for what the worker says next.
   *
   * @throws OpsException when it has ended or says that it failed
   */
  WorkerMessage next() throws IOException, InterruptedException {
    WorkerMessage message = WorkerMessage.decode(jvm.hear());
    if (message instanceof WorkerMessage.Failed failed) {
      throw new OpsException(failed.exitCode(), failed.message());
    }
    return message;
  }

  /** Ends the process at once, and waits for that; its data is of no use to anybody. */
  void kill() throws InterruptedException {
    jvm.kill();
  }
}
