package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.silkkv.node.observe.diagnosis.ClusterMembers;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.v1.Absence;
import io.silkkv.v1.Cause;
import io.silkkv.v1.DiagnosticsGrpc;
import io.silkkv.v1.Finding;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.Interval;
import io.silkkv.v1.Recording;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WhyReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;

/** What the recordings of whole nodes say, against what their clients have seen. */
class RecordingTest extends SettingsFixture {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration RECORDED = Duration.ofSeconds(5);
  private static final long SHOWN_MILLIS = 300_000;

  private long now() {
    return Duration.ofDays(1).plusNanos(world.now()).toMillis();
  }

  private Inquiry inquiry() {
    return new Inquiry(
        ClusterMembers.of(cluster.map()), this::recording, () -> Instant.ofEpochMilli(now()), true);
  }

  private CompletableFuture<Inquiry.Answer> recording(String node, GetRecordingRequest request) {
    long asked = now();
    CompletableFuture<Optional<Recording>> answer = new CompletableFuture<>();
    cluster.call(
        cluster.node(node), DiagnosticsGrpc.getGetRecordingMethod(), request, answer::complete);
    return CompletableFuture.completedFuture(await(answer))
        .thenApply(found -> new Inquiry.Answer(found.orElseThrow(), asked));
  }

  private WhyReport why() {
    return inquiry().why(now() - SHOWN_MILLIS, now());
  }

  private List<Interval> intervalsOf(SimulatedNode node) {
    var wanted = GetRecordingRequest.newBuilder().setMostIntervals(300);
    return inquiry().read(now() - SHOWN_MILLIS, now(), wanted).get(node.name).getIntervalsList();
  }

  private long count(SimulatedNode node, ToDoubleFunction<Interval> rate) {
    return Math.round(
        intervalsOf(node).stream()
            .mapToDouble(each -> rate.applyAsDouble(each) * (double) each.getMillis() / 1e3)
            .sum());
  }

  @Test
  void aNewClusterAndANodeThatJoinsItLackNothingAndHaveNoCalls() {
    create(4, 3, "placement.automatic=false");
    timeUntil(() -> cluster.running().size() == 4);
    awaitService();
    world.run(Duration.ofSeconds(30));

    WhyReport report = why();

    assertThat(report.getComplete()).as("%s", report).isTrue();
    assertThat(report.hasFoundedMillis()).isTrue();
    assertThat(report.getUnknownList()).isEmpty();
    assertThat(report.getAbsencesList()).isEmpty();
    assertThat(report.getPeriodsList()).isEmpty();
    assertThat(report.getBusiestList()).isEmpty();
    assertThat(report.getCalls()).isZero();
    assertThat(cluster.nodes).allMatch(node -> count(node, Interval::getFailures) == 0);
  }

  @Test
  void aNodeWithANewDiskLacksItsPast() {
    startThree();
    world.run(Duration.ofSeconds(30));
    SimulatedNode lost = followers().get(0);
    lost.stop(false, Duration.ofSeconds(1));
    var _ = lost.wipe();
    world.run(Duration.ofSeconds(30));

    WhyReport report = why();

    assertThat(report.getNotesList()).noneMatch(note -> note.contains("does not answer"));
    assertThat(report.getComplete()).isFalse();
    assertThat(report.getAbsencesList()).extracting(Absence::getNodeId).containsOnly(lost.name);
  }

  @Test
  void aCallCountsOnceAtTheNodeThatTookIt() {
    startThree();
    SimulatedNode follower = followers().get(0);
    contacts = List.of(follower);

    assertThat(failuresOf(40, i -> putOf(key(i), "v"))).isEmpty();
    assertThat(failuresOf(25, i -> getOf(key(i)))).isEmpty();
    assertThat(failuresOf(5, i -> putOf("k".repeat(100_000), "v"))).hasSize(5);
    world.run(RECORDED);

    assertThat(count(leader, each -> each.getReads() + each.getWrites())).isZero();
    assertThat(count(leader, Interval::getServedWrites)).isEqualTo(40);
    assertThat(count(leader, Interval::getServedReads)).isEqualTo(25);
    assertThat(count(follower, each -> each.getServedReads() + each.getServedWrites())).isZero();
    assertThat(count(follower, Interval::getWrites)).isEqualTo(45);
    assertThat(count(follower, Interval::getReads)).isEqualTo(25);
    assertThat(count(follower, Interval::getFailures)).isEqualTo(5);
    assertThat(why().getCalls()).isEqualTo(70);
  }

  @Test
  void aFollowerRecordsWhatItsClientsWaitedForAPausedLeader() {
    startThree();
    SimulatedNode follower = followers().get(0);
    contacts = List.of(follower);
    succeed(putOf("a", "v"));
    world.run(RECORDED);

    up().host().pause(Duration.ofSeconds(5));
    List<StreamReply> replies = sendTogether(20, i -> putOf(key(i), "v"));
    double waited = (double) timeUntil(() -> replies.size() == 20).toMillis() / 1e3;
    world.run(Duration.ofSeconds(15));

    assertThat(waited).isGreaterThan(0.9);
    assertThat(intervalsOf(follower).stream().mapToDouble(Interval::getWriteP99).max().orElse(0))
        .isCloseTo(waited, withinPercentage(70));
    assertThat(why().getCalls()).isEqualTo(21);
    assertThat(why().getPeriodsList())
        .isNotEmpty()
        .allMatch(period -> period.getSlowCalls() <= 20 && period.getRefusedCalls() <= 20);
  }

  @Test
  void aPausedNodeCountsTheWaitInItsSocket() {
    startOne();
    // Simulated connections have no sockets.
    CallCounters counters = up().core().data().counters();
    StreamCall call = getOf("a").build();

    counters.countReadTooLate(call, call.getGet().getHeader(), Duration.ofSeconds(4).toNanos());
    world.run(RECORDED);

    assertThat(intervalsOf(leader)).anyMatch(each -> each.getReadP50() > 3);
    assertThat(count(leader, Interval::getFailures)).isOne();
  }

  @Test
  void aLostQuorumIsNamedThoughNobodyCalls() {
    startThree();
    world.run(Duration.ofSeconds(30));
    followers().forEach(node -> node.stop(false, LONG));
    world.run(Duration.ofSeconds(30));

    WhyReport report = why();

    assertThat(report.getComplete()).isFalse();
    assertThat(report.getPeriodsList())
        .singleElement()
        .extracting(period -> period.getCauses(0))
        .extracting(Finding::getCause, Finding::getNodeIdsList)
        .containsExactly(Cause.NO_QUORUM, followers().stream().map(node -> node.name).toList());
  }
}
