package io.silkkv.ops.why;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.silkkv.v1.WhyReport;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class WhyTextTest {
  private static String text(String fields) throws TextFormat.ParseException {
    return new WhyText(ZoneOffset.UTC)
        .report(TextFormat.parse("to_millis: 60000 " + fields, WhyReport.class));
  }

  @Test
  void onlyAWholeRecordingIsCalledCalm() throws Exception {
    assertThat(text("calls: 9 complete: true")).startsWith("No slow period among 9 calls");
    assertThat(text("calls: 9")).startsWith("The recordings are incomplete");
    assertThat(text("")).contains("there may have been calls").doesNotContain("not slow");
    assertThat(text("complete: true founded_millis: 9000"))
        .startsWith("No slow period")
        .contains("founded at 00:00:09");
    assertThat(text("unknown {to_millis: 60000}")).startsWith("Nothing is known");
    assertThat(text("complete: true absences {node_id: 'n2' kind: STOPPED to_millis: 9000}"))
        .startsWith("Not every node was up")
        .contains("00:00:00 to 00:00:09  n2 was shut down");
  }

  @Test
  void aLostQuorumIsAnOutageAndNamesAllMissingNodes() throws Exception {
    assertThat(text("periods {causes {cause: NO_QUORUM node_ids: ['n1', 'n2']}}"))
        .startsWith("1 outage from")
        .contains("No quorum without n1, n2");
  }
}
