package io.silkkv.ops.bench.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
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

/**
 * Runs the real bulk commands against a cluster, each in a process of its own.
 *
 * @param nice of the commands, which share the CPUs with the nodes
 */
public record BulkCommands(Testbed testbed, List<String> endpoints, int nice) {
  private static final int RECORD_BYTES = 1 << 10;

  /** Writes a load file: keys below {@code name/} in random order, values that hardly compress. */
  public String file(String name, long bytes) throws IOException {
    Path file = testbed.directory().resolve(name + ".tsv");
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
  public void run(List<String> words) throws IOException, InterruptedException {
    Path log = testbed.directory().resolve("command.log");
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
    testbed.atEnd("process " + process.pid(), () -> process.destroyForcibly().waitFor());
    if (process.waitFor() != ExitCode.OK) {
      throw new OpsException(ExitCode.FAULT, "'" + words.get(0) + "' failed. " + Worker.endOf(log));
    }
    testbed.bench().note("%s", Files.readString(log).indent(2).stripTrailing());
  }
}
