package io.silkkv.ops.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduledThreadsTest {
  private static final Path PROCESSES = Path.of("/proc");

  /** As the kernel writes them: {@code SCHED_OTHER}, {@code SCHED_IDLE} and {@code SCHED_FIFO}. */
  private static final String ORDINARY = "0";

  private static final String IDLE = "5";
  private static final String FIFO = "1";

  @TempDir private Path dir;

  @Test
  void onlyCompilersGiveWay() throws Exception {
    assumeTrue(Files.isDirectory(PROCESSES.resolve("self/task")));
    Process compiler = new ProcessBuilder("sleep", "60").start();
    Process other = new ProcessBuilder("sleep", "60").start();
    try {
      show(compiler, "C2 CompilerThre");
      show(other, "load-0");
      assertThat(arrangedCompiler(dir)).isEqualTo("when no other thread does");
      assertThat(policy(compiler)).isEqualTo(IDLE);
      assertThat(policy(other)).isEqualTo(ORDINARY);
    } finally {
      compiler.destroy();
      other.destroy();
    }
  }

  @Test
  @Tag("system")
  @Needs(Tool.LOOP_DEVICES)
  void whatServesLoopDevicesGoesBeforeAllOthersUntilItIsReleased() throws Exception {
    Process first = new ProcessBuilder("sleep", "60").start();
    Process second = new ProcessBuilder("sleep", "60").start();
    try {
      ScheduledThreads workers = ScheduledThreads.ofLoopDevices(dir);
      show(first, "kworker/u8:2-loop0");
      workers.arrange();
      show(second, "kworker/u8:3");
      workers.arrange();
      assertThat(workers.state()).isEqualTo("before all others");
      assertThat(policy(first)).isEqualTo(FIFO);
      assertThat(policy(second)).isEqualTo(FIFO);
      workers.release();
      assertThat(policy(first)).isEqualTo(ORDINARY);
      assertThat(policy(second)).isEqualTo(ORDINARY);
    } finally {
      first.destroy();
      second.destroy();
    }
  }

  @Test
  void theKernelsComplaintIsPassedOn() throws Exception {
    Path thread = Files.createDirectory(dir.resolve("999999999"));
    Files.writeString(thread.resolve("comm"), "C1 CompilerThre\n");
    assertThat(arrangedCompiler(dir)).startsWith("like all others: ").contains("999999999");
  }

  @Test
  void whereThreadsAreNotShownNothingIsClaimed() throws Exception {
    assertThat(arrangedCompiler(dir.resolve("none"))).startsWith("like all others: ");
    assertThat(arrangedCompiler(dir)).startsWith("like all others: ");
  }

  private static String arrangedCompiler(Path tasks) throws Exception {
    ScheduledThreads compiler = ScheduledThreads.ofCompiler(tasks);
    compiler.arrange();
    return compiler.state();
  }

  private void show(Process process, String name) throws IOException {
    Path thread = Files.createDirectory(dir.resolve(Long.toString(process.pid())));
    Files.writeString(thread.resolve("comm"), name + "\n");
  }

  /** The 41st field of the process' line; the second may have spaces and ends with a bracket. */
  private static String policy(Process process) throws IOException {
    String line = Files.readString(PROCESSES.resolve(process.pid() + "/stat"));
    return line.substring(line.lastIndexOf(')') + 2).split(" ", -1)[38];
  }
}
