package io.silkkv.node.observe.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.Absence;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.SlowPeriod;
import io.silkkv.v1.TimeSpan;
import io.silkkv.v1.WhyReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutageTest extends MadeUpCluster {
  private static final String LEADERLESS = slowIn("leader") + "writes: 0 leaderless: 220 ";
  private static final String PROBES =
      "work: 0 round_trips {key: 'b' value: 0.001} round_trips {key: 'c' value: 0.001} ";

  private static void assertOneOutage(WhyReport report, long fromMillis, long toMillis) {
    assertThat(report.getPeriodsList())
        .singleElement()
        .extracting(
            each -> each.getCauses(0).getCause(),
            SlowPeriod::getFromMillis,
            SlowPeriod::getToMillis)
        .containsExactly(Cause.OUTAGE, fromMillis, toMillis);
    assertThat(report.getUnknownList()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 60, 1440})
  void aShortOutageIsFoundToTheSecondInAnyTime(int minutes) {
    NODES.forEach(node -> wasDown(node, INCIDENT, INCIDENT + 14_000));

    assertOneOutage(why(minutes * 60_000L, true), INCIDENT, INCIDENT + 14_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 5, 2})
  void aLongOutageIsFoundFromAnyMomentOfIt(int hoursAgo) {
    NODES.forEach(node -> wasDown(node, NOW - 9 * HOUR, NOW - 2 * HOUR));
    long moment = NOW - hoursAgo * HOUR;

    assertOneOutage(
        inquiry(true).why(moment - 30_000, moment + 30_000), NOW - 9 * HOUR, NOW - 2 * HOUR);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 1440})
  void aRollingRestartIsListedAndIsNoOutage(int minutes) {
    for (int i = 0; i < 3; i++) {
      long stop = INCIDENT + i * 12_000L;
      has(NODES.get(i), INCIDENT, NOW, "writes: 0");
      has(NODES.get(i), stop - 2_000, stop, "stopped: true");
      wasDown(NODES.get(i), stop, stop + 10_000);
    }

    WhyReport report = why(minutes * 60_000L, true);

    assertThat(report.getPeriodsList()).isEmpty();
    assertThat(report.getAbsencesList())
        .allMatch(each -> each.getKind() == Absence.Kind.STOPPED)
        .extracting(Absence::getNodeId)
        .isEqualTo(NODES);
  }

  @Test
  void aLostQuorumNamesTheDeadAndNotTheSurvivor() {
    wasDown("b", INCIDENT, INCIDENT + 10_000);
    wasDown("c", INCIDENT, INCIDENT + 20_000);
    has("a", INCIDENT, INCIDENT + 14_000, LEADERLESS);

    assertThat(firstCause()).isEqualTo("NO_QUORUM b c");
    assertThat(period().getRefusedCalls()).isPositive().isLessThanOrEqualTo(period().getCalls());
  }

  @Test
  void aSurvivorTellsOfNodesThatAreStillDown() {
    down.addAll(List.of("b", "c"));
    has("a", INCIDENT, NOW, LEADERLESS + PROBES + "unanswered: ['b', 'c']");

    assertThat(firstCause()).isEqualTo("NO_QUORUM b c");
    assertThat(period().getFromMillis()).isEqualTo(INCIDENT);
  }

  /** For ten seconds, as a node records it: one long interval, and an echo in the next. */
  private void wasPaused(String node, long fromMillis, String statistic) {
    long end = fromMillis + 10_000;
    lacksRecords(node, fromMillis, end - 2_000);
    has(node, end - 2_000, end, "millis: 10000 writes: 1 " + statistic + ": 9.9");
    has(node, end, end + 2_000, statistic + ": 9.9");
  }

  @ParameterizedTest
  @CsvSource({
    "5, longest_cpu_wait, paused",
    "1440, longest_cpu_wait, paused",
    "15, longest_gc, paused by its garbage collector"
  })
  void aPausedNodeIsMissingFromAQuorumToo(int minutes, String statistic, String state) {
    wasDown("b", INCIDENT - 20_000, INCIDENT + 30_000);
    wasPaused("c", INCIDENT, statistic);
    has("a", INCIDENT, LEADERLESS + PROBES + "unanswered: ['b', 'c']");

    assertThat(why(minutes * 60_000L, true).getPeriodsList())
        .singleElement()
        .satisfies(each -> assertThat(each.getFromMillis()).isEqualTo(INCIDENT + 100))
        .extracting(each -> each.getCauses(0))
        .extracting(Finding::getCause, Finding::getNodeIdsList, Finding::getEvidence)
        .containsExactly(
            Cause.NO_QUORUM,
            List.of("b", "c"),
            "b was down and c was " + state + ", so no shard had a majority");
  }

  @Test
  void aPausedMajorityIsALostQuorumButNeitherOneNodeNorAll() {
    has("a", INCIDENT, LEADERLESS);
    wasPaused("b", INCIDENT, "longest_cpu_wait");
    assertThat(why(HOUR / 6, true).getPeriodsList()).noneMatch(Inquiry::isOutage);

    wasPaused("c", INCIDENT, "longest_cpu_wait");
    assertThat(firstCause()).isEqualTo("NO_QUORUM b c");

    wasPaused("a", INCIDENT, "longest_cpu_wait");
    assertThat(firstCause()).startsWith("LACK_OF_CPU");
  }

  @Test
  void aPauseAfterADowntimeIsNoLostQuorum() {
    wasDown("b", INCIDENT - 20_000, INCIDENT);
    wasPaused("c", INCIDENT, "longest_cpu_wait");
    has("a", INCIDENT, LEADERLESS + PROBES + "unanswered: ['c']");

    assertThat(why(HOUR / 6, true).getPeriodsList()).noneMatch(Inquiry::isOutage);
  }

  @Test
  void aNodeThatIsCutOffCostsTheQuorumOnlyIfTheOthersAreNoMajority() {
    has("a", INCIDENT, LEADERLESS + PROBES + "unanswered: ['b', 'c']");
    has("c", INCIDENT, "writes: 0");
    assertThat(why(HOUR / 6, true).getPeriodsList()).noneMatch(Inquiry::isOutage);

    wasDown("b", INCIDENT - 20_000, INCIDENT + 30_000);
    assertThat(firstCause()).isEqualTo("NO_QUORUM b c");
    assertThat(period().getCauses(0).getEvidence()).startsWith("b was down and c was cut off");

    has("a", INCIDENT, PROBES + "writes: 0 reads: 900 unanswered: ['b', 'c']");
    assertThat(why(HOUR / 6, true).getPeriodsList()).as("only probes were lost").isEmpty();
  }

  @Test
  void nodesThatOnlyTheAskerCannotReachAreNeitherDownNorCalm() {
    down.addAll(List.of("b", "c"));
    has("a", INCIDENT, NOW, PROBES);

    WhyReport report = why(HOUR, true);

    assertThat(report.getPeriodsList()).isEmpty();
    assertThat(report.getAbsencesList()).isEmpty();
    assertThat(report.getComplete()).isFalse();
  }

  @Test
  void twoOfFiveNodesMatterIfTheyShareAGroup() {
    members =
        new ClusterMembers(
            List.of("a", "b", "c", "d", "e"), List.of(NODES, List.of("c", "d", "e")), Map.of());
    wasDown("a", INCIDENT, INCIDENT + 10_000);
    wasDown("d", INCIDENT, INCIDENT + 10_000);
    assertThat(why(HOUR, true).getPeriodsList()).isEmpty();

    wasDown("e", INCIDENT, INCIDENT + 10_000);
    assertThat(firstCause()).isEqualTo("NO_QUORUM d e");
    assertThat(period().getCauses(0).getEvidence()).contains("some shards");
  }

  @Test
  void lostRecordsAreUnknownAndNoOutage() {
    assertThat(why(HOUR, true).getComplete()).isTrue();
    NODES.forEach(node -> lacksRecords(node, INCIDENT, INCIDENT + 20_000));

    WhyReport report = why(HOUR, true);

    assertThat(report.getPeriodsList()).isEmpty();
    assertThat(report.getComplete()).isFalse();
    assertThat(report.getUnknownList())
        .extracting(TimeSpan::getFromMillis)
        .containsExactly(INCIDENT);
  }

  @Test
  void aNodeThatAnsweredOthersWasNotDownThoughItRecordedNothing() {
    wasDown("b", INCIDENT - 60_000, INCIDENT + 10_000);
    has("a", INCIDENT - 60_000, INCIDENT, PROBES);

    assertThat(why(HOUR / 6, true).getAbsencesList())
        .extracting(Absence::getKind)
        .containsExactly(Absence.Kind.UNRECORDED, Absence.Kind.DOWN);
  }

  @Test
  void theTimeBeforeTheFirstRecordIsUnknown() {
    WhyReport report = inquiry(true).why(NOW - 41 * HOUR, NOW - 40 * HOUR);

    assertThat(report.getPeriodsList()).isEmpty();
    assertThat(report.getUnknownList())
        .singleElement()
        .extracting(TimeSpan::getFromMillis, TimeSpan::getToMillis)
        .containsExactly(report.getFromMillis(), report.getToMillis());
  }
}
