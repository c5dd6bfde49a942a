package io.silkkv.ops.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeIoTest {
  @Test
  void bytesOfBothDirectionsAreAddedUpByClass() {
    String metrics =
        """
        # TYPE silkkv_io_bytes counter
        silkkv_io_bytes_total{class="flush",direction="read"} 5.0
        silkkv_io_bytes_total{class="flush",direction="write"} 1.5E9
        silkkv_io_bytes_total{class="l0",direction="write"} 7.0
        silkkv_io_bytes_total{class="client_read",direction="read"} 9.0
        silkkv_io_operations_total{class="l0",direction="write"} 3.0
        jvm_threads_live_threads 20.0
        """;
    assertThat(NodeIo.parse(metrics))
        .containsExactly(
            Map.entry("client", 9.0), Map.entry("flush", 1.5e9 + 5), Map.entry("l0", 7.0));
  }
}
