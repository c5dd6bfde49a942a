package io.silkkv.ops.bench.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.client.KvClient;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.ParkingPacer;
import io.silkkv.ops.local.ClusterWish;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.local.NodeProcess;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the real commands against three local nodes, one after the other, under live traffic. */
public final class BulkBench {
  private static final int RECORD_BYTES = 1 << 10;
  private static final long SAMPLE_MILLIS = 100;

  /** What a command reports: the start of its JVM would weigh on the short run of puts. */
  private static final Pattern OWN_TIME = Pattern.compile(" in (\\d+\\.\\d) s");

  /**
   * @param putsBytes size of the file that is loaded by puts: once to warm up, once measured
   * @param calm how long live traffic runs alone: once to settle, once measured
   * @param nice of the commands
   * @param bulkOptions for ingest and backup
   */
  public record Plan(
      long ingestBytes,
      long putsBytes,
      int callsPerSecond,
      Duration calm,
      int nice,
      List<String> bulkOptions,
      List<String> settings) {}

  private final Plan plan;
  private final Console console;
  private final Launcher launcher;
  private final Path root;

  /**
   * @param root an empty directory
   */
  public BulkBench(Plan plan, Console console, Launcher launcher, Path root) {
    this.plan = plan;
    this.console = console;
    this.launcher = launcher;
    this.root = root;
  }

  public BulkResult run() throws IOException, InterruptedException {
    console.err().println("writing the input files in " + root);
    String sample = write("puts", plan.putsBytes());
    String input = write("ingest", plan.ingestBytes());
    String backups = root.resolve("backups").toString();
    ClusterWish wish = ClusterWish.exactly(3, FreePorts.from(21_400, 30), 1);
    // A signal must not leave processes behind.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    try (LocalCluster cluster =
        LocalCluster.open(root.resolve("cluster"), wish, launcher, console.nanoClock())) {
      cluster.start(plan.settings(), Duration.ofMinutes(2));
      try (KvClient client = KvClient.builder().endpoints(cluster.spec().endpoints()).build();
          LiveLoad live =
              new LiveLoad(client.async(), plan.callsPerSecond(), console.nanoClock())) {
        var unusedWarmUp = command(cluster, live, plan.putsBytes(), "load", sample);
        BulkResult.Phase puts = command(cluster, live, plan.putsBytes(), "load", sample);
        var unusedSettling = alone(cluster, live);
        BulkResult.Phase ingest =
            command(
                cluster, live, plan.ingestBytes(), "load", "--ingest", "--temp-dir=" + root, input);
        BulkResult.Phase backup =
            command(cluster, live, plan.ingestBytes() + plan.putsBytes(), "backup", backups);
        // Last, because a baseline with a busy JIT would flatter the rest.
        return new BulkResult(puts, alone(cluster, live), ingest, backup);
      }
    }
  }

  /** Random keys in random order, with values that hardly compress. */
  private String write(String name, long bytes) throws IOException {
    Path file = root.resolve(name + ".tsv");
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

  private BulkResult.Phase alone(LocalCluster cluster, LiveLoad live) throws InterruptedException {
    console.err().println("live traffic alone");
    new ParkingPacer(console.nanoClock())
        .awaitTime(console.nanoClock().getAsLong() + plan.calm().toNanos());
    return new BulkResult.Phase(
        0, plan.calm().toMillis() / 1e3, live.take(), 0, peakOfNodes(cluster));
  }

  private BulkResult.Phase command(LocalCluster cluster, LiveLoad live, long bytes, String... words)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(words));
    if (arguments.contains("--ingest") || arguments.contains("backup")) {
      arguments.addAll(plan.bulkOptions());
    }
    arguments.add("--endpoint=" + String.join(",", cluster.spec().endpoints()));
    console.err().println("silkkv " + String.join(" ", words));
    Path log = root.resolve("command.log");
    ProcessBuilder builder =
        launcher.command(arguments).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.command().addAll(0, List.of("nice", "-n", Integer.toString(plan.nice())));
    // These are for another cluster.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.matches("SILKKV_(CACERT|CERT|KEY|TOKEN.*)"));
    Process process = builder.start();
    long peak = 0;
    while (!process.waitFor(SAMPLE_MILLIS, TimeUnit.MILLISECONDS)) {
      peak = Math.max(peak, peakRss(process.pid()));
    }
    String printed = Files.readString(log);
    Matcher time = OWN_TIME.matcher(printed);
    console.err().print(printed.indent(2));
    if (process.exitValue() != ExitCode.OK || !time.find()) {
      throw new OpsException(
          ExitCode.FAULT, "'" + words[0] + "' failed; the nodes' logs are in " + root);
    }
    return new BulkResult.Phase(
        bytes, Double.parseDouble(time.group(1)), live.take(), peak, peakOfNodes(cluster));
  }

  private static long peakOfNodes(LocalCluster cluster) {
    return cluster.nodes().stream()
        .mapToLong(NodeProcess::pid)
        .map(BulkBench::peakRss)
        .max()
        .orElse(0);
  }

  /** 0 when the process has ended, or the system does not say. */
  private static long peakRss(long pid) {
    try {
      return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .sum();
    } catch (IOException unknown) {
      return 0;
    }
  }
}
