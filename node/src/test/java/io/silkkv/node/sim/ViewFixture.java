package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.OpenViewRequest;
import io.silkkv.v1.OpenViewResponse;
import io.silkkv.v1.PinnedView;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;

/** The calls by which tests open, read and keep views. */
abstract class ViewFixture extends TransactionFixture {
  @AfterEach
  void allPinsEndWithTheirLeases() {
    repeating = false;
    assertThat(world.runUntil(() -> pins() == 0, Duration.ofSeconds(10))).isTrue();
  }

  void set(String value, String... keys) {
    var batch = write();
    List.of(keys).forEach(key -> batch.addMutations(put(key, value)));
    assertThat(call(commit(batch)).getWrite().getApplied()).isTrue();
  }

  PinnedView open(PinnedView previous) {
    return await(opening(previous));
  }

  CompletableFuture<PinnedView> opening(PinnedView previous) {
    var request = OpenViewRequest.newBuilder().setPrevious(previous).build();
    return unary(KvGrpc.getOpenViewMethod(), request).thenApply(OpenViewResponse::getView);
  }

  <Q, R> CompletableFuture<R> unary(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<R> response = new CompletableFuture<>();
    stream(method, request, response::complete).halfClose();
    return response;
  }

  StreamReply read(PinnedView view, String... keys) {
    var call = StreamCall.newBuilder().setBatchGet(keys(keys).setView(view));
    StreamReply reply = call(call);
    for (int i = 0; i < 100 && reply.getError().getReason() == Reason.NO_LEADER; i++) {
      world.run(Duration.ofMillis(100));
      reply = call(call);
    }
    return reply;
  }

  void keepAlive(PinnedView view) {
    var nothing = ScanRequest.newBuilder().setStart(bytes("a")).setEnd(bytes("a")).setView(view);
    repeat(() -> StreamCall.newBuilder().setScan(nothing));
  }

  <Q, R> void admin(MethodDescriptor<Q, R> method, Q request) {
    cluster.call(cluster.leaderOf(ShardMap.META_SHARD_ID).orElseThrow(), method, request, r -> {});
  }

  void runUntil(BooleanSupplier done) {
    assertThat(world.runUntil(done, Duration.ofSeconds(60))).isTrue();
  }

  long pins() {
    return cluster.running().stream().mapToLong(up -> up.core().data().views().open()).sum();
  }
}
