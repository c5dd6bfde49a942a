package io.silkkv.node.observe.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.Intervals;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Absence;
import io.silkkv.v1.ConsoleEvent;
import io.silkkv.v1.ConsoleNode;
import io.silkkv.v1.ConsoleSilence;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.PlacementStep;
import io.silkkv.v1.Recording;
import io.silkkv.v1.Sighting;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node gathers for its pages, and what that costs the others. */
class ClusterConsoleTest implements ClusterConsole.Sources {
  private static final long PERIOD = Intervals.PERIOD.toNanos();

  private final ShardMap map =
      ShardMap.initial(
          new UUID(1, 1),
          Stream.of("a", "b", "c")
              .map(id -> new NodeInfo(id, id + ":1", id + ":2", id + ":3"))
              .toList(),
          List.of(ByteString.copyFromUtf8("m")));
  private final Map<String, CompletableFuture<NodeStatus>> answers = new HashMap<>();
  private final Map<String, Recording> recordings = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private CompletableFuture<PlacementReport> plan = refused();
  private List<Sighting> sightings = List.of();
  private long nanos;
  private final ClusterConsole console =
      new ClusterConsole("a", () -> map, this, () -> Instant.ofEpochMilli(now()), () -> nanos);

  private long now() {
    return 1_700_000_000_000L + nanos / 1_000_000;
  }

