package io.silkkv.ops.deploy;

import static io.silkkv.ops.deploy.YamlFiles.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.silkkv.ops.deploy.MonitoringFiles.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MonitoringFilesTest {
  @Test
  void namesOfMetricsAreFoundInQueries() {
    assertThat(
            new Query(
                    "",
                    "histogram_quantile(0.99, sum by (le, class) (rate(a_bucket{x=~\"y_z\"}[5m])))"
                        + " > 0.25 and on (shard) group_right () b:c == 1e9 or vector(0)")
                .metrics())
        .containsExactly("a_bucket", "b:c");
  }

  /** Series of other names are joined to such a selector, by all their labels. */
  @Test
  void aQueryOfMetricsThatOtherProgramsHaveNamesTheJob() throws IOException {
    for (Query query : MonitoringFiles.queries()) {
      if (!query.metrics().stream().allMatch(name -> name.startsWith("silkkv_"))) {
        assertThat(query.promql()).as(query.where()).contains("{job=\"silkkv\"");
      }
    }
  }

  @Test
  void noAlertAggregatesOverClusters() throws IOException {
    for (JsonObject alert : MonitoringFiles.alerts()) {
      assertThat(at(alert, "expr").getAsString())
          .doesNotContainPattern(
              "\\b(sum|min|max|avg|count)\\b(?! by \\((le, )?job, cluster, namespace\\b)");
    }
  }

  @Test
  void aDashboardShowsOnlyTheNodesOfTheChosenCluster() throws IOException {
    for (Path file : MonitoringFiles.dashboards()) {
      JsonObject board = MonitoringFiles.dashboard(file);
      assertThat(at(board, "templating.list").getAsJsonArray().asList())
          .filteredOn(variable -> at(variable, "name").getAsString().matches("instance|members"))
          .isNotEmpty()
          .allSatisfy(nodes -> {
            assertThat(at(nodes, "query.query").getAsString()).contains("cluster_id=\"$cluster\"");
            assertThat(nodes.getAsJsonObject().keySet()).doesNotContain("allValue");
          });
    }
    for (Query query : MonitoringFiles.queries()) {
      if (!query.where().startsWith("alert ")) {
        String ofNodes = "\\w+\\{[^}]*instance=~\"\\$(instance|members)\"[^}]*}";
        assertThat(new Query("", query.promql().replaceAll(ofNodes, "1")).metrics())
            .as(query.where())
            .isEmpty();
      }
    }
  }

  @Test
  void everyAlertHasARunbookAndEveryRunbookAnAlert() throws IOException {
    List<String> headings =
        Pattern.compile("^## (\\w+)$", Pattern.MULTILINE)
            .matcher(Files.readString(Path.of("../docs/operate/runbooks.md")))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(MonitoringFiles.alerts())
        .extracting(alert -> at(alert, "alert").getAsString())
        .containsExactlyInAnyOrderElementsOf(headings);
    for (JsonObject alert : MonitoringFiles.alerts()) {
      String name = at(alert, "alert").getAsString();
      assertThat(at(alert, "annotations.runbook").getAsString())
          .isEqualTo("docs/operate/runbooks.md#" + name.toLowerCase(Locale.ROOT));
      assertThat(at(alert, "annotations.summary").getAsString()).isNotBlank();
      assertThat(at(alert, "labels.severity").getAsString()).isIn("warning", "critical");
    }
  }

  @Test
  void everyDashboardCanBeTakenUpByGrafana() throws IOException {
    Set<String> uids = new HashSet<>();
    for (Path file : MonitoringFiles.dashboards()) {
      JsonObject board = MonitoringFiles.dashboard(file);
      assertThat(at(board, "uid").getAsString())
          .isEqualTo("silkkv-" + file.getFileName().toString().replace(".json", ""))
          .matches(uids::add);
      assertThat(at(board, "title").getAsString()).startsWith("SilkKV: ");
      Set<String> ids = new HashSet<>();
      Set<String> places = new HashSet<>();
      for (JsonElement panel : at(board, "panels").getAsJsonArray()) {
        assertThat(at(panel, "id").getAsString()).matches(ids::add);
        assertThat(at(panel, "datasource.uid").getAsString()).isEqualTo("${datasource}");
        addPlaces(at(panel, "gridPos").getAsJsonObject(), places);
      }
      assertThat(variables(board))
          .containsAll(
              Pattern.compile("\\$([a-z]+)")
                  .matcher(at(board, "panels").toString().replace("$__rate_interval", ""))
                  .results()
                  .map((MatchResult match) -> match.group(1))
                  .toList())
          .contains("datasource");
    }
    assertThat(uids)
        .containsExactlyInAnyOrder(
            "silkkv-overview",
            "silkkv-latency",
            "silkkv-io",
            "silkkv-lsm",
            "silkkv-raft",
            "silkkv-placement");
  }

  private static List<String> variables(JsonObject board) {
    return at(board, "templating.list").getAsJsonArray().asList().stream()
        .map(variable -> at(variable, "name").getAsString())
        .toList();
  }

  /** Panels neither overlap nor reach over the 24 columns. */
  private static void addPlaces(JsonObject place, Set<String> taken) {
    int left = place.get("x").getAsInt();
    int top = place.get("y").getAsInt();
    assertThat(left + place.get("w").getAsInt()).isLessThanOrEqualTo(24);
    for (int x = left; x < left + place.get("w").getAsInt(); x++) {
      for (int y = top; y < top + place.get("h").getAsInt(); y++) {
        assertThat(taken.add(x + "," + y)).as("panels overlap at " + x + "," + y).isTrue();
      }
    }
  }
}
