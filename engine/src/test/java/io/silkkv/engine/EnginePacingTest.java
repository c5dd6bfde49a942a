package io.silkkv.engine;

import static io.silkkv.engine.EngineFixture.TINY;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.testkit.MemFileSystem;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When an engine refuses writes, and when it flushes. */
class EnginePacingTest {
  private static final String VALUE = "v".repeat(100);

  private static EngineFixture open(EngineOptions options, BackgroundJobs jobs) {
    return new EngineFixture(new MemFileSystem(), options, jobs, 1);
  }

  @Test
  void replicasFlushFarApartAlsoAfterAFlushOfAll() {
    List<Integer> all = new ArrayList<>();
    for (int rank = 1; rank <= 3; rank++) {
      all.addAll(flushesWith(rank / 3.0));
    }
    all.sort(null);
    int memtable = flushesWith(1).get(0);
    assertThat(all).hasSizeGreaterThan(30);
    for (int i = 1; i < all.size(); i++) {
      assertThat(all.get(i) - all.get(i - 1)).as("in %s", all).isGreaterThan(memtable / 5);
    }
  }

  /** The entries at which memtables were full. The owner flushes once by itself. */
  private static List<Integer> flushesWith(double share) {
    List<Integer> entries = new ArrayList<>();
    try (var fixture = open(TINY, BackgroundJobs.inline())) {
      fixture.resources.staggerFlushes(share);
      for (int entry = 0; entry < 1_500; entry++) {
        fixture.put("key" + (1000 + entry), VALUE);
        if (fixture.engine.wantsRotation()) {
          entries.add(entry);
          fixture.rotate("");
        } else if (entry == 700) {
          fixture.rotate("");
        }
      }
    }
    return entries;
  }
}
