package io.silkkv.ops.bench.availability;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.ops.bench.report.MachineFacts;
import java.util.List;
import org.junit.jupiter.api.Test;

class AvailabilityResultTest {
  private static AvailabilityResult of(Finding... findings) {
    return new AvailabilityResult("silkkv", MachineFacts.read(null), List.of(findings), List.of());
  }

  @Test
  void aMedianAndAMaximumAreJudgedByTheirLimits() {
    List<Double> away = List.of(1_000.0, 7_000.0, 2_000.0, 2_500.0);
    Finding median = Finding.median("leader killed", "no write, ms", away, 3_000);
    Finding most = Finding.most("leader killed", "no write, ms", away, 6_000);
    assertThat(median.value()).isEqualTo(2_250);
    assertThat(median.met()).isTrue();
    assertThat(most.value()).isEqualTo(7_000);
    assertThat(most.met()).isFalse();

    assertThat(of(median, most).result().document().text(200))
        .contains("1 of 2 limits kept")
        .contains("MISSED");
  }

  @Test
  void underALimitIsLessThanIt() {
    assertThat(Finding.mostUnder("transfer", "ms", List.of(300.0), 300).met()).isFalse();
    assertThat(Finding.most("restart", "failed calls", List.of(0.0), 0).met()).isTrue();
  }

  @Test
  void whatCouldNotBeMeasuredMissesItsLimit() {
    assertThat(Finding.median("return", "ratio", List.of(Double.NaN), 2).met()).isFalse();
    assertThat(Finding.most("return", "ratio", List.of(1.0, Double.NaN), 2).met()).isFalse();
  }

  @Test
  void aFigureWithoutALimitIsNeverMissed() {
    Finding call = Finding.info("transfer", "call, ms", List.of(1e6));
    assertThat(call.met()).isTrue();
    assertThat(of(call).result().document().text(200))
        .contains("0 of 0 limits kept")
        .doesNotContain("MISSED");
  }

  @Test
  void fileAndPageHoldEveryRepetitionAndTheCommand() {
    AvailabilityResult result =
        new AvailabilityResult(
            "silkkv bench availability",
            MachineFacts.read(null),
            List.of(Finding.most("return", "until caught up, s", List.of(4.25, 8.5), 30)),
            List.of("UNAVAILABLE: <gone>"));
    JsonObject json = JsonParser.parseString(result.result().json().get()).getAsJsonObject();
    JsonObject finding = json.getAsJsonArray("findings").get(0).getAsJsonObject();
    assertThat(json.get("command").getAsString()).isEqualTo("silkkv bench availability");
    assertThat(finding.get("value").getAsDouble()).isEqualTo(8.5);
    assertThat(finding.getAsJsonArray("all")).hasSize(2);
    assertThat(result.result().document().html("a run"))
        .contains("silkkv bench availability")
        .contains("4.25 8.50")
        .contains("&lt;gone&gt;");
  }
}
