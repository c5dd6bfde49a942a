package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.SpeedRun;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.LoadProgress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real worker, started by the launcher. */
@Tag("soak")
class WorkerIT {
  private interface Engine {
    void open(Map<String, Object> settings, boolean empty) throws IOException, InterruptedException;

    Map<String, String> facts() throws IOException, InterruptedException;

    void fillCache(long keys) throws IOException, InterruptedException;
  }

  @TempDir private Path dir;

  private final ByteArrayOutputStream notes = new ByteArrayOutputStream();

  @BeforeEach
  void findLauncher() {
    System.setProperty("silkkv.launcher", TestCluster.launcher().script().toString());
  }

  @AfterEach
  void forgetLauncher() {
    System.clearProperty("silkkv.launcher");
  }

  @Test
  void itsFailuresAndItsEndAreToldAndItGoesWithItsSite() throws Exception {
    PrintStream out = new PrintStream(notes, true, StandardCharsets.UTF_8);
    Bench bench =
        new Bench(new Console(out, out, false, System::nanoTime, Map.of()), "", Bench.Outputs.NONE);
    var launch =
        new Worker.Launch(
            "engine",
            Map.of("SILKKV_JAVA_OPTS", "-Xmx64m"),
            dir.resolve("log"),
            LoadProgress.Listener.none());
    long pid;
    Path directory;
    try (Testbed testbed = bench.testbed("")) {
      directory = testbed.directory();
      Worker worker = testbed.worker(launch, SpeedRun.class, dir.resolve("engine"));
      pid = testbed.worker(launch, SpeedRun.class, dir.resolve("idle")).pid();
      Engine engine = worker.as(Engine.class);

      assertThatThrownBy(engine::facts).hasMessageContaining("no engine is open");
      engine.open(
          Map.of(
              "system",
              "silkkv",
              "options",
              Map.of(),
              "memtableBytes",
              1 << 20,
              "cacheBytes",
              1 << 20,
              "compression",
              "NONE"),
          true);
      assertThat(engine.facts()).containsKey("io.policy");
      assertThatThrownBy(() -> engine.fillCache(1))
          .isInstanceOf(OpsException.class)
          .hasMessage("key 0 was not read as it was written");
      worker.kill();
      assertThatThrownBy(engine::facts).hasMessageContainingAll("signal 9", "The end of");
    }
    assertThat(ProcessHandle.of(pid)).isEmpty();
    assertThat(directory).doesNotExist();
  }
}
