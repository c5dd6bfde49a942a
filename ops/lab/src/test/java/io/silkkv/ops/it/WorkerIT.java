package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.engine.Steps;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Progress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
    long load(Path file) throws IOException, InterruptedException;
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
            Progress.Listener.none());
    Path file = Files.writeString(dir.resolve("a.tsv"), "no tab\n");
    long pid;
    try (Site site = bench.site(dir.resolve("site"))) {
      Worker worker = site.worker(launch, Steps.class, "silkkv-none");
      pid = site.worker(launch, Steps.class, "silkkv-none").pid();
      Engine engine = worker.as(Engine.class);

      assertThat(engine.load(Files.createFile(dir.resolve("empty.tsv")))).isZero();
      assertThatThrownBy(() -> engine.load(file))
          .isInstanceOfSatisfying(
              OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.BAD_INPUT))
          .hasMessageContaining("a.tsv line 1");
      assertThatThrownBy(() -> engine.load(dir.resolve("missing.tsv")))
          .hasMessageContaining("NoSuchFile");
      worker.kill();
      assertThatThrownBy(() -> engine.load(file)).hasMessageContainingAll("signal 9", "The end of");
    }

    assertThat(ProcessHandle.of(pid)).isEmpty();
    assertThat(dir.resolve("site")).isEmptyDirectory();
  }
}
