package io.silkkv.node.observe.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.Recording;
import io.silkkv.v1.SlowPeriod;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What three real nodes recorded while {@code WhyIT} injected each cause. The recordings are those
 * of its bundle, without the slow calls.
 */
class DiagnosisTest {
  private static final long START_MILLIS = 1_798_707_000_000L;

  private static Map<String, Recording> recordings() throws IOException {
    Map<String, Recording> recordings = new TreeMap<>();
    try (var zip =
        new ZipInputStream(
            Objects.requireNonNull(DiagnosisTest.class.getResourceAsStream("incidents.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        recordings.put(
            entry.getName().replace(".txtpb", ""),
            TextFormat.parse(new String(zip.readAllBytes(), UTF_8), Recording.class));
      }
    }
    return recordings;
  }

  private static List<SlowPeriod> during(
      int fromSecond, int toSecond, Map<String, Recording> recordings) {
    return Diagnosis.slowPeriods(new RecordedPast(recordings), List.of()).stream()
        .filter(period -> period.getToMillis() > START_MILLIS + 1_000L * fromSecond)
        .filter(period -> period.getFromMillis() < START_MILLIS + 1_000L * toSecond)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "47, 53, HOT_KEY, n2",
    "61, 63, GARBAGE_COLLECTION, n2",
    "70, 76, SLOW_DISK, n2",
    "83, 89, NETWORK, n1",
    "97, 102, LACK_OF_CPU, n3",
    "110, 115, COMPACTION, n2",
    "123, 129, OVERLOAD, n2",
    "137, 138, SPLIT_OR_MOVE, n2",
    "146, 151, LEADER_CHANGE, n1",
    "163, 181, COLD_START, n1"
  })
  void theInjectedCauseComesFirst(int fromSecond, int toSecond, Cause cause, String node)
      throws IOException {
    List<SlowPeriod> periods = during(fromSecond, toSecond, recordings());

    assertThat(periods).hasSize(1);
    assertThat(periods.get(0).getCauses(0))
        .extracting(Finding::getCause, Finding::getNodeId)
        .containsExactly(cause, node);
    assertThat(periods.get(0).getSlowCalls()).isLessThanOrEqualTo(periods.get(0).getCalls());
  }

  @Test
  void aCalmTimeHasNoSlowPeriod() throws IOException {
    assertThat(during(40, 45, recordings())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "61, 63, GARBAGE_COLLECTION, n2",
    "70, 76, SLOW_DISK, n2",
    "97, 102, LACK_OF_CPU, n3"
  })
  void aNodesOwnFaultIsFoundWhileTheOthersAreDown(
      int fromSecond, int toSecond, Cause cause, String node) throws IOException {
    Map<String, Recording> alone = recordings();
    alone.keySet().retainAll(List.of(node));

    assertThat(during(fromSecond, toSecond, alone).get(0).getCauses(0).getCause()).isEqualTo(cause);
  }
}
