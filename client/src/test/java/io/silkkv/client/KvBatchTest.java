package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class KvBatchTest {
  /** The warning comes once in a JVM, so no other test of this module may use version 0. */
  @Test
  void aConditionOnVersionZeroIsSentButWarnsOnce() {
    Logger log = Logger.getLogger(KvBatch.class.getName());
    List<String> warnings = new CopyOnWriteArrayList<>();
    log.setFilter(line -> warnings.add(line.getMessage()));
    try {
      KvBatch batch = KvBatch.create().ifVersion("a", 1);
      assertThat(warnings).isEmpty();

      batch.ifVersion("b", 0).ifVersion("c", 0);

      assertThat(warnings).singleElement().asString().contains("ifAbsent");
      assertThat(batch.toRequest().getConditionsCount()).isEqualTo(3);
    } finally {
      log.setFilter(null);
    }
  }
}
