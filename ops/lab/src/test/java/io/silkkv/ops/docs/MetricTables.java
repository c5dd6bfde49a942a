package io.silkkv.ops.docs;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reference of metrics. Most have their line in the node's {@code metrics.properties}. The
 * others are Micrometer's meters, which exist only once their feature is used, so their
 * descriptions are read from the sources that register them.
 */
final class MetricTables {
  private static final Pattern METER =
      Pattern.compile(
          "(?s)(?<type>Gauge|Counter|Timer)\\.builder\\(\\s*\"silkkv\\.(?<name>[\\w.]+)\".*?\\.register\\(");
  private static final Pattern UNIT = Pattern.compile("\\.baseUnit\\(\"(\\w+)\"");
  private static final Pattern DESCRIPTION =
      Pattern.compile("(?s)\\.description\\(\\s*\"(.*?)\"\\)");

  /** Headings, with the first words of their metrics. */
  private static final List<Map.Entry<String, String>> SECTIONS =
      List.of(
          Map.entry("Calls", "calls?|requests|background|connections|client"),
          Map.entry(
              "Reads, transactions, TTLs and watches", "reads|views|transactions|expired|watch"),
          Map.entry("Nodes", "node|build|control|log"),
          Map.entry("Replication", "group|replica|replication|raft"),
          Map.entry("Storage engines", "engine|memtables|block|tables|range"),
          Map.entry("Disks and the I/O scheduler", "disk|volume|io"),
          Map.entry("Placement and backups", "placement|backup"),
          Map.entry("Security", "tls|access|audit"),
          Map.entry("The Redis gateway", "resp"));

  private MetricTables() {}

  static String markdown(Path root) throws IOException {
    Map<String, List<List<String>>> sections = new LinkedHashMap<>();
    SECTIONS.forEach(section -> sections.put(section.getKey(), new ArrayList<>()));
    meanings(root)
        .forEach((name, meaning) ->
            sections
                .computeIfAbsent(sectionOf(name), other -> new ArrayList<>())
                .add(List.of(Markdown.code("silkkv_" + name), Markdown.plain(meaning))));
    Markdown page = new Markdown();
    sections.forEach((heading, rows) -> {
      page.block("## " + heading);
      page.table(List.of("Metric", "Meaning"), rows);
    });
    return page.toString();
  }

  private static String sectionOf(String name) {
    return SECTIONS.stream()
        .filter(section -> name.matches("(" + section.getValue() + ")_.*"))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("Other metrics");
  }

  /** By Prometheus' name, without the prefix. */
  private static Map<String, String> meanings(Path root) throws IOException {
    Map<String, String> meanings = new TreeMap<>();
    for (String sources : List.of("node/src/main", "client/resp/src/main")) {
      for (Path file : DocsCheck.files(root.resolve(sources))) {
        if (file.endsWith("metrics.properties")) {
          addProperties(file, meanings);
        } else if (file.toString().endsWith(".java")) {
          addMeters(Files.readString(file), meanings);
        }
      }
    }
    return meanings;
  }

  private static void addProperties(Path file, Map<String, String> meanings) throws IOException {
    Properties texts = new Properties();
    try (Reader in = Files.newBufferedReader(file)) {
      texts.load(in);
    }
    texts.stringPropertyNames().forEach(name -> meanings.put(name, texts.getProperty(name)));
  }

  private static void addMeters(String source, Map<String, String> meanings) {
    for (Matcher meter = METER.matcher(source); meter.find(); ) {
      Matcher unit = UNIT.matcher(meter.group());
      Matcher description = DESCRIPTION.matcher(meter.group());
      String suffix =
          switch (meter.group("type")) {
            case "Counter" -> "_total";
            case "Timer" -> "_seconds";
            default -> "";
          };
      if (description.find()) {
        meanings.put(
            meter.group("name").replace('.', '_')
                + (unit.find() ? "_" + unit.group(1) : "")
                + suffix,
            description.group(1).replaceAll("\"\\s*\\+\\s*\"", ""));
      }
    }
  }
}
