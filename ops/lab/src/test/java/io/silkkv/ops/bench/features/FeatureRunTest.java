package io.silkkv.ops.bench.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FeatureRunTest {
  @TempDir private Path dir;
  private long nanos;

  @ParameterizedTest
  @EnumSource(names = {"GET", "PUT", "BATCH", "SCAN", "TRANSACTION", "VIEW", "TTL", "LOCK", "LOAD"})
  void onlyTheDoorIsTimedAndOneThatMissesTheDataFails(Feature feature) throws Exception {
    var task = new FeatureRun.Task(feature, 1, 7, 1, "k/", dir.resolve("backup"));
    Map<String, String> data = new TreeMap<>();
    var reference = new MapStore(data, 100);

    assertThat(new FeatureRun(task, new MapStore(data, 3), reference, () -> nanos).millis())
        .isEqualTo(3);
    assertThat(data).isEmpty();
    var astray = new FeatureRun(task, new MapStore(new TreeMap<>(), 3), reference, () -> nanos);
    assertThatThrownBy(astray::millis).hasMessageStartingWith("wrong ");
  }

  /** Each call but a lock's release takes so many milliseconds. */
  private final class MapStore implements Store.Reference {
    private final Map<String, String> data;
    private final long millis;

    MapStore(Map<String, String> data, long millis) {
      this.data = data;
      this.millis = millis;
    }

    private Map<String, String> visit() {
      nanos += millis * 1_000_000;
      return data;
    }

    @Override
    public String get(String key) {
      return visit().getOrDefault(key, "");
    }

    @Override
    public void put(String key, String value) {
      visit().put(key, value);
    }

    @Override
    public void batch(Map<String, String> entries) {
      visit().putAll(entries);
    }

    @Override
    public Map<String, String> scan(String prefix) {
      return visit();
    }

    @Override
    public void transact(List<String> keys) {
      visit().replaceAll((key, old) -> Store.changed(old));
    }

    @Override
    public List<String> view(List<String> keys) {
      return keys.stream().map(this::get).toList();
    }

    @Override
    public void putExpiring(Map<String, String> entries) {
      batch(entries);
    }

    @Override
    public Closeable lock(String key) {
      put(key, "held");
      return () -> data.remove(key);
    }

    @Override
    public long secondsLeft(String key) {
      return 1;
    }

    @Override
    public void deletePrefix(String prefix) {
      data.clear();
    }
  }
}
