package io.silkkv.ops.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportJsonTest {
  private static final List<String> ROW_FIELDS =
      List.of(
          "system",
          "workload",
          "op",
          "offered_per_s",
          "ops_per_s",
          "p50_us",
          "p99_us",
          "worst_p99_us",
          "p999_us",
          "max_us",
          "admitted_us",
          "follower_lag",
          "exited",
          "debt_bytes_end",
          "write_amp",
          "space_mean",
          "space_highest",
          "device_amp",
          "compaction_cycles",
          "backlog_growth_percent",
          "tail_limit_us",
          "cpu_s",
          "cpu_per_call_us",
          "cpu_idle_percent",
          "cpu_stolen_percent",
          "memory_limit_bytes",
          "background_bytes_per_s",
          "device_iops",
          "device_bytes_per_s",
          "counted_requests",
          "counted_bytes",
          "capacity_per_s",
          "load_factor",
          "sent_per_s",
          "goodput_per_s",
          "failed_per_s",
          "unknown_percent",
          "recovered_percent",
          "event_s",
          "slowest_us",
          "elections",
          "errors",
          "unanswered",
          "oracle_mismatches",
          "valid",
          "rounds",
          "invalid_because",
          "range");

  @TempDir Path dir;

  @Test
  void aRowHasExactlyTheDocumentedFields() {
    JsonObject json =
        JsonParser.parseString(ReportJson.encode(SyntheticRun.engines())).getAsJsonObject();

    assertThat(json.keySet())
        .containsExactly("format", "command", "started", "machine", "systems", "results", "series");
    assertThat(json.getAsJsonArray("results").get(0).getAsJsonObject().keySet())
        .containsExactlyElementsOf(ROW_FIELDS);
    // One per system and operation.
    assertThat(json.getAsJsonArray("results")).hasSize(1);
  }

  @Test
  void whatIsReadIsWhatWasWritten() throws IOException {
    for (RunReport report : new RunReport[] {SyntheticRun.engines(), SyntheticRun.cluster()}) {
      Path file = dir.resolve("a.json");
      Files.writeString(file, ReportJson.encode(report));
      RunReport read = ReportJson.read(file);

      // Statistics are rounded to thousandths once; after that nothing changes any more.
      assertThat(ReportJson.encode(read)).isEqualTo(Files.readString(file));
      assertThat(ReportJson.decode(ReportJson.encode(read))).isEqualTo(read);
      assertThat(read.systems()).isEqualTo(report.systems());
      assertThat(read.machine()).isEqualTo(report.machine());
      assertThat(read.rows())
          .extracting(Row::invalid)
          .isEqualTo(report.rows().stream().map(Row::invalid).toList());
    }
  }

  @Test
  void fieldsOfALaterVersionArePassedOver() {
    String text = ReportJson.encode(SyntheticRun.cluster());

    RunReport read = ReportJson.decode(text.replace("\"valid\":", "\"p99999_us\":7,\"valid\":"));

    assertThat(read).isEqualTo(ReportJson.decode(text));
  }

  @Test
  void aFileThatIsNoReportIsRefusedByName() throws IOException {
    Path missing = dir.resolve("missing.json");
    assertThatThrownBy(() -> ReportJson.read(missing))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("missing.json")
        .hasMessageContaining("--json");
    String good = ReportJson.encode(SyntheticRun.cluster());
    for (String text :
        new String[] {
          "",
          "[]",
          "not json",
          "{\"format\": \"silkkv-bench-99\"}",
          good.substring(0, good.length() / 2),
          good.replace("\"rounds\":3", "\"rounds\":\"three\""),
          good.replace("\"machine\"", "\"machines\"")
        }) {
      Path file = Files.writeString(dir.resolve("broken.json"), text);
      assertThatThrownBy(() -> ReportJson.read(file))
          .as(text.substring(0, Math.min(40, text.length())))
          .isInstanceOf(OpsException.class)
          .hasMessageContaining("broken.json");
    }
  }
}
