package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.testkit.cluster.SilkKvCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two processes of the application, while SilkKV's leader is killed and one of them is paused. */
class TwoInstancesTest {
  private final SilkKvCluster cluster = new SilkKvCluster(System.getProperty("silkkv.image"));
  private final List<Started> instances = new ArrayList<>();

  private record Started(Process process, Path output) {
    /** The numbers of the lines that begin with a word. */
    List<long[]> printed(String word) throws IOException {
      String text = Files.readString(output);
      return text.substring(0, text.lastIndexOf('\n') + 1)
          .lines()
          .filter(line -> line.matches(word + "( \\d+)+"))
          .map(line -> Stream.of(line.split(" ")).skip(1).mapToLong(Long::parseLong).toArray())
          .toList();
    }

    boolean leads() throws IOException {
      return printed("granted").size() > printed("revoked").size();
    }

    void signal(String name) throws IOException, InterruptedException {
      assertThat(new ProcessBuilder("kill", "-" + name, "" + process.pid()).start().waitFor())
          .isZero();
    }
  }

  @AfterEach
  void stop() {
    instances.forEach(instance -> instance.process.destroyForcibly());
    cluster.stop();
  }

  @Test
  void aJobRunsOncePerLockAndAReplacedLeaderWritesNothing(@TempDir Path dir) throws Exception {
    cluster.start();
    Started first = start(dir.resolve("first"));
    until(() -> !first.printed("wrote").isEmpty());
    Started second = start(dir.resolve("second"));
    until(
        () ->
            !second.printed("ran").isEmpty()
                || Files.readString(second.output).contains("Started Instance"));

    cluster.killLeader();
    int runs = all("ran").size();
    int writes = all("wrote").size();
    until(() -> all("ran").size() > runs + 2 && all("wrote").size() > writes + 10);

    until(() -> first.leads() != second.leads());
    Started old = first.leads() ? first : second;
    Started next = old == first ? second : first;
    int ranBefore = next.printed("ran").size();
    int refusedBefore = old.printed("refused").size();
    old.signal("STOP");
    until(() -> next.leads() && next.printed("ran").size() > ranBefore + 1);
    old.signal("CONT");
    until(() -> !old.leads() && old.printed("refused").size() > refusedBefore);

    List<long[]> inOrder =
        all("wrote").stream().sorted(Comparator.comparingLong(write -> write[1])).toList();
    assertThat(inOrder.stream().map(write -> write[0])).as("the tokens of the writes").isSorted();
    checkRuns(all("ran"));
  }

  /**
   * A run's time is printed some time after its lock was taken. So n locks that were taken after a
   * run, one after the other, show only in a run that is at least n - 1 locks later.
   */
  private static void checkRuns(List<long[]> printed) {
    List<long[]> runs = printed.stream().sorted(Comparator.comparingLong(run -> run[0])).toList();
    assertThat(runs.stream().map(run -> run[0])).doesNotHaveDuplicates();
    long[] earliest = runs.get(0);
    for (int i = 2; i < runs.size(); i++) {
      // Half of lockAtLeastFor, which ShedLock counts from before it asks for the lock.
      assertThat(runs.get(i)[1] - earliest[1])
          .as("run %d", i)
          .isGreaterThanOrEqualTo((i - 1) * 500L);
    }
  }

  private List<long[]> all(String word) throws IOException {
    List<long[]> lines = new ArrayList<>();
    for (Started instance : instances) {
      lines.addAll(instance.printed(word));
    }
    return lines;
  }

  private Started start(Path output) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Instance.class.getName(),
                "--silkkv.endpoints=" + String.join(",", cluster.endpoints()),
                "--silkkv.locks.ttl=8s",
                "--spring.task.scheduling.pool.size=2")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    instances.add(new Started(process, output));
    return instances.get(instances.size() - 1);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).until(condition);
  }
}
