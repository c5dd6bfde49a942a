package io.silkkv.node.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import io.silkkv.raftsm.runtime.Loops;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class GrpcThreadsTest {
  /** Each comes in a jar of its own, without which the client port would only be slower. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void epollAndBoringSslLoad() {
    assertThat(Epoll.unavailabilityCause()).isNull();
    assertThat(OpenSsl.unavailabilityCause()).isNull();
  }

  @Test
  void successiveConnectionsGetDifferentLoopsWhateverRunsBetweenThem() throws Exception {
    Set<Executor> used = new HashSet<>();
    try (GrpcThreads threads = new GrpcThreads(4)) {
      for (int i = 0; i < 4; i++) {
        Channel connection = Loops.channelType().getConstructor().newInstance();
        used.add(threads.loops().register(connection).sync().channel().eventLoop());
        threads.current().execute(() -> {});
      }
    }
    assertThat(used).hasSize(4);
  }
}
