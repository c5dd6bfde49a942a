package io.silkkv.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.silkkv.node.diagnosis.Inquiry;
import io.silkkv.node.diagnosis.Intervals;
import io.silkkv.node.recorder.Recorder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ConsoleEvent;
import io.silkkv.v1.ConsoleNode;
import io.silkkv.v1.ConsoleView;
import io.silkkv.v1.Curve;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.PlacementStep;
import io.silkkv.v1.Vitals;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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
  private final Map<String, CompletableFuture<Vitals>> answers = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private CompletableFuture<PlacementReport> plan = refused();
  private long nanos;
  private final ClusterConsole console =
      new ClusterConsole("a", () -> map, this, InstantSource.system(), () -> nanos);

  private static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(Status.UNAVAILABLE.withDescription("gone").asException());
  }

  @Override
  public CompletableFuture<Vitals> vitals(String nodeId) {
    asked.add(nodeId);
    return answers.getOrDefault(nodeId, refused());
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    return plan;
  }

  @Override
  public Inquiry.Source recordings() {
    return (node, request) -> refused();
  }

  private void answer(String nodeId, boolean leads, float value) {
    Curve curve = Curve.newBuilder().addValues(value).build();
    Vitals.Builder vitals =
        Vitals.newBuilder().putCurves("reads", curve).putCurves("read_p99", curve);
    vitals.addSlowCalls("time=1 call=get key=\"secret\" total_ms=1");
    for (var group : map.groups()) {
      vitals
          .getStatusBuilder()
          .addGroupsBuilder()
          .setNumber(group.number())
          .setRole(leads ? "LEADER" : "FOLLOWER");
    }
    answers.put(nodeId, CompletableFuture.completedFuture(vitals.build()));
  }

  private ConsoleView view() throws IOException {
    ConsoleView.Builder view = ConsoleView.newBuilder();
    JsonFormat.parser().merge(console.cluster("b", true), view);
    return view.build();
  }

  private static List<Float> end(Curve curve, int values) {
    return curve.getValuesList().subList(Recorder.KEPT - values, Recorder.KEPT);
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
    assertThat(end(healthy.getCurvesOrThrow("reads"), 1)).containsExactly(7f);
    assertThat(end(healthy.getCurvesOrThrow("read_p99"), 1)).containsExactly(4f);
    assertThat(end(healthy.getNodeCurvesOrThrow("reads"), 1)).containsExactly(2f);
    assertThat(healthy.getNodesList()).extracting(ConsoleNode::getLeads).containsExactly(2, 0, 0);
    assertThat(healthy.getDegradedShards() + healthy.getLeaderlessShards()).isZero();

    answers.remove("c");
    nanos += PERIOD;
    assertThat(end(view().getCurvesOrThrow("reads"), 2)).containsExactly(4f, 3f);
    assertThat(view().getDegradedShards()).isEqualTo(2);

    answers.remove("a");
    nanos += PERIOD;
    assertThat(view().getLeaderlessShards()).isEqualTo(2);
    assertThat(view().getMetaLeaderless()).isTrue();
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
  }

  @Test
  void anElectionIsShownOnceHoweverManyNodesSawIt() throws IOException {
    List<String> leaders = List.of("a", "b", "a");
    for (String node : List.of("a", "b", "c")) {
      Vitals.Builder vitals = Vitals.newBuilder();
      for (int i = 0; i < leaders.size(); i++) {
        vitals
            .addEventsBuilder()
            .setUnixMillis(1_000L * i + node.charAt(0))
            .setKind("leader_changed")
            .setShardId(2)
            .addDetailsBuilder()
            .setName("leader")
            .setValue(leaders.get(i));
      }
      vitals.addEventsBuilder().setKind("damaged").setShardId(2);
      answers.put(node, CompletableFuture.completedFuture(vitals.build()));
    }

    assertThat(view().getEventsList())
        .extracting(ConsoleEvent::getEvent)
        .extracting(
            event ->
                event.getDetailsCount() == 0 ? event.getKind() : event.getDetails(0).getValue())
        .containsExactly("a", "b", "a", "damaged", "damaged", "damaged");
  }

  @Test
  void withoutTheCoordinatorTheMapShowsTheShards() throws IOException {
    assertThat(view().getPlacementProblem()).isEqualTo("gone");
    assertThat(console.shards()).contains("\"start\":\"bQ==\"", "\"measured\":false");
  }
}
