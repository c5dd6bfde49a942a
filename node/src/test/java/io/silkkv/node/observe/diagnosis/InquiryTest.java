package io.silkkv.node.observe.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.silkkv.v1.Cause;
import io.silkkv.v1.Finding;
import io.silkkv.v1.Recording;
import io.silkkv.v1.WhyReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InquiryTest extends MadeUpCluster {
  private static final String LIGHT =
      "work: 200 clients {user: 'shop' kind: 'write' calls: 400 bytes: 40000 work: 400} ";

  private static String heavy(String kind) {
    return "work: 5200 clients {user: 'reports' client: '10.0.0.7:99' kind: '"
        + kind
        + "' prefix: 'secret/' calls: 40 bytes: 40000000 work: 10000} ";
  }

  @ParameterizedTest
  @ValueSource(strings = {"scan", "read", "write"})
  void aClientWhoseBytesRoseRanksAboveTheCollectionsThatItCauses(String kind) {
    has("a", INCIDENT - 60_000, NOW, LIGHT);
    has("a", INCIDENT, slowIn("queue") + heavy(kind) + "longest_gc: 0.2");

    assertThat(firstCause()).isEqualTo("HEAVY_CLIENT a");
    assertThat(period().getCauses(0).getEvidence())
        .contains(kind + "s of \"secret/\" by user reports from 10.0.0.7:99", "MB/s");
    assertThat(why(HOUR, false).toString()).contains("by user reports").doesNotContain("secret");
  }

  @Test
  void aHeavyClientIsNotBlamedForASlowLogIfItOnlyReadsOrHasNotRisen() {
    has("a", INCIDENT - 60_000, NOW, LIGHT);
    has("a", INCIDENT, slowIn("log_sync") + heavy("scan") + "fsync: 0.2");
    assertThat(firstCause()).isEqualTo("SLOW_DISK a");

    has("a", INCIDENT - 60_000, NOW, heavy("write"));
    has("a", INCIDENT, slowIn("log_sync") + heavy("write") + "fsync: 0.2");
    assertThat(firstCause()).isEqualTo("SLOW_DISK a");
    assertThat(period().getClients(0).getUser()).isEqualTo("reports");
  }

  @Test
  void aBurstNamesItsClient() {
    has("a", INCIDENT - 60_000, NOW, LIGHT);
    has(
        "a",
        INCIDENT,
        slowIn("socket")
            + "writes: 9000 work: 9000 clients {user: 'import' kind: 'write' calls: 18000 work: 18000}");

    assertThat(firstCause()).isEqualTo("OVERLOAD a");
    assertThat(period().getCauses(0).getEvidence()).contains("writes by user import rose");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 91, 0.4, LACK_OF_CPU",
    "0, 400, 0.4, LACK_OF_CPU",
    "3, 400, 0.1, LACK_OF_CPU",
    "20, 91, 0.4, LACK_OF_CPU",
    "50, 400, 0.4, OVERLOAD",
    "0, 9000, 0.4, OVERLOAD"
  })
  void theFirstCallsAreAnOverloadOnlyIfTheyAreMany(
      int before, int calls, double cpus, Cause cause) {
    NODES.forEach(node -> has(node, NOW - HOUR, NOW, "work: 0 writes: 0 cpu_limit: 2"));
    has("a", NOW - HOUR, INCIDENT, "work: %d writes: %d cpu_limit: 2".formatted(before, before));
    has(
        "a",
        INCIDENT,
        slowIn("cpu")
            + "overloaded: 1 cpu_wait: 0.6 longest_cpu_wait: 0.2 cpu_limit: 2 cpu_used: "
            + cpus
            + " work: %d writes: %d clients {user: 'shop' kind: 'write' calls: %d work: %d}"
                .formatted(calls, calls, 2 * calls, 2 * calls));

    assertThat(firstCause()).isEqualTo(cause + " a");
  }

  @Test
  void bothFollowersAreNamedAndAFlushDoesNotExcuseTheirDisks() {
    has("a", INCIDENT, slowIn("replication"));
    has("b", INCIDENT, "fsync: 0.25 background_rate: 6e6 device_rate: 2e8");
    has("c", INCIDENT, "fsync: 0.25");
    has("c", INCIDENT, INCIDENT + 6_000, "fsync: 0.25 background_rate: 9e6");

    assertThat(firstCause()).isEqualTo("SLOW_DISK b c");
    assertThat(period().getCausesList()).hasSize(1);
  }

  @Test
  void theSlowAnswersOfANewProcessAreNoSlowNetwork() {
    wasDown("b", INCIDENT - 20_000, INCIDENT);
    has(
        "a",
        INCIDENT + 2_000,
        INCIDENT + 8_000,
        slowIn("replication") + "round_trips {key: 'b' value: 0.2}");

    assertThat(firstCause()).isEqualTo("COLD_START b");
  }

  @Test
  void aNodeThatStoodStillIsNotCalmThoughItMeasuredNoSlowCall() {
    has("a", INCIDENT, INCIDENT + 2_000, "longest_cpu_wait: 1.5 cpu_wait: 0.75");

    assertThat(firstCause()).isEqualTo("LACK_OF_CPU a");
    assertThat(period().getPauseMillis()).isEqualTo(1_500);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 60})
  void incidentsStayApartInAClusterThatIsAlwaysALittleSlow(int minutes) {
    has("a", NOW - HOUR, NOW, LIGHT);
    has("a", NOW - HOUR / 6, NOW, LIGHT + "slow_calls: 5 slow_seconds {key: 'cpu' value: 1.2}");
    has("a", INCIDENT, LIGHT + slowIn("log_sync") + "fsync: 0.2");
    has("a", INCIDENT + 40_000, slowIn("queue") + heavy("scan"));

    assertThat(why(minutes * 60_000L, true).getPeriodsList())
        .extracting(each -> each.getCauses(0).getCause())
        .containsSubsequence(Cause.LACK_OF_CPU, Cause.SLOW_DISK, Cause.HEAVY_CLIENT);
  }

  @Test
  void aShortCollectionDoesNotExplainLongQueues() {
    has("a", INCIDENT, slowIn("queue") + "longest_gc: 0.07");

    assertThat(firstCause()).isEqualTo("UNDECIDED a");
  }

  @Test
  void aProbeThatWasSentDuringAPauseIsNoSlowNetwork() {
    has("b", INCIDENT - 4_000, INCIDENT - 2_000, "writes: 0 longest_cpu_wait: 2");
    has("a", INCIDENT - 2_000, INCIDENT, "round_trips {key: 'b' value: 1.3}");
    has("a", INCIDENT, INCIDENT + 2_000, slowIn("leader"));

    assertThat(firstCause()).doesNotStartWith("NETWORK");
  }

  @Test
  void aNodeIsColdFromWhenItServesHoweverLongItTookToOpenItsData() {
    wasDown("a", INCIDENT - 60_000, INCIDENT - 40_000);
    lacksRecords("a", INCIDENT - 40_000, INCIDENT);
    has("a", INCIDENT, slowIn("cpu"));

    assertThat(firstCause()).isEqualTo("COLD_START a");
  }

  @Test
  void aPauseRanksAboveTheTransfersThatItSetsOff() throws Exception {
    String paused =
        "intervals {end_millis: 5000 millis: 5000 cpu_wait: 0.8 longest_cpu_wait: 4 "
            + slowIn("cpu")
            + "}";
    String handing =
        "events {unix_millis: 3000 kind: 'transfer_started'}"
            + "events {unix_millis: 3100 kind: 'leader_changed' shard_id: 2"
            + " details {name: 'leader' value: 'c'} details {name: 'previous' value: 'b'}}";
    RecordedPast past =
        new RecordedPast(
            Map.of(
                "a",
                TextFormat.parse(paused, Recording.class),
                "b",
                TextFormat.parse(handing, Recording.class)));

    assertThat(Diagnosis.slowPeriods(past, List.of()).get(0).getCauses(0).getCause())
        .isEqualTo(Cause.LACK_OF_CPU);
  }

  @Test
  void aNodeThatHasJoinedIsKnownByItsPeerId() throws Exception {
    String waiting = "intervals {end_millis: 4000 millis: 2000 " + slowIn("leader") + "}";
    String handing =
        "events {unix_millis: 3000 kind: 'transfer_started'}"
            + "events {unix_millis: 3100 kind: 'leader_changed' shard_id: 2"
            + " details {name: 'leader' value: 'a-0badcafe'}"
            + " details {name: 'previous' value: 'b-1a2b3c4d'}}";
    RecordedPast past =
        new RecordedPast(
            Map.of(
                "a",
                TextFormat.parse(waiting, Recording.class),
                "b",
                TextFormat.parse(handing, Recording.class)));

    assertThat(Diagnosis.slowPeriods(past, List.of()).get(0).getCauses(0))
        .extracting(Finding::getNodeId, Finding::getEvidence)
        .containsExactly("b", "it handed the leadership of group 2 to a");
  }

  @Test
  void aFightGoesOnWhileMostWritesSucceed() {
    has("a", INCIDENT, "contended {key: 'k' count: 200 changes: 100}");
    has("a", INCIDENT + 2_000, INCIDENT + 8_000, "contended {key: 'k' count: 80 changes: 200}");

    assertThat(firstCause()).isEqualTo("HOT_KEY a");
  }

  @Test
  void aForwardedCallIsOneSlowCallAndItsLeaderIsBlamed() {
    NODES.forEach(node -> has(node, NOW - HOUR, NOW, "writes: 0 served_reads: 0"));
    has(
        "b",
        INCIDENT,
        slowIn("forward").replace("'batch' value: 40", "'gc' value: 1") + "served_reads: 0");
    has(
        "a",
        INCIDENT,
        slowIn("log_sync")
            + "fsync: 0.2 writes: 0 served_reads: 0 served_writes: 200 slow_for_others: 200");

    assertThat(firstCause()).isEqualTo("SLOW_DISK a");
    assertThat(period().getCalls()).isEqualTo(2_000);
    assertThat(period().getSlowCalls()).isEqualTo(2_000);
  }

  @Test
  void aLeaderWhoseCallsAllComeThroughOthersCanBeOverloaded() {
    NODES.forEach(
        node -> has(node, NOW - HOUR, NOW, "writes: 0 served_reads: 0 served_writes: 99"));
    has(
        "a",
        INCIDENT,
        slowIn("socket") + "cpu_used: 3 writes: 0 served_reads: 0 served_writes: 9000");

    assertThat(firstCause()).isEqualTo("OVERLOAD a");
  }

  @Test
  void aFollowersDiskIsBlamedOnlyForCallsThatWaitedForIt() {
    has("b", INCIDENT, "fsync: 0.25");
    has("a", INCIDENT, slowIn("replication"));
    assertThat(firstCause()).isEqualTo("SLOW_DISK b");

    has("a", INCIDENT, slowIn("gc") + "longest_gc: 0.2");
    assertThat(firstCause()).isEqualTo("GARBAGE_COLLECTION a");
  }

  @Test
  void aDiskThatCompactionsUseUpIsNotAtFault() {
    has("a", INCIDENT, slowIn("log_sync") + "fsync: 0.2 background_rate: 9e7 client_rate: 1e6");
    assertThat(firstCause()).isEqualTo("COMPACTION a");

    has("a", INCIDENT, slowIn("log_sync") + "fsync: 0.2 background_rate: 9e7 copy_rate: 8e7");
    assertThat(firstCause()).isEqualTo("SPLIT_OR_MOVE a");
  }

  @Test
  void aQuotaThatWasCutIsNoOverloadThoughCallsAreShed() {
    String starved = slowIn("cpu") + "cpu_wait: 0.8 longest_cpu_wait: 0.09 shed: 50 overloaded: 1 ";
    has("a", INCIDENT, starved + "cpu_used: 0.05 cpu_limit: 0.05");
    assertThat(firstCause()).isEqualTo("LACK_OF_CPU a");

    has("a", INCIDENT, starved + "cpu_used: 3.9 writes: 9000");
    assertThat(firstCause()).isEqualTo("OVERLOAD a");
  }

  @Test
  void aSlowAnswerOfANodeThatIsDownNowIsNoProofOfASlowNetwork() {
    has("a", INCIDENT, slowIn("replication") + "round_trips {key: 'b' value: 0.2}");
    assertThat(firstCause()).isEqualTo("NETWORK a");

    down.add("b");
    assertThat(firstCause()).isEqualTo("UNDECIDED a");
    assertThat(why(HOUR, true).getNotesList())
        .singleElement()
        .asString()
        .contains("node b does not answer at kv_b:7400");
    assertThat(why(HOUR, true).getPeriods(0).getCauses(0).getEvidence())
        .contains("round trips 200 ms");
  }

  @Test
  void clocksThatDifferAreCorrected() {
    clocksAhead.putAll(Map.of("a", -HOUR, "b", 90_000L));
    has("b", INCIDENT, "fsync: 0.25");
    has("a", INCIDENT, slowIn("replication"));

    assertThat(firstCause()).isEqualTo("SLOW_DISK b");
    assertThat(why(HOUR, true).getPeriods(0).getFromMillis()).isEqualTo(INCIDENT);
    assertThat(why(HOUR, true).getNotes(0)).contains("node a is 3600 s behind");
  }

  @Test
  void pollingALockIsCalmAndFightingForAKeyIsNot() {
    has("a", INCIDENT, "contended {key: 'secret' count: 500}");
    assertThat(why(HOUR, true).getPeriodsList()).isEmpty();

    has("a", INCIDENT, "contended {key: 'secret' count: 500 changes: 100}");
    assertThat(firstCause()).isEqualTo("HOT_KEY a");
    assertThat(why(HOUR, true).toString()).contains("secret");
    assertThat(why(HOUR, false).toString()).contains("HOT_KEY").doesNotContain("secret");
  }

  @Test
  void aDayShowsItsWorstPeriodsToTheSecondAndCountsTheRest() {
    for (int i = 1; i <= Inquiry.MAX_PERIODS + 2; i++) {
      has("a", NOW - i * HOUR, "slow_calls: " + (100 - i) + " fsync: 0.3");
    }

    WhyReport day = why(24 * HOUR, true);

    assertThat(day.getPeriodsList())
        .hasSize(Inquiry.MAX_PERIODS)
        .allMatch(each -> each.getToMillis() - each.getFromMillis() == 10_000)
        .allMatch(each -> each.getCauses(0).getCause() == Cause.SLOW_DISK);
    assertThat(day.getPeriods(0).getFromMillis()).isEqualTo(NOW - Inquiry.MAX_PERIODS * HOUR);
    assertThat(day.getOmittedPeriods()).isEqualTo(2);
  }

  @Test
  void followersThatLagAreNamedWithTheirSecondsButOneAloneIsNot() {
    has("a", INCIDENT, "slow_calls: 200 slowest: 0.4 slow_seconds {key: 'batch' value: 120}");
    has("b", INCIDENT, "apply_lag: 2.5");
    assertThat(firstCause()).isEqualTo("UNDECIDED a");

    has("c", INCIDENT, "apply_lag: 0.6");
    assertThat(firstCause()).isEqualTo("REPLICA_LAG b c");
    assertThat(period().getCauses(0).getEvidence()).contains("2.5 s");
  }
}
