package io.silkkv.node.platform.latency;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.propose.EntryTimes;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CallTimelineTest {
  private final CallTimeline timeline = new CallTimeline(100);

  private static String parts(Breakdown waits) {
    return Stage.ALL.stream()
        .filter(stage -> waits.nanos(stage) != 0)
        .map(stage -> stage.label() + "=" + waits.nanos(stage))
        .collect(Collectors.joining(" "));
  }

  @Test
  void theStagesOfAWriteAddUpToItsTime() {
    timeline.enter(Stage.QUEUE, 101);
    timeline.enter(Stage.FILE_READ, 103);
    timeline.enter(Stage.OTHER, 106);
    timeline.logged(new EntryTimes(110, 115, 121, 128));
    Breakdown waits = timeline.end(130, 0, 0);
    assertThat(parts(waits))
        .isEqualTo("queue=2 batch=4 log_sync=5 replication=6 apply=7 file_read=3 other=3");
    assertThat(waits.totalNanos()).isEqualTo(30);
  }

  @Test
  void aRetryCountsOnlyWhatItSawOfTheEntryThatItShares() {
    timeline.logged(new EntryTimes(10, 20, 150, 151));
    assertThat(parts(timeline.end(151, 0, 0))).isEqualTo("replication=50 apply=1");
  }

  @Test
  void pausesComeOutOfTheLongestStagesAndNeverExceedTheCall() {
    timeline.logged(new EntryTimes(101, 141, 145, 146));
    assertThat(parts(timeline.end(146, 30, 0)))
        .isEqualTo("batch=1 log_sync=10 replication=4 apply=1 gc=30");
    assertThat(parts(timeline.end(146, 42, 0))).isEqualTo("batch=1 replication=2 apply=1 gc=42");
    assertThat(parts(timeline.end(146, 1_000, 0))).isEqualTo("gc=46");
  }
}
