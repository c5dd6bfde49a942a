package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.v1.BatchGetResponse;
import io.silkkv.v1.EstimateRequest;
import io.silkkv.v1.EstimateResponse;
import io.silkkv.v1.KeyRange;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ReleaseViewRequest;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Long views, snapshots and estimates, on four shards that begin at g, m and t. */
class LongReadsTest extends ViewFixture {
  @Override
  Layout layout() {
    return twoGroupsOn(3).with(Setting.VIEWS_LEASE_MILLIS, "5s");
  }

  private static KeyRange.Builder range(String start, String end) {
    return KeyRange.newBuilder().setStart(bytes(start)).setEnd(bytes(end));
  }

  @Test
  void aLongFunctionRunsOnceMoreHoweverManyShardsItStillNeeds() {
    List<String> keys = List.of("a", "h", "n", "z");
    set("0", keys.toArray(String[]::new));
    PinnedView view = open(PinnedView.getDefaultInstance());
    int runs = 1;
    for (int i = 0; i < keys.size(); i++) {
      if (read(view, keys.get(i)).getError().getReason() == Reason.VIEW_EXPIRED) {
        view = open(view);
        runs++;
        i = -1;
      } else {
        world.run(Duration.ofSeconds(2));
        set(runs + "." + i, keys.toArray(String[]::new));
      }
    }

    assertThat(runs).isEqualTo(2);
  }

  @Test
  void aFirstReadOpensItsView() {
    set("old", "a", "b");
    BatchGetResponse first =
        await(unary(KvGrpc.getBatchGetMethod(), keys("a").setOpenView(true).build()));
    set("new", "a", "b");

    assertThat(first.getValues(0).getValue()).isEqualTo(bytes("old"));
    assertThat(values(read(first.getView(), "b"))).containsExactly("old");
  }

  @Test
  void aSnapshotGetLeavesNoView() {
    set("1", "a", "z");

    assertThat(snapshot("a", "z")).containsExactly("1", "1");
    assertThat(world.runUntil(() -> pins() == 0, Duration.ofSeconds(1))).isTrue();
  }

  @Test
  void aSnapshotShowsItsRangesAtOneMomentAndNoOtherKey() {
    set("old", "a", "h", "n", "z");
    var request = OpenViewRequest.newBuilder().addRanges(range("", "i")).addRanges(range("x", ""));
    PinnedView view = unaryView(request);
    set("new", "a", "h", "n", "z");
    var scan = ScanRequest.newBuilder().setStart(bytes("h")).setEnd(bytes("i")).setView(view);

    assertThat(values(read(view, "z", "a"))).containsExactly("old", "old");
    assertThat(call(StreamCall.newBuilder().setScan(scan)).getScan().getEntries(0).getValue())
        .isEqualTo(bytes("old"));
    assertThat(values(read(view, "h"))).as("after the last page of a scan").containsExactly("old");
    assertThat(read(view, "n").getError().getMessage()).contains("\"n\" lies outside");
    assertRefused(
        StreamCall.newBuilder().setScan(scan.setEnd(bytes("j"))), Reason.INVALID_ARGUMENT, "view");

    call(StreamCall.newBuilder().setReleaseView(ReleaseViewRequest.newBuilder().setView(view)));
    assertThat(world.runUntil(() -> pins() == 0, Duration.ofSeconds(1))).isTrue();
  }

  private PinnedView unaryView(OpenViewRequest.Builder request) {
    return await(unary(KvGrpc.getOpenViewMethod(), request.build())).getView();
  }

  @Test
  void anEstimateCountsARangeAndCutsItEvenlyHoweverItsShardsLie() {
    List<String> keys = new ArrayList<>();
    IntStream.range(1000, 4000).forEach(i -> keys.add("b" + i));
    IntStream.range(1000, 2000).forEach(i -> keys.add("u" + i));
    for (int from = 0; from < keys.size(); from += 250) {
      WriteRequest.Builder batch = write();
      keys.subList(from, from + 250).forEach(key -> batch.addMutations(put(key, "v".repeat(495))));
      applied(batch);
    }

    EstimateResponse all = estimate(range("", ""), 4);
    assertThat(all.getKeys()).isBetween(3_800L, 4_200L);
    assertThat(all.getBytes()).isBetween(1_900_000L, 2_200_000L);
    List<String> points = all.getSplitPointsList().stream().map(ByteString::toStringUtf8).toList();
    assertThat(points).hasSize(3);
    for (int i = 0; i < points.size(); i++) {
      String point = points.get(i);
      assertThat(keys.stream().filter(key -> key.compareTo(point) < 0).count())
          .isBetween(1_000L * i + 750, 1_000L * i + 1_250);
    }
    assertThat(estimate(range("b2", "b3"), 1).getKeys()).isBetween(900L, 1_100L);
    assertThat(estimate(range("c", "t"), 8)).isEqualTo(EstimateResponse.getDefaultInstance());
    assertRefused(
        StreamCall.newBuilder().setEstimate(EstimateRequest.newBuilder().setParts(257)),
        Reason.INVALID_ARGUMENT,
        "parts");
  }

  private EstimateResponse estimate(KeyRange.Builder range, int parts) {
    var request = EstimateRequest.newBuilder().setRange(range).setParts(parts).build();
    return await(unary(KvGrpc.getEstimateMethod(), request));
  }
}
