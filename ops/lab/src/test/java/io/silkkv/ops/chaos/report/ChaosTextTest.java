package io.silkkv.ops.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.ErrorReason;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.feed.FeedCheck;
import io.silkkv.ops.chaos.load.Judged;
import io.silkkv.ops.chaos.load.SuccessTimes;
import io.silkkv.ops.chaos.nemesis.Nemeses;
import io.silkkv.ops.chaos.nemesis.Strike;
import io.silkkv.ops.chaos.nemesis.Strikes;
import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.chaos.run.ChaosResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChaosTextTest {
  private static final long SECOND = 1_000_000_000;
  private static final long ORIGIN = 5_000;

  private static long at(double seconds) {
    return ORIGIN + (long) (seconds * SECOND);
  }

  private long succeeded = 6_000;

  private ChaosResult result(List<Finding> findings, Incident... incidents) {
    return result(List.of("kill", "pause"), findings, incidents);
  }

  /** Of the planned faults, kill and pause strike, and stop does when the load has ended. */
  private ChaosResult result(List<String> planned, List<Finding> findings, Incident... incidents) {
    List<Nemeses.Kind> kinds =
        Nemeses.all().stream().filter(kind -> planned.contains(kind.name())).toList();
    ChaosPlan plan =
        new ChaosPlan(
            kinds,
            ChaosPlan.Order.RANDOM,
            Duration.ofSeconds(20),
            Strikes.Pace.upTo(Duration.ofSeconds(5), Duration.ofSeconds(1)),
            ChaosPlan.Load.of(300, 16),
            42,
            ChaosPlan.Goal.VERDICT);
    return new ChaosResult(
        plan,
        "3 processes",
        ORIGIN,
        List.of(
            new Strike(
                "kill",
                at(2),
                at(5),
                "n1 <killed>",
                List.of(new Strike.Completed("split", true), new Strike.Completed("split", false))),
            new Strike(
                "pause",
                at(12),
                at(14),
                "n2 frozen",
                List.of(new Strike.Completed("merge", false))),
            new Strike("stop", at(30), at(31), "n3 stopped", List.of())),
        List.of(
            new Judged(0, at(0), at(6), 900, 100, 50, 400, 10, List.of(), List.of()),
            new Judged(1, at(6), at(11), 500, 0, 0, 250, 0, List.of(), List.of()),
            new Judged(2, at(11), at(18), 700, 80, 40, 300, 9, List.of("k"), findings)),
        List.of(incidents),
        new FeedCheck.Statistics(90, 30, 240, 12, 0),
        15,
        succeeded,
        List.of(
            new SuccessTimes.Gap(2 * SECOND, 5 * SECOND),
            new SuccessTimes.Gap(13 * SECOND, 14 * SECOND)),
        Map.of(ErrorReason.DEADLINE_EXCEEDED, 4));
  }

  @Test
  void completedOperationsAreCountedByKind() {
    assertThat(ChaosText.of(result(List.of())))
        .contains("merges 1 (0 with kill -9), splits 2 (1 with kill -9)");
  }

  @Test
  void whatHappensToNodesCountsForTheFaultBefore() {
    Finding gone = Finding.of("nodes", "n2 ended though nobody asked it to");
    ChaosResult result = result(List.of(), new Incident(at(18), gone), Incident.atTheEnd(gone));
    assertThat(result.rows())
        .extracting(ChaosResult.Row::verdict)
        .containsExactly("ok", "VIOLATED");
    assertThat(result.findings()).hasSize(2);
  }

  @Test
  void eachNemesisIsJudgedByWhatItStruck() {
    ChaosResult result =
        result(List.of(Finding.of("linearizability", "t/r2/1 cannot be explained")));
    assertThat(result.rows())
        .containsExactly(
            new ChaosResult.Row("kill", 1, 1_060, 0, 0, 3.0),
            new ChaosResult.Row("pause", 1, 829, 1, 1, 1.0));
    assertThat(result.rows())
        .extracting(ChaosResult.Row::verdict)
        .containsExactly("ok", "VIOLATED");
    assertThat(ChaosText.of(result))
        .contains("seed 42")
        .contains("950 acknowledged writes")
        .contains("VIOLATED: 1 finding")
        .contains("linearizability: t/r2/1 cannot be explained");
  }

  @Test
  void aRunWithoutFindingsSaysSo() {
    assertThat(ChaosText.of(result(List.of())))
        .contains("OK: every promise held; 2 of 2 faults struck");
    assertThat(ChaosText.of(result(List.<String>of(), List.<Finding>of())))
        .contains("OK: every promise held; no fault was planned");
  }

  @Test
  void aRunInWhichNoCallSucceededProvesNoPromise() {
    succeeded = 0;

    assertThat(ChaosText.of(result(List.of())))
        .contains("no finding, but no call succeeded")
        .doesNotContain("every promise held");
  }

  @Test
  void theVerdictCountsTheFaultsThatNeverStruck() {
    List<String> planned = List.of("kill", "pause", "delay", "resets");
    ChaosResult result = result(planned, List.of());

    assertThat(ChaosText.of(result))
        .containsPattern("delay +0 .* untried")
        .contains("no finding, but 2 of 4 faults never struck. Run longer")
        .doesNotContain("every promise held");
    assertThat(ChaosText.of(result(planned, List.of(Finding.of("nodes", "n2 ended")))))
        .contains("VIOLATED: 1 finding; 2 of 4 faults never struck");
  }

  @Test
  void aFaultUnderWhichNothingWasCheckedIsNoPass() {
    assertThat(ChaosText.of(result(List.of("kill", "stop"), List.of())))
        .contains("no finding, but 1 of 2 faults struck while nothing was checked");
  }
}
