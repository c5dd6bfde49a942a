package io.silkkv.node.observe.diagnosis;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the lines of the slow log. They are in logfmt, and their quoted values hold no quote. */
public final class SlowLines {
  private static final Pattern FIELD = Pattern.compile("(\\w+)=(?:\"([^\"]*)\"|(\\S*))");
  private static final Pattern MILLIS = Pattern.compile("\\d+(\\.\\d+)?");
  private static final String UNIT = "_ms";
  private static final String TOTAL = "total_ms";

  private SlowLines() {}

  /** In their order, without quotes. */
  public static Map<String, String> fields(String line) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (Matcher field = FIELD.matcher(line); field.find(); ) {
      fields.put(field.group(1), field.group(2) == null ? field.group(3) : field.group(2));
    }
    return fields;
  }

  /** Milliseconds by stage. */
  public static Map<String, Double> stages(String line) {
    Map<String, Double> stages = new LinkedHashMap<>();
    fields(line)
        .forEach((name, value) -> {
          if (name.endsWith(UNIT) && !name.equals(TOTAL) && MILLIS.matcher(value).matches()) {
            stages.put(name.substring(0, name.length() - UNIT.length()), Double.valueOf(value));
          }
        });
    return stages;
  }
}
