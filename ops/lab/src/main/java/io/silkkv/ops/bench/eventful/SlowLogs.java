package io.silkkv.ops.bench.eventful;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads on in the logs of SilkKV's nodes, for their slow calls. For one thread. */
final class SlowLogs {
  /** Of the steady load only: its keys begin so. */
  private static final Pattern CALL = Pattern.compile(" key=\"b/.* total_ms=([\\d.]+)(.*)");

  private static final Pattern STAGE = Pattern.compile(" (\\w+)_ms=([\\d.]+)");

  /**
   * @param stage in which it spent most of its time
   */
  record Call(double millis, String stage) {}

  private final List<Path> logs;
  private final Map<Path, Long> linesRead = new HashMap<>();

  SlowLogs(List<Path> logs) {
    this.logs = logs;
  }

  /** Those of the lines that are new. */
  List<Call> read() throws IOException {
    List<Call> calls = new ArrayList<>();
    for (Path log : logs) {
      List<String> lines =
          Files.exists(log) ? Files.readAllLines(log, StandardCharsets.ISO_8859_1) : List.of();
      lines.stream()
          .skip(linesRead.getOrDefault(log, 0L))
          .map(CALL::matcher)
          .filter(Matcher::find)
          .map(SlowLogs::call)
          .forEach(calls::add);
      linesRead.put(log, (long) lines.size());
    }
    return calls;
  }

  private static Call call(Matcher line) {
    String stage =
        STAGE
            .matcher(line.group(2))
            .results()
            .max(Comparator.comparingDouble(each -> Double.parseDouble(each.group(2))))
            .map(longest -> longest.group(1))
            .orElse("other");
    return new Call(Double.parseDouble(line.group(1)), stage);
  }
}
