package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.MemFileSystem;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeDemandTest {
  private final NodeDemand demand = new NodeDemand();
  private final List<EngineIo> engines = new ArrayList<>();
  private final long[] debts = new long[1000];
  private long now;
  private int asked;

  @BeforeEach
  void openEngines() {
    IoScheduler scheduler = IoScheduler.unlimited("", new MemFileSystem());
    for (int i = 0; i < debts.length; i++) {
      int number = i;
      EngineIo engine =
          scheduler.forEngine(() -> {
            asked++;
            return new EngineLoad(0, 0, 1, 0, debts[number], false, 1);
          });
      engine.open();
      demand.changed(engine);
      engines.add(engine);
    }
    assertThat(due()).isZero();
  }

  @Test
  void aTrimCountsUntilItsEngineCloses() {
    EngineIo engine =
        IoScheduler.unlimited("none", new MemFileSystem())
            .forEngine(() -> new EngineLoad(0, 0, 1, 0, 0, true, 1));
    engine.open();
    demand.changed(engine);
    assertThat(demand.sample(now, Long.MAX_VALUE).trimming()).isTrue();
    engine.close();
    demand.changed(engine);
    assertThat(demand.sample(now, Long.MAX_VALUE).trimming()).isFalse();
  }

  @Test
  void aSampleAsksFewEnginesAndARoundAll() {
    debts[500] = 7;
    double due = 0;
    for (int sample = 0; sample < NodeDemand.SAMPLES_PER_ROUND; sample++) {
      asked = 0;
      due = due();
      assertThat(asked).isLessThan(20);
    }
    assertThat(due).isEqualTo(14);
  }

  @Test
  void aChangeAndACloseCountAtOnce() {
    debts[500] = 7;
    demand.changed(engines.get(500));
    assertThat(due()).isEqualTo(14);
    engines.get(500).close();
    demand.changed(engines.get(500));
    assertThat(due()).isZero();
  }

  private double due() {
    now += 10_000_000;
    return demand.sample(now, Long.MAX_VALUE).due();
  }
}
