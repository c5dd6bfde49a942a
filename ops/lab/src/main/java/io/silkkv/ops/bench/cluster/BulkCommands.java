package io.silkkv.ops.bench.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.ProcessWatch;
import io.silkkv.ops.local.Launcher;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the real bulk commands against a cluster, each in a process of its own.
 *
 * @param nice of the commands, which share the CPUs with the nodes
 */
public record BulkCommands(Site site, List<String> endpoints, int nice) {
  private static final int RECORD_BYTES = 1 << 10;
  private static final long SAMPLE_MILLIS = 100;

  /** What a command reports: the start of its JVM would weigh on a short run. */
  private static final Pattern OWN_TIME = Pattern.compile(" in (\\d+\\.\\d) s");

  /** What a command took. */
  public record Done(double seconds, long peakRssBytes) {}

  /** Writes a load file: keys below {@code name/} in random order, values that hardly compress. */
  public String file(String name, long bytes) throws IOException {
    Path file = site.directory().resolve(name + ".tsv");
    SplittableRandom random = new SplittableRandom(bytes);
    byte[] noise = new byte[RECORD_BYTES * 3 / 4];
    try (FileOutputStream stored = new FileOutputStream(file.toFile());
        OutputStream out = new BufferedOutputStream(stored, 1 << 20)) {
      for (long written = 0; written < bytes; written += RECORD_BYTES) {
        byte[] key =
            (name + "/" + HexFormat.of().toHexDigits(random.nextLong()) + "\t").getBytes(UTF_8);
        random.nextBytes(noise);
        out.write(key);
        out.write(Base64.getEncoder().encode(noise), 0, RECORD_BYTES - key.length - 1);
        out.write('\n');
      }
      out.flush();
      // Its writeback would disturb the measurement.
      stored.getFD().sync();
    }
    return file.toString();
  }

  /**
   * @throws OpsException with what it printed, when it fails
   */
  @CanIgnoreReturnValue
  public Done run(List<String> words) throws IOException, InterruptedException {
    Path log = site.directory().resolve("command.log");
    ProcessBuilder builder =
        Launcher.ofThisProcess()
            .command(words)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.command().addAll(0, List.of("nice", "-n", Integer.toString(nice)));
    builder.command().add("--endpoint=" + String.join(",", endpoints));
    // These are for another cluster.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.matches("SILKKV_(CACERT|CERT|KEY|TOKEN.*)"));
    Process process = builder.start();
    site.atEnd("process " + process.pid(), () -> process.destroyForcibly().waitFor());
    long peak = 0;
    while (!process.waitFor(SAMPLE_MILLIS, TimeUnit.MILLISECONDS)) {
      peak = Math.max(peak, peakRssBytes(process.pid()));
    }
    String printed = Files.readString(log);
    Matcher time = OWN_TIME.matcher(printed);
    if (process.exitValue() != ExitCode.OK || !time.find()) {
      throw new OpsException(ExitCode.FAULT, "'" + words.get(0) + "' failed. " + Worker.endOf(log));
    }
    site.bench().note("%s", printed.indent(2).stripTrailing());
    return new Done(Double.parseDouble(time.group(1)), peak);
  }

  /** -1 when the process has ended. */
  public static long peakRssBytes(long pid) {
    return ProcessWatch.peakRssBytes(Path.of("/proc", Long.toString(pid), "status"));
  }
}
