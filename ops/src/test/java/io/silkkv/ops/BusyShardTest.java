package io.silkkv.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.router.KvErrors;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.ChangeReplicasRequest;
import io.silkkv.v1.ChangeReplicasResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.ShardLeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command meets a step of the planner that outlasts the deadline of its calls. */
@Tag("soak")
class BusyShardTest {
  private static final ErrorDetail BUSY =
      KvErrors.retryLater(Reason.INVALID_ARGUMENT, 500, "shard 2 is being split");

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private final AtomicInteger calls = new AtomicInteger();
  private volatile ErrorDetail refusal = BUSY;
  private Server server;

  /** Refuses until the command has said that it waits. */
  private final class Node extends AdminGrpc.AdminImplBase {
    @Override
    public void getShardMap(GetShardMapRequest request, StreamObserver<GetShardMapResponse> out) {
      NodeInfo self = new NodeInfo("n1", address(), "unused:1", "unused:2");
      GetShardMapResponse.Builder answer =
          GetShardMapResponse.newBuilder()
              .setNodeId("n1")
              .setMap(ShardMap.initial(new UUID(7, 0), List.of(self), List.of()).toProto());
      out.onNext(answer.addLeaders(ShardLeader.newBuilder().setGroup(1).setNodeId("n1")).build());
      out.onCompleted();
    }

    @Override
    public void changeReplicas(
        ChangeReplicasRequest request, StreamObserver<ChangeReplicasResponse> out) {
      calls.incrementAndGet();
      if (said.toString(UTF_8).contains("waiting: shard 2 is being split")) {
        out.onNext(ChangeReplicasResponse.getDefaultInstance());
        out.onCompleted();
      } else {
        out.onError(KvErrors.toStatus(refusal));
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = NettyServerBuilder.forAddress(any).addService(new Node()).build().start();
  }

  @AfterEach
  void stop() {
    server.shutdownNow();
  }

  private String address() {
    return "127.0.0.1:" + server.getPort();
  }

  private int addReplica(LongSupplier clock, String wait) {
    PrintStream out = new PrintStream(said, true, UTF_8);
    String line = "shard add-replica 2 n1 --wait " + wait + " --endpoint " + address();
    return OpsMain.run(new Console(out, out, false, clock, Map.of()), line.split(" ", -1));
  }

  @Test
  void itSaysWhatItWaitsForAndGoesOnEvenIfItWouldNotWaitForTheResult() {
    assertThat(addReplica(new AtomicLong()::incrementAndGet, "0")).as("%s", said).isZero();
    assertThat(said.toString(UTF_8)).endsWith("done\n");
  }

  @Test
  void itGivesUpWhenItsTimeIsOver() {
    AtomicLong clock = new AtomicLong();
    assertThat(addReplica(() -> clock.addAndGet(Duration.ofMinutes(1).toNanos()), "30"))
        .isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(said.toString(UTF_8)).contains("not begun after 30 s: shard 2 is being split");
  }

  @Test
  void aMistakeIsNotWaitedFor() {
    refusal = BUSY.toBuilder().clearRetryAfterMillis().build();
    assertThat(addReplica(() -> 0, "30")).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(calls).hasValue(1);
  }
}
