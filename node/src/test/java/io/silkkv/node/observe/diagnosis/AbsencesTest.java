package io.silkkv.node.observe.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import com.google.protobuf.TextFormat;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Recording;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AbsencesTest {
  private static final Range<Long> READ = Range.closedOpen(0L, 100_000L);

  /** Only a and b can be asked. The leader of group 1 is the coordinator. */
  @ParameterizedTest
  @CsvSource({"1, b, 100000", "1, d, 40000", "1, c, 40000", "2, d, 100000"})
  void aSilenceIsKnownOnlyWhileTheCoordinatorsRecordingCanBeRead(
      long group, String leader, long knownUntil) throws TextFormat.ParseException {
    Recording ofA =
        TextFormat.parse(
            "events {unix_millis: 10000 kind: 'node_down' details {name: 'node' value: 'c'}}"
                + " events {unix_millis: 40000 kind: 'leader_changed' shard_id: "
                + group
                + " details {name: 'leader' value: '"
                + leader
                + "'}}",
            Recording.class);

    var absences =
        new Absences(
            List.of(Absences.of("c", Absence.Kind.UNRECORDED, READ)),
            new RecordedPast(Map.of("a", ofA, "b", Recording.getDefaultInstance())),
            READ);

    assertThat(absences.downtimes())
        .extracting(Absences::span)
        .containsExactly(Range.closedOpen(10_000L, knownUntil));
  }
}
