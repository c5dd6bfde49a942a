package io.silkkv.node.boot.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinuxCompilersTest {
  private static final String SCHED_IDLE = "5";

  /** Of the fields behind a thread's name. */
  private static final int POLICY = 38;

  @Test
  void onlyTheCompilersOfThisJvmYieldAndTheyComeBack() {
    assumeTrue(LinuxCompilers.areAllowed().join(), "needs Linux, and root or 'ulimit -e 20'");
    var compilers = new LinuxCompilers();
    try {
      compilers.setYielding(true);

      assertThat(yieldingThreads()).isNotEmpty().allMatch(name -> name.contains("Compiler"));
      assertThat(compilers.cpuNanos()).isPositive();
    } finally {
      compilers.setYielding(false);
    }
    assertThat(yieldingThreads()).isEmpty();
  }

  private static List<String> yieldingThreads() {
    List<String> names = new ArrayList<>();
    for (File thread : new File("/proc/self/task").listFiles()) {
      try {
        String line = Files.readString(thread.toPath().resolve("stat"));
        int end = line.lastIndexOf(") ");
        if (line.substring(end + 2).split(" ", -1)[POLICY].equals(SCHED_IDLE)) {
          names.add(line.substring(0, end));
        }
      } catch (IOException ended) {
        // It yields no more.
      }
    }
    return names;
  }
}
