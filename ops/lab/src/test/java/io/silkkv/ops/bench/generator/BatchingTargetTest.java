package io.silkkv.ops.bench.generator;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.load.AsyncLoadTarget;
import io.silkkv.ops.bench.load.data.KeyFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BatchingTargetTest {
  private static final int BATCH = 16;
  private static final ClusterLoad LOAD = new ClusterLoad(32, 100, 3, BATCH, null);

  private final KeyFormat keys = KeyFormat.text(ClusterLoad.KEY_PREFIX);
  private final SortedMap<String, byte[]> stored = new TreeMap<>();
  private final TreeSet<String> read = new TreeSet<>();
  private final BatchingTarget batches =
      new BatchingTarget(new Store(), ClusterLoad.KEY_PREFIX, LOAD);

  private final class Store implements ClusterTarget, AsyncLoadTarget.Puts {
    @Override
    public CompletableFuture<Void> put(byte[] key, byte[] value) {
      return putAll(List.of(new Put(key, value)));
    }

    @Override
    public CompletableFuture<Void> putAll(List<Put> puts) {
      puts.forEach(put -> stored.put(new String(put.key(), US_ASCII), put.value()));
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<byte[]> get(byte[] key) {
      read.add(new String(key, US_ASCII));
      return CompletableFuture.completedFuture(stored.get(new String(key, US_ASCII)));
    }

    @Override
    public Optional<String> leader() {
      return Optional.empty();
    }
  }

  @Test
  void eachMemberHoldsOtherBytesAndGivesTheValueBack() {
    byte[] value = new byte[LOAD.valueBytes()];
    Arrays.fill(value, 0, value.length / 2, (byte) 7);
    batches.put(keys.key(1), value).join();

    for (int i = 0; i < BATCH; i++) {
      assertThat(batches.get(keys.key(1)).join()).isEqualTo(value);
    }
    assertThat(read).hasSize(BATCH).isEqualTo(stored.keySet());
    assertThat(stored.values().stream().map(Arrays::toString)).doesNotHaveDuplicates();
    assertThat(stored.values())
        .allSatisfy(bytes -> assertThat(bytes).endsWith(new byte[value.length / 2]));
    assertThat(batches.get(keys.key(2)).join()).isNull();
  }

  @Test
  void aBatchStaysInOneShardAndSharesNoKeyWithAnother() {
    TreeSet<String> starts = new TreeSet<>(LOAD.splitAt());
    TreeSet<String> all = new TreeSet<>();
    for (int key = 0; key < LOAD.keys(); key++) {
      stored.clear();
      batches.put(keys.key(key), new byte[LOAD.valueBytes()]).join();

      assertThat(starts.floor(stored.firstKey())).isEqualTo(starts.floor(stored.lastKey()));
      all.addAll(stored.keySet());
    }
    assertThat(all).hasSize(LOAD.keys() * BATCH);
    assertThat(all.stream().map(key -> starts.headSet(key, true).size())).contains(0, 1, 2);
  }
}
