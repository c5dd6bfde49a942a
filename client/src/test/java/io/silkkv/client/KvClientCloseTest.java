package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The end of a client at any moment is quiet: gRPC logs no failure of its own. */
class KvClientCloseTest {
  private static final int ROUNDS = 60;
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private final List<String> severe = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord message) {
          if (message.getLevel().intValue() >= Level.SEVERE.intValue()) {
            severe.add(message.getMessage() + ": " + message.getThrown());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    GRPC.addHandler(handler);
  }

  @AfterEach
  void stop() {
    GRPC.removeHandler(handler);
  }

  private static void closeWhileItConnects(String address) throws Exception {
    for (int i = 0; i < ROUNDS; i++) {
      KvClient client = KvClient.builder().endpoint(address).build();
      CompletableFuture<Optional<KvEntry>> call = client.async().get("a");
      if (i % 2 == 0) {
        // The connection attempt has begun at the latest when a later task has run.
        call.cancel(false);
      }
      client.close();
      assertThat(call.handle((found, failure) -> failure).get()).isNotNull();
    }
  }

  @Test
  void whileANodeDoesNotAnswer() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      closeWhileItConnects("127.0.0.1:" + silent.getLocalPort());
    }
    assertThat(severe).isEmpty();
  }

  @Test
  void whileNobodyListens() throws Exception {
    closeWhileItConnects("127.0.0.1:" + freePort());
    assertThat(severe).isEmpty();
  }

  @Test
  void whileANodeIsBeingReached() throws Exception {
    try (FakeCluster cluster = new FakeCluster(1)) {
      for (int i = 0; i < ROUNDS; i++) {
        KvClient client = cluster.client().build();
        CompletableFuture<Optional<KvEntry>> call = client.async().get("a");
        // At different moments of its beginning.
        for (int spin = 0; spin < i * 2_000; spin++) {
          Thread.onSpinWait();
        }
        client.close();
        call.handle((found, failure) -> true).get();
      }
    }
    assertThat(severe).isEmpty();
  }

  @Test
  void fromACallback() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (int i = 0; i < ROUNDS / 3; i++) {
        KvClient client = KvClient.builder().endpoint("127.0.0.1:" + silent.getLocalPort()).build();
        CompletableFuture<Void> closed =
            client
                .withDeadline(java.time.Duration.ofMillis(20))
                .async()
                .get("a")
                .handle((found, failure) -> failure)
                .thenAccept(failure -> client.close());
        closed.get();
        client.close();
      }
    }
    assertThat(severe).isEmpty();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
