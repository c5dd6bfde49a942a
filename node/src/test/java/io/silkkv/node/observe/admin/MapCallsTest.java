package io.silkkv.node.observe.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.map.FakeReplicas;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MapCallsTest {
  private static final int PLACES = 1024;
  private static final ShardMap MAP =
      ShardMap.initial(new UUID(1, 0), List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")), List.of());

  private final Queue<Runnable> worker = new ArrayDeque<>();
  private final MapCalls calls =
      new MapCalls("n1", "n1", new FakeReplicas(), new ShardMapHolder(MAP, true), worker::add);
  private final List<GetShardMapResponse> answers = new ArrayList<>();
  private final List<Reason> refusals = new ArrayList<>();

  @Test
  void requestsBeyondTheLimitAreRefusedUntilTheWorkerGetsOn() {
    askForFullMaps(PLACES + 1);
    assertThat(refusals).containsExactly(Reason.OVERLOADED);

    worker.remove().run();
    askForFullMaps(1);
    worker.forEach(Runnable::run);

    assertThat(refusals).hasSize(1);
    assertThat(answers).hasSize(PLACES + 1).allMatch(GetShardMapResponse::hasMap);
  }

  @Test
  void aProbePassesAFullQueue() {
    askForFullMaps(PLACES);

    ask(GetShardMapRequest.newBuilder().setKnownVersion(MAP.version()).setLeadersByGroup(true));

    assertThat(answers).extracting(GetShardMapResponse::getNodeId).containsExactly("n1");
  }

  @Test
  void cancelledRequestsGetNoMapAndFreeTheirPlaces() {
    try (Context.CancellableContext impatient = Context.current().withCancellation()) {
      impatient.run(() -> askForFullMaps(PLACES));
    }
    worker.forEach(Runnable::run);

    askForFullMaps(PLACES);

    assertThat(answers).isEmpty();
    assertThat(refusals).isEmpty();
  }

  private void askForFullMaps(int count) {
    for (int i = 0; i < count; i++) {
      ask(GetShardMapRequest.newBuilder());
    }
  }

  private void ask(GetShardMapRequest.Builder request) {
    calls.answer(
        request.build(),
        new StreamObserver<>() {
          @Override
          public void onNext(GetShardMapResponse answer) {
            answers.add(answer);
          }

          @Override
          public void onError(Throwable failure) {
            refusals.add(KvErrors.fromStatus(failure).getReason());
          }

          @Override
          public void onCompleted() {}
        });
  }
}
