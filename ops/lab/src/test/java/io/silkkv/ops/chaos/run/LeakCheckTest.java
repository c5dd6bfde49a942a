package io.silkkv.ops.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.chaos.check.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class LeakCheckTest {
  private static List<ResourceSample> node(
      String node, int seconds, IntToDoubleFunction threads, IntToDoubleFunction heap) {
    List<ResourceSample> samples = new ArrayList<>();
    for (int second = 0; second <= seconds; second += 5) {
      double t = threads.applyAsDouble(second);
      double h = heap.applyAsDouble(second);
      samples.add(new ResourceSample(second, node, 0, 3, t, 100, 3e8, h, 1e6, 1e7));
    }
    return samples;
  }

  private static List<Finding> withReplicas(double first, double last, double threadsAtEnd) {
    return LeakCheck.baseline(
        List.of(
            new ResourceSample(0, "n1", 0, first, 60, 100, 3e8, 1e8, 1e6, 1e7),
            new ResourceSample(10, "n1", 0, first, 82, 100, 3e8, 1e8, 1e6, 1e7),
            new ResourceSample(90, "n1", 0, last, threadsAtEnd, 100, 3e8, 1e8, 1e6, 1e7)));
  }

  @Test
  void threadsOfReplicasThatCameAreNoLeak() {
    assertThat(withReplicas(2, 5, 119)).isEmpty();
    assertThat(withReplicas(2, 2, 119)).hasSize(1);
    assertThat(withReplicas(5, 2, 119)).hasSize(1);
    assertThat(withReplicas(2, Double.NaN, 119)).hasSize(1);
    assertThat(withReplicas(2, 5, 150)).hasSize(1);
  }

  @Test
  void aNodeThatStartsIsNoBaseline() {
    assertThat(
            LeakCheck.baseline(
                List.of(
                    new ResourceSample(0, "n1", 0, Double.NaN, 25, 100, 3e8, 1e8, 1e6, 1e7),
                    new ResourceSample(12, "n1", 0, Double.NaN, 31, 100, 3e8, 1e8, 1e6, 1e7),
                    new ResourceSample(20, "n1", 0, 3, 60, 100, 3e8, 1e8, 1e6, 1e7),
                    new ResourceSample(30, "n1", 0, 3, 95, 100, 3e8, 1e8, 1e6, 1e7),
                    new ResourceSample(90, "n1", 0, 3, 103, 100, 3e8, 1e8, 1e6, 1e7))))
        .isEmpty();
  }

  @Test
  void aProcessThatKeepsItsThreadsIsFine() {
    List<ResourceSample> samples = node("n1", 3_600, s -> 60 + s % 7, s -> 1e8 + s % 60 * 1e5);
    assertThat(LeakCheck.baseline(samples)).isEmpty();
    assertThat(LeakCheck.growth(samples)).isEmpty();
  }

  @Test
  void threadsThatStayAreFoundAtTheEnd() {
    List<ResourceSample> samples = node("n1", 100, s -> 60 + s, s -> 1e8);
    assertThat(LeakCheck.baseline(samples))
        .singleElement()
        .extracting(Finding::text)
        .isEqualTo("n1 has 160 threads at the end, 70 soon after its start");
  }

  @Test
  void aHeapThatGrowsOnAndOnIsFoundInASoak() {
    List<ResourceSample> samples = node("n2", 3_600, s -> 60, s -> 1e8 + s * 4e4 + s % 60 * 1e5);
    assertThat(LeakCheck.baseline(samples)).isEmpty();
    assertThat(LeakCheck.growth(samples))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .contains("heap in use of n2");
  }

  /** Two hours of a node that has three replicas and starts again every so many seconds. */
  private static List<ResourceSample> disk(int secondsPerStart, IntToDoubleFunction bytes) {
    List<ResourceSample> samples = new ArrayList<>();
    for (int second = 0; second <= 7_200; second += 30) {
      int start = second / secondsPerStart;
      double disk = bytes.applyAsDouble(second);
      samples.add(new ResourceSample(second, "n1", start, 3, 60, 100, 3e8, 1e8, 1e6, disk));
    }
    return samples;
  }

  @Test
  void logsThatFillAndAreDeletedAreNoLeakOfDiskSpace() {
    assertThat(LeakCheck.growth(disk(10_000, s -> 5e7 + s % 3_000 * 3e4))).isEmpty();
  }

  @Test
  void dataThatGrowsOnAndOnIsFoundInASoakWhoeverWroteIt() {
    assertThat(LeakCheck.growth(disk(3_600, s -> 5e7 + s * 4e4)))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .startsWith("data of n1 grew by 264,000,000 bytes in 110 minutes");
  }

  @Test
  void aSoakWhoseProcessesAllDiedYoungIsNoSuccess() {
    assertThat(LeakCheck.growth(disk(600, s -> 5e7)))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .startsWith("no process lived for half an hour");
  }

  @Test
  void aProcessThatIsGoneIsNotCompared() {
    List<ResourceSample> samples = node("n1", 50, s -> 60 + s, s -> 1e8);
    samples.addAll(node("n2", 100, s -> 60, s -> 1e8));
    assertThat(LeakCheck.baseline(samples)).isEmpty();
  }

  @Test
  void metricsAreSummedByNameAndLabel() {
    String text =
        """
        # HELP jvm_memory_used_bytes used
        jvm_memory_used_bytes{area="heap",id="a"} 10.0
        jvm_memory_used_bytes{area="heap",id="b"} 1.5E1
        jvm_memory_used_bytes{area="nonheap",id="c"} 99.0
        jvm_gc_live_data_size_bytes 7.0
        """;
    assertThat(ResourceWatch.sum(text, "jvm_memory_used_bytes", "area=\"heap\"")).isEqualTo(25);
    assertThat(ResourceWatch.sum(text, "jvm_gc_live_data_size_bytes", "")).isEqualTo(7);
    assertThat(ResourceWatch.sum(text, "absent", "")).isNaN();
    assertThat(ResourceWatch.lines(text, "jvm_memory_used_bytes")).isEqualTo(3);
    assertThat(ResourceWatch.lines(text, "jvm")).isNaN();
  }
}
