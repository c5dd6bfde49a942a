package io.silkkv.ops.bench.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Compression;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What every engine must do. */
@Tag("soak")
class EnginesTest {
  private static final int MEMTABLE_BYTES = 4 << 20;
  private static final int VALUE_BYTES = 16 << 10;

  @TempDir private Path dir;

  static Set<String> systems() {
    return Set.of("silkkv", "rocksdb", "rocksdb-auto", "rocksdb-universal");
  }

  private MeasuredEngine open(String system) throws Exception {
    return open(system, MEMTABLE_BYTES);
  }

  private MeasuredEngine open(String system, int memtableBytes) throws Exception {
    return new EngineSetup(
            system, Map.of(), memtableBytes, 4 << 20, Compression.ZSTD, false, 100_000_000)
        .open(dir, System::nanoTime);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(8).putLong(number).array();
  }

  @ParameterizedTest
  @MethodSource("systems")
  void whatIsPutIsFound(String system) throws Exception {
    try (MeasuredEngine engine = open(system)) {
      for (int i = 0; i < 10; i++) {
        engine.put(key(i), ("v" + i).getBytes(UTF_8));
      }
      assertThat(engine.get(key(3))).isEqualTo("v3".getBytes(UTF_8));
      assertThat(engine.get(key(10))).isNull();
      List<String> found = new ArrayList<>();
      int count = engine.scan(key(2), 4, (key, value) -> found.add(new String(value, UTF_8)));
      assertThat(count).isEqualTo(4);
      assertThat(found).containsExactly("v2", "v3", "v4", "v5");
    }
  }

  @ParameterizedTest
  @MethodSource("systems")
  void manyWritersFillManyMemtablesAndTheTreeSettles(String system) throws Exception {
    int writers = 4;
    int each = 5 * MEMTABLE_BYTES / VALUE_BYTES / writers;
    try (MeasuredEngine engine = open(system)) {
      ExecutorService pool = Executors.newFixedThreadPool(writers);
      List<Future<?>> ends = new ArrayList<>();
      for (int writer = 0; writer < writers; writer++) {
        int first = writer * each;
        ends.add(
            pool.submit(() -> {
              for (int i = 0; i < each; i++) {
                engine.put(key(first + i), new byte[VALUE_BYTES]);
              }
              return null;
            }));
      }
      for (Future<?> end : ends) {
        end.get();
      }
      pool.shutdown();
      // What waits for a quiet time is not waited for: that takes as long as it is quiet.
      Awaitility.await().until(() -> engine.debtBytes() == 0);
      for (int i = 0; i < writers * each; i++) {
        assertThat(engine.get(key(i))).hasSize(VALUE_BYTES);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("systems")
  void memtablesMayBeAsSmallAsOnANodeWithManyShards(String system) throws Exception {
    try (MeasuredEngine engine = open(system, 1 << 20)) {
      engine.put(key(1), key(2));
      assertThat(engine.get(key(1))).isEqualTo(key(2));
    }
  }
}
