package io.silkkv.ops.deploy;

import static io.silkkv.ops.deploy.YamlFiles.at;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The dashboards and alerts, and what they ask Prometheus. */
public final class MonitoringFiles {
  public static final Path ALERTS = Path.of("dashboards/alerts.yaml");
  private static final Path DASHBOARDS = Path.of("dashboards");
  private static final Pattern NAME = Pattern.compile("[a-zA-Z_:][a-zA-Z0-9_:]*");
  private static final Set<String> WORDS =
      Set.of("by", "on", "and", "or", "unless", "bool", "group_right", "group_left", "offset");

  private MonitoringFiles() {}

  /**
   * One question.
   *
   * @param where file and panel or alert
   * @param promql as it stands there
   */
  public record Query(String where, String promql) {
    /** Whether it may find nothing while all is well. */
    public boolean mayBeEmpty() {
      return Pattern.compile("(==|!=|[<>]=?) *[0-9]").matcher(promql).find();
    }

    /** With values in place of Grafana's variables. */
    public String plain() {
      return promql
          .replace("$__rate_interval", "10s")
          .replace("$instance", ".*")
          .replace("$members", ".*")
          .replace("$group", ".*")
          .replace("$shard", ".*");
    }

    /** Names of the metrics in it. */
    public Set<String> metrics() {
      String rest =
          promql
              .replaceAll("\\{[^}]*}", " ")
              .replaceAll("\\[[^]]*]", " ")
              .replaceAll("\\b(by|on|ignoring|group_right|group_left) *\\([^)]*\\)", " ");
      Set<String> names = new TreeSet<>();
      Matcher name = NAME.matcher(rest);
      while (name.find()) {
        boolean number = name.start() > 0 && Character.isDigit(rest.charAt(name.start() - 1));
        boolean function = rest.substring(name.end()).stripLeading().startsWith("(");
        if (!number && !function && !WORDS.contains(name.group())) {
          names.add(name.group());
        }
      }
      return names;
    }
  }

  static List<Path> dashboards() throws IOException {
    try (Stream<Path> files = Files.list(DASHBOARDS)) {
      return files.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    }
  }

  static JsonObject dashboard(Path file) throws IOException {
    return JsonParser.parseString(Files.readString(file)).getAsJsonObject();
  }

  static List<JsonObject> alerts() throws IOException {
    List<JsonObject> alerts = new ArrayList<>();
    for (JsonElement group : at(YamlFiles.one(ALERTS), "groups").getAsJsonArray()) {
      at(group, "rules").getAsJsonArray().forEach(rule -> alerts.add(rule.getAsJsonObject()));
    }
    return alerts;
  }

  /** All questions of all dashboards and alerts. */
  public static List<Query> queries() throws IOException {
    List<Query> queries = new ArrayList<>();
    for (Path file : dashboards()) {
      for (JsonElement panel : dashboard(file).getAsJsonArray("panels")) {
        String where = file.getFileName() + ": " + at(panel, "title").getAsString();
        for (JsonElement target : at(panel, "targets").getAsJsonArray()) {
          queries.add(new Query(where, at(target, "expr").getAsString()));
        }
      }
    }
    for (JsonObject alert : alerts()) {
      queries.add(
          new Query("alert " + at(alert, "alert").getAsString(), at(alert, "expr").getAsString()));
    }
    return queries;
  }
}
