package io.silkkv.ops.bench.load;

import com.sun.management.OperatingSystemMXBean;
import io.silkkv.ops.bench.load.figures.ProcessFigures;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Watches what this process uses from {@link #start} to {@link #stop}. Pauses come from the JVM's
 * flight recorder, which here records nothing but them; those up to the last collection that the
 * program asked for are its preparation and do not count. For one thread.
 */
public final class ProcessWatch implements AutoCloseable {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String COLLECTION = "jdk.GarbageCollection";
  private static final String ASKED_FOR = "System.gc()";
  private static final String SAFEPOINT_BEGIN = "jdk.SafepointBegin";
  private static final String SAFEPOINT_END = "jdk.SafepointEnd";

  private final OperatingSystemMXBean system;
  private final Recording recording;
  private final long cpuNanosBefore;

  private ProcessWatch(OperatingSystemMXBean system, Recording recording) {
    this.system = system;
    this.recording = recording;
    recording.start();
    this.cpuNanosBefore = system.getProcessCpuTime();
  }

  public static ProcessWatch start() {
    Recording recording = new Recording();
    recording.enable(COLLECTION).withoutStackTrace().withThreshold(Duration.ZERO);
    recording.enable(SAFEPOINT_BEGIN).withoutStackTrace().withThreshold(Duration.ZERO);
    recording.enable(SAFEPOINT_END).withoutStackTrace().withThreshold(Duration.ZERO);
    return new ProcessWatch(
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class), recording);
  }

  /** The figures since the start. To be called once. */
  public ProcessFigures stop() throws IOException {
    double cpuSeconds = (system.getProcessCpuTime() - cpuNanosBefore) / 1e9;
    recording.stop();
    Path file = Files.createTempFile("silkkv-pauses-", ".jfr");
    try {
      recording.dump(file);
      return figures(cpuSeconds, file);
    } finally {
      Files.delete(file);
    }
  }

  private static ProcessFigures figures(double cpuSeconds, Path file) throws IOException {
    List<RecordedEvent> collections = new ArrayList<>();
    Map<Long, Instant> begins = new HashMap<>();
    Map<Long, Instant> ends = new HashMap<>();
    Instant prepared = Instant.MIN;
    try (RecordingFile events = new RecordingFile(file)) {
      while (events.hasMoreEvents()) {
        RecordedEvent event = events.readEvent();
        switch (event.getEventType().getName()) {
          case COLLECTION -> {
            collections.add(event);
            if (event.getString("cause").equals(ASKED_FOR)) {
              prepared = event.getEndTime();
            }
          }
          case SAFEPOINT_BEGIN -> begins.put(event.getLong("safepointId"), event.getStartTime());
          case SAFEPOINT_END -> ends.put(event.getLong("safepointId"), event.getEndTime());
          default -> {}
        }
      }
    }
    long gcPause = 0;
    for (RecordedEvent collection : collections) {
      if (collection.getStartTime().isAfter(prepared)) {
        gcPause = Math.max(gcPause, collection.getDuration("longestPause").toNanos());
      }
    }
    long safepoint = 0;
    for (Map.Entry<Long, Instant> begin : begins.entrySet()) {
      Instant end = ends.get(begin.getKey());
      if (end != null && begin.getValue().isAfter(prepared)) {
        safepoint = Math.max(safepoint, Duration.between(begin.getValue(), end).toNanos());
      }
    }
    return new ProcessFigures(cpuSeconds, peakRssBytes(STATUS), gcPause, safepoint, Double.NaN);
  }

  /** Of a process's {@code status} file; -1 when unknown. */
  public static long peakRssBytes(Path status) {
    return Math.max(-1, number(status, "VmHWM:") << 10);
  }

  /** A field of a file in {@code /proc}; -1 without it, as when its process has ended. */
  public static long number(Path file, String field) {
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
          .findFirst()
          .orElse(-1);
    } catch (IOException unknown) {
      return -1;
    }
  }

  @Override
  public void close() {
    recording.close();
  }
}
