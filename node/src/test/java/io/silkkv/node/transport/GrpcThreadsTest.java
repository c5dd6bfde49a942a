package io.silkkv.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GrpcThreadsTest {
  @Test
  void successiveConnectionsGetDifferentLoopsWhateverRunsBetweenThem() throws Exception {
    Set<Executor> used = new HashSet<>();
    try (GrpcThreads threads = new GrpcThreads(4)) {
      for (int i = 0; i < 4; i++) {
        Channel connection = threads.channelType().getConstructor().newInstance();
        used.add(threads.loops().register(connection).sync().channel().eventLoop());
        threads.current().execute(() -> {});
      }
    }
    assertThat(used).hasSize(4);
  }

  @Test
  void aLongTurnLetsRepliesLeaveButNoTimerRun() throws Exception {
    List<String> ran = new ArrayList<>();
    try (GrpcThreads threads = new GrpcThreads(1)) {
      InterleavingLoop loop = (InterleavingLoop) threads.loops().next();
      Callable<List<String>> turn =
          () -> {
            var unused = loop.schedule(() -> ran.add("timer"), 0, TimeUnit.SECONDS);
            loop.execute(() -> loop.execute(() -> ran.add("reply")));
            loop.runWaitingTasks();
            return List.copyOf(ran);
          };

      assertThat(loop.submit(turn).get()).containsExactly("reply");
    }
  }
}
