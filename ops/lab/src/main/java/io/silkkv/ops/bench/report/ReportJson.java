package io.silkkv.ops.bench.report;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.page.JsonNumbers;
import io.silkkv.ops.page.Statistic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The JSON form of a {@link RunReport}, both ways. Names in small letters are values; null stands
 * for what was not measured.
 *
 * <pre>
 * file    := {"format": "silkkv-bench-1", "command": text, "started": ISO 8601,
 *             "machine": machine, "systems": [system*], "results": [result*], "series": [series*]}
 * machine := {"cores": n, "memory_bytes": n, "cpu": text, "kernel": text, "jdk": text,
 *             "device_bytes_per_s": n}
 * system  := {"system": name, "options": {name: text, ...}}
 * result  := {"system": name, "workload": name, "op": name, statistics of {@link Metric} by name,
 *             "valid": boolean, "rounds": n, "invalid_because": [text*],
 *             "range": {statistic: [smallest round, largest round], ...}}
 * series  := {"system": name, "workload": name, "round": n,
 *             "ops": {op: {"finished": [n*], "p99_us": [n*]}, ...}, "notes": [text*]}
 * </pre>
 *
 * {@code range} names only statistics whose rounds differ. All lists of a series have one value per
 * second. Fields that a reader does not know are passed over; a reader refuses a format that it
 * does not know.
 */
public final class ReportJson {
  static final String FORMAT = "silkkv-bench-1";

  /** Components whose name in the file is not their own with underscores. */
  private static final Map<String, String> NAMES = Map.of("rows", "results");

  private static final Gson GSON =
      JsonNumbers.gson()
          .disableHtmlEscaping()
          .setFieldNamingStrategy(field ->
              NAMES.getOrDefault(
                  field.getName(),
                  FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES.translateName(field)))
          .registerTypeAdapter(Row.class, (JsonSerializer<Row>) (row, type, _) -> row(row))
          .registerTypeAdapter(
              Row.class, (JsonDeserializer<Row>) (json, type, _) -> row(json.getAsJsonObject()))
          .create();

  private ReportJson() {}

  /**
   * Reads a report.
   *
   * @throws OpsException when the file is missing or is no report
   */
  public static RunReport read(Path file) {
    String text;
    try {
      text = Files.readString(file, StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          file + " cannot be read (" + unreadable + "); name a file that --json wrote",
          unreadable);
    }
    try {
      return decode(text);
    } catch (RuntimeException broken) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          file + " is not what --json writes (" + broken.getMessage() + "); measure again",
          broken);
    }
  }

  /** One line per result and series, so that people and diff find their way. */
  public static String encode(RunReport report) {
    JsonObject json = GSON.toJsonTree(report).getAsJsonObject();
    StringJoiner fields =
        new StringJoiner(",\n", "{\n", "\n}\n").add("\"format\": \"" + FORMAT + "\"");
    json.asMap().forEach((name, value) -> fields.add("\"" + name + "\": " + lines(value)));
    return fields.toString();
  }

  private static String lines(JsonElement value) {
    return value instanceof JsonArray array && !array.isEmpty()
        ? array.asList().stream().map(GSON::toJson).collect(Collectors.joining(",\n", "[\n", "\n]"))
        : GSON.toJson(value);
  }

  static RunReport decode(String text) {
    JsonObject json = JsonParser.parseString(text).getAsJsonObject();
    String format = at(json, "format").getAsString();
    if (!format.equals(FORMAT)) {
      throw new IllegalArgumentException("its format is " + format + ", not " + FORMAT);
    }
    for (String name : List.of("command", "started", "machine", "systems", "results", "series")) {
      JsonElement _ = at(json, name);
    }
    return GSON.fromJson(json, RunReport.class);
  }

  private static JsonElement row(Row row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    Map<String, List<Double>> ranges = new LinkedHashMap<>();
    fields.put("system", row.system());
    fields.put("workload", row.workload());
    fields.put("op", row.op());
    for (Metric metric : Metric.values()) {
      Statistic statistic = row.statistic(metric);
      fields.put(metric.json(), statistic.value());
      if (statistic.isKnown() && !statistic.equals(Statistic.of(statistic.value()))) {
        ranges.put(metric.json(), List.of(statistic.min(), statistic.max()));
      }
    }
    fields.put("valid", row.valid());
    fields.put("rounds", row.rounds());
    fields.put("invalid_because", row.invalid());
    fields.put("range", ranges);
    return GSON.toJsonTree(fields);
  }

  private static Row row(JsonObject json) {
    Map<Metric, Statistic> statistics = new EnumMap<>(Metric.class);
    JsonObject ranges = at(json, "range").getAsJsonObject();
    for (Metric metric : Metric.values()) {
      if (json.get(metric.json()) instanceof JsonPrimitive known) {
        double value = known.getAsDouble();
        JsonArray range = ranges.getAsJsonArray(metric.json());
        statistics.put(
            metric,
            range == null
                ? Statistic.of(value)
                : new Statistic(value, range.get(0).getAsDouble(), range.get(1).getAsDouble()));
      }
    }
    return new Row(
        at(json, "system").getAsString(),
        at(json, "workload").getAsString(),
        at(json, "op").getAsString(),
        at(json, "rounds").getAsInt(),
        List.of(GSON.fromJson(at(json, "invalid_because"), String[].class)),
        statistics);
  }

  private static JsonElement at(JsonObject json, String name) {
    JsonElement value = json.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the field " + name + " is missing");
    }
    return value;
  }
}
