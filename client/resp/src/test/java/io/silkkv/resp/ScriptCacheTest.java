package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {
  @Test
  void aFullCacheDropsTheScriptThatWasUsedLongestAgo() {
    var cache = new ScriptCache();
    String large = " ".repeat(ScriptCache.MAX_BYTES / 3);
    for (String name : List.of("a", "b", "b")) {
      cache.add(new Script(name, large, false));
    }
    assertThat(cache.get("a")).isNotNull();

    cache.add(new Script("c", large, false));

    assertThat(Stream.of("a", "b", "c").filter(name -> cache.get(name) != null))
        .containsExactly("a", "c");
  }
}
