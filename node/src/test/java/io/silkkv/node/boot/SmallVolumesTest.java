package io.silkkv.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.setting.EngineOption;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SmallVolumesTest {
  private static final long MIB = 1 << 20;

  @TempDir Path dir;

  @Test
  void aMemtableAndItsTableFitIntoTheReserveOfASmallVolume() throws IOException {
    SmallVolumes small = new SmallVolumes(config(), directory -> 256 * MIB);

    assertThat(small.engineOptions().get(EngineOption.MEMTABLE_BYTES)).isEqualTo(2 * MIB);
    assertThat(small.engineOptions().get(EngineOption.TARGET_FILE_BYTES)).isEqualTo(2 * MIB);
    assertThat(small.unflushedLogBytes(dir)).isEqualTo(16 * MIB);
  }

  @Test
  void sizesThatWereChosenStay() throws IOException {
    NodeConfig chosen = config("engine.memtable-bytes=8MiB", "raft.unflushed-log-bytes=100MiB");
    SmallVolumes small = new SmallVolumes(chosen, directory -> 256 * MIB);

    assertThat(small.engineOptions().get(EngineOption.MEMTABLE_BYTES)).isEqualTo(8 * MIB);
    assertThat(small.unflushedLogBytes(dir)).isEqualTo(100 * MIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 4L << 30})
  void aLargeOrUnknownVolumeChangesNothing(long bytes) throws IOException {
    NodeConfig config = config();
    SmallVolumes volumes = new SmallVolumes(config, directory -> bytes);

    assertThat(volumes.engineOptions()).isEqualTo(config.engineOptions());
    assertThat(volumes.unflushedLogBytes(dir)).isEqualTo(256 * MIB);
  }

  private NodeConfig config(String... settings) throws IOException {
    String text =
        """
        cluster:
          id: 6f1c2a4e-0000-4000-8000-000000000001
          nodes:
            - {id: n1, address: "127.0.0.1:1", raft-address: "127.0.0.1:2", http-address: "127.0.0.1:3"}
        node: {id: n1, data-dir: data}
        """;
    Path file = Files.writeString(dir.resolve("node.yaml"), text);
    return NodeConfigLoader.load(file, Map.of(), List.of(settings), Capacity.SMALL);
  }
}
