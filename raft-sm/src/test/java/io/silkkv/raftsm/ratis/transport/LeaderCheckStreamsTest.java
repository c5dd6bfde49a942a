package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.consensus.LeaderCheck.Question;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.util.MutableHandlerRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderCheckStreamsTest {
  private static final List<Question> QUESTIONS =
      List.of(new Question(new UUID(1, 2), 4), new Question(new UUID(1, 3), 5));

  private final MutableHandlerRegistry services = new MutableHandlerRegistry();
  private Server server;
  private ManagedChannel channel;
  private LeaderCheckStreams streams;

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(services)
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)).usePlaintext().build();
    streams = new LeaderCheckStreams(peer -> channel, task -> new Thread(task).start());
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  private void serve() {
    services.addService(new LeaderCheckService("b", question -> question.term() == 5).definition());
  }

  private int[] affirmedBy(String peer) {
    return streams.ask(peer, QUESTIONS).join().stream().toArray();
  }

  @Test
  void aMessageHasItsBytes() {
    assertThat(HexFormat.of().formatHex(LeaderCheckService.message("b", QUESTIONS.subList(0, 1))))
        .isEqualTo("00000001" + "00000000000000010000000000000002" + "0000000000000004" + "62");
  }

  @Test
  void aPeerAnswersEachQuestionButOnlyInItsOwnName() {
    serve();

    assertThat(affirmedBy("b")).containsExactly(1);
    assertThat(affirmedBy("b")).containsExactly(1);
    assertThat(affirmedBy("predecessor")).isEmpty();
  }

  @Test
  void aPeerWithoutTheServiceAffirmsNothingUntilItIsUpgraded() {
    assertThat(affirmedBy("b")).isEmpty();
    serve();
    assertThat(affirmedBy("b")).isEmpty();

    for (int i = 0; i < 10; i++) {
      streams.tick();
    }

    assertThat(affirmedBy("b")).containsExactly(1);
  }

  @Test
  void aPeerThatHasGoneAffirmsNothing() throws InterruptedException {
    serve();
    assertThat(affirmedBy("b")).containsExactly(1);

    server.shutdownNow().awaitTermination();

    assertThat(affirmedBy("b")).isEmpty();
  }
}