  private static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(Status.UNAVAILABLE.withDescription("gone").asException());
  }

  @Override
  public CompletableFuture<NodeStatus> status(String nodeId) {
    asked.add(nodeId);
    return answers.getOrDefault(nodeId, refused());
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    return plan;
  }

  @Override
  public CompletableFuture<Recording> recent(String nodeId, GetRecordingRequest request) {
    return answers
        .getOrDefault(nodeId, refused())
        .thenApply(status -> recordings.getOrDefault(nodeId, Recording.getDefaultInstance()));
  }

  @Override
  public List<Sighting> sightings() {
    return sightings;
  }

  @Override
  public Inquiry.Source recordings() {
    return (node, request) -> refused();
  }

  /** With five minutes of one value, by a clock that is wrong. */
  private void answer(String nodeId, boolean leads, float value) {
    long own = now() + 3_600_000L * (nodeId.charAt(0) - 'a');
    NodeStatus.Builder status = NodeStatus.newBuilder();
    Recording.Builder recent = Recording.newBuilder().setNowMillis(own);
    for (long end = own - ClusterConsole.LIVE.toMillis(); end <= own; end += 2_000) {
      recent
          .addIntervalsBuilder()
          .setEndMillis(end)
          .setMillis(2_000)
          .setReads(value)
          .setReadP99(value);
    }
    recent.addSlowCallsBuilder().setUnixMillis(own).setLine("call=get key=\"secret\" total_ms=1");
    for (var group : map.groups()) {
      status.addGroupsBuilder().setNumber(group.number()).setRole(leads ? "LEADER" : "FOLLOWER");
    }
    answers.put(nodeId, CompletableFuture.completedFuture(status.build()));
    recordings.put(nodeId, recent.build());
  }

  private ConsoleView view() throws IOException {
    return view("");
  }

  private ConsoleView view(String chosen) throws IOException {
    ConsoleView.Builder view = ConsoleView.newBuilder();
    JsonFormat.parser().merge(console.cluster(chosen, true), view);
    return view.build();
  }

  private static List<Float> values(ConsoleView view, String curve) {
    return view.getRecent().getCurvesOrThrow(curve).getValuesList();
  }

  @Test
  void pagesShareAnswersAndANodeThatHangsIsAskedOnce() throws IOException {
    answer("a", true, 1);
    answers.put("c", new CompletableFuture<>());
    for (int page = 0; page < 20; page++) {
      assertThat(view().getNodesList())
          .extracting(ConsoleNode::getAnswers)
          .containsExactly(true, false, false);
    }
    assertThat(asked).containsExactly("a", "b", "c");
    nanos += PERIOD;
    assertThat(view().getNodesList())
        .extracting(ConsoleNode::getFailure)
        .containsExactly("", "gone", "");
    assertThat(asked).containsExactly("a", "b", "c", "a", "b");
  }

  @Test
  void aDeadNodeKeepsItsPastAndLeavesItsShardsDegradedOrLeaderless() throws IOException {
    answer("a", true, 1);
    answer("b", false, 2);
    answer("c", false, 4);
    ConsoleView healthy = view();
    assertThat(values(healthy, "reads")).containsOnly(7f);
    assertThat(values(healthy, "read_p99")).containsOnly(4f);
    assertThat(values(view("b"), "reads")).containsOnly(2f);
    assertThat(healthy.getRecent().getGapsList()).isEmpty();
    assertThat(healthy.getNodesList()).extracting(ConsoleNode::getLeads).containsExactly(2, 0, 0);
    assertThat(healthy.getDegradedShards() + healthy.getLeaderlessShards()).isZero();

    answers.remove("c");
    long died = now();
    nanos += 10 * PERIOD;
    answer("a", true, 1);
    answer("b", false, 2);
    assertThat(values(view(), "reads")).startsWith(7f).endsWith(3f);
    assertThat(values(view("c"), "reads")).startsWith(4f).endsWith(Float.NaN);
    assertThat(view().getRecent().getGapsList())
        .extracting(Absence::getNodeId, Absence::getFromMillis)
        .containsExactly(tuple("c", died));
    assertThat(view().getNodes(2).getNowMap()).isEmpty();
    assertThat(view().getDegradedShards()).isEqualTo(2);

    answers.remove("a");
    nanos += PERIOD;
    assertThat(view().getLeaderlessShards()).isEqualTo(2);
    assertThat(view().getMetaLeaderless()).isTrue();
  }

  /** This console heard c 45 s ago, if at all, and has failed to for 10 s. */
  @ParameterizedTest
  @CsvSource({
    "true, round: 1 millis_ago: 12000 down_at: 'b', CONFIRMED b 12000",
    "true, round: 1 millis_ago: 12000, AT_MOST b 12000",
    "true, round: 1 millis_ago: 1000, HEARD_ELSEWHERE b 1000",
    "true, round: 1 millis_ago: 90000, AT_MOST a 45000",
    "false, round: 1 millis_ago: 132000 down_at: 'b', CONFIRMED b 132000",
    "false, millis_ago: 20000, AT_LEAST b 20000",
    "false, millis_ago: 5000, AT_LEAST a 10000"
  })
  void aSilenceCountsFromWhoeverHeardTheNodeLast(boolean heardHere, String seen, String expected)
      throws IOException {
    if (heardHere) {
      answer("c", false, 1);
    }
    view();
    answers.remove("c");
    nanos += Duration.ofSeconds(35).toNanos();
    for (int round = 0; round < 5; round++) {
      view();
      nanos += PERIOD;
    }
    sightings = List.of(TextFormat.parse("node_id: 'c' witness: 'b' " + seen, Sighting.class));

    ConsoleSilence silence = view().getNodes(2).getSilence();

    assertThat(silence.getKind() + " " + silence.getWitness() + " " + silence.getMillisAgo())
        .isEqualTo(expected);
  }

  @Test
  void onlyAnAdminGetsKeysEvenIfTheyHoldQuotes() {
    answer("a", true, 1);
    PlacementStep step =
        PlacementStep.newBuilder()
            .setAction("split at \"a\"secret\"")
            .setReason("\"secret\" is hot")
            .build();
    PlacementReport.Builder report =
        PlacementReport.newBuilder().addUnderWay(step).addPlanned(step).addRecent(step);
    report.addAlarms("\"secret\"").addNotesBuilder().setText("all keys begin with \"secret");
    plan = CompletableFuture.completedFuture(report.build());

    assertThat(console.cluster("", false)).doesNotContain("secret").contains("is hot", "total_ms");
    assertThat(console.cluster("", true)).contains("secret");
    assertThat(console.shards(false)).contains("shardId").doesNotContain("bQ==");
  }

  @Test
  void anElectionIsShownOnceHoweverManyNodesSawIt() throws IOException {
    List<String> leaders = List.of("a", "b", "a");
    for (String node : List.of("a", "b", "c")) {
      Recording.Builder recent = Recording.newBuilder().setNowMillis(now());
      for (int i = 0; i < leaders.size(); i++) {
        recent
            .addEventsBuilder()
            .setUnixMillis(now() - 5_000 + 1_000L * i + node.charAt(0))
            .setKind("leader_changed")
            .setShardId(2)
            .addDetailsBuilder()
            .setName("leader")
            .setValue(leaders.get(i));
      }
      recent.addEventsBuilder().setUnixMillis(now() - 9_000).setKind("damaged").setShardId(2);
      answer(node, false, 0);
      recordings.put(node, recent.build());
    }

    assertThat(view().getRecent().getEventsList())
        .extracting(ConsoleEvent::getEvent)
        .extracting(event ->
            event.getDetailsCount() == 0 ? event.getKind() : event.getDetails(0).getValue())
        .containsExactly("a", "b", "a", "damaged", "damaged", "damaged");
  }

  @Test
  void withoutTheCoordinatorTheMapShowsTheShards() throws IOException {
    assertThat(view().getPlacementProblem()).isEqualTo("gone");
    assertThat(console.shards(true)).contains("\"start\":\"bQ==\"", "\"measured\":false");
  }
}
