package io.silkkv.ops.chaos.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StridedWritesTest {
  private final StridedWrites turns = new StridedWrites(19);

  private Map<String, Long> after(LongStream steps) {
    Map<String, Long> content = new HashMap<>();
    steps.forEach(step -> content.put(turns.key(step), step));
    return content;
  }

  @Test
  void everyPrefixFromTheAcknowledgedStepOnIsRight() {
    for (int last = -1; last < 200; last++) {
      Map<String, Long> content = after(LongStream.rangeClosed(0, last));
      assertThat(turns.fault(content, last - 1)).isEmpty();
      assertThat(turns.fault(content, last)).isEmpty();
      assertThat(turns.fault(content, last + 1)).get().asString().contains("acknowledged before");
    }
  }

  @ParameterizedTest
  @CsvSource({"0,1", "5,9", "199,200", "129,200"})
  void aLaterWriteWithoutAnEarlierOneIsFound(long missing, long last) {
    var content = after(LongStream.rangeClosed(0, last).filter(step -> step != missing));
    assertThat(turns.fault(content, -1))
        .get()
        .asString()
        .endsWith("without the earlier " + turns.key(missing) + "=" + missing);
  }
}
