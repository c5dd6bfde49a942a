package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ValueCacheTest {
  private static final int VALUE_BYTES = 100_000;

  private final Object reader = new Object();
  private final ValueCache cache = new ValueCache(VALUE_BYTES * 5 / 2);

  private void read(String key, long... versions) {
    for (long version : versions) {
      cache.offer(
          reader, key, new FoundKey(new StoredValue(new byte[VALUE_BYTES]), version, 0, false));
    }
  }

  @Test
  void aValueIsKeptOnceTwoReadsHaveFoundItsVersion() {
    read("changing", 1, 2, 3);
    read("unversioned", Draft.UNVERSIONED, Draft.UNVERSIONED);
    read("changed", 1, 1, 2);
    read("lasting", 1, 1);

    assertThat(cache.get(reader, "changing")).isNull();
    assertThat(cache.get(reader, "unversioned")).isNull();
    assertThat(cache.get(reader, "changed")).isNull();
    assertThat(cache.get(reader, "lasting")).isNotNull();
    assertThat(cache.get(new Object(), "lasting")).isNull();
  }

  @Test
  void theLeastRecentlyUsedValueIsEvicted() {
    read("forgotten", 1, 1);
    cache.forget(reader, "forgotten");
    read("a", 1, 1);
    read("b", 1, 1);
    assertThat(cache.get(reader, "a")).isNotNull();

    read("c", 1, 1);

    assertThat(cache.get(reader, "b")).isNull();
    assertThat(cache.get(reader, "a")).isNotNull();
    assertThat(cache.get(reader, "c")).isNotNull();
  }
}
