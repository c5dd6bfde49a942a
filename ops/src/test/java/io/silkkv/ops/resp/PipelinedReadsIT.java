package io.silkkv.ops.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.resp.RespServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class PipelinedReadsIT {
  @Test
  void aLaterReadNeverSeesAnEarlierMoment(@TempDir Path dir) throws Exception {
    try (OneNode node = OneNode.start(dir);
        KvClient client = node.client().build();
        RespServer gateway = node.gateway().start();
        Wire wire = new Wire(gateway.address().getPort())) {
      // Against the order of their shards.
      List<String> keys = List.of("z", "p", "h", "a");
      Runnable countUp =
          () -> {
            KvBatch batch = KvBatch.create();
            keys.forEach(key -> batch.increment("redis/" + key, 1));
            assertThat(client.commit(batch).applied()).isTrue();
          };
      countUp.run();
      var writes =
          CompletableFuture.runAsync(
              () -> Stream.generate(() -> countUp).limit(100).forEach(Runnable::run));
      List<List<String>> reads =
          Stream.concat(Stream.of("missing"), keys.stream())
              .map(key -> List.of("get", key))
              .toList();
      do {
        List<Object> replies = wire.pipeline(reads);
        assertThat(
                replies.stream()
                    .skip(1)
                    .map(reply -> Long.valueOf(reply.toString().substring(1)))
                    .toList())
            .isSorted();
      } while (!writes.isDone());
      writes.join();
    }
  }
}
