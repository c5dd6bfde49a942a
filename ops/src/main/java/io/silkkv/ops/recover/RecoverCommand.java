package io.silkkv.ops.recover;

import io.silkkv.node.cluster.recover.Recovery;
import io.silkkv.node.cluster.recover.RecoveryPlan;
import io.silkkv.node.cluster.recover.SurvivorReports;
import io.silkkv.node.platform.config.NodeAddress;
import io.silkkv.ops.base.Confirmation;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.ops.local.ClusterDirectory;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.Survivor;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rebuilds a cluster that has lost its quorum for good. */
@Command(
    name = "recover",
    description = {
      "Makes a working cluster of the surviving disks after a quorum is lost for good.",
      "Stop all nodes first. It shows what may be missing, and asks. For survivors on several machines, run it with --report on each,"
          + " then on each with all the reports. See docs/operate/runbooks.md#quorum-is-lost-for-good."
    },
    mixinStandardHelpOptions = true)
public final class RecoverCommand implements Callable<Integer> {
  private static final int CONNECT_MILLIS = 1_000;

  private final Console console;

  @Parameters(
      paramLabel = "PATH",
      arity = "1..*",
      description =
          "Surviving data directories, or the directory of 'silkkv up'; and report files.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Only write to FILE what the directories hold.")
  private @Nullable Path report;

  @Option(names = "--dry-run", description = "Only show the plan.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation = new Confirmation();

  public RecoverCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    return OfflineWork.exitCode(this::run);
  }

  private void run() throws IOException {
    Set<Path> directories = new LinkedHashSet<>();
    List<Survivor> reports = new ArrayList<>();
    for (Path path : paths) {
      if (Files.isDirectory(path)) {
        directories.addAll(dataDirectories(path.toRealPath()));
      } else {
        reports.addAll(read(path));
      }
    }
    if (report != null && !reports.isEmpty()) {
      throw new IllegalArgumentException("--report takes data directories only");
    }
    if (directories.isEmpty() && !dryRun) {
      throw new IllegalArgumentException(
          "name this machine's data directory too, or add --dry-run");
    }
    try (Recovery recovery =
        new Recovery(console.err()::println, console.nanoClock(), InstantSource.system())) {
      for (Path directory : directories) {
        recovery.add(directory);
      }
      if (report == null) {
        recover(recovery, recovery.plan(reports), directories.size());
      } else {
        write(recovery, report);
      }
    }
  }

  private void recover(Recovery recovery, RecoveryPlan plan, int here) throws IOException {
    if (here > 0 && recovery.isDone(plan)) {
      console.out().println("Plan " + plan.id() + " is carried out here already.");
      return;
    }
    console
        .out()
        .print(
            PlanText.of(plan, plan.lostNodes().stream().filter(RecoverCommand::listens).toList()));
    if (dryRun) {
      return;
    }
    confirmation.ask(console, "Recover the cluster and accept these losses?");
    recovery.apply(plan);
    console.out().print(PlanText.nextSteps(plan, here));
  }

  private static List<Path> dataDirectories(Path path) throws IOException {
    try (ClusterDirectory cluster = new ClusterDirectory(path)) {
      ClusterDirectory.Stored stored = cluster.read().orElse(null);
      if (stored == null) {
        return List.of(path);
      }
      List<Path> left = new ArrayList<>();
      for (String nodeId : stored.spec().nodeIds()) {
        Path data = cluster.dataDirectory(nodeId);
        if (Files.exists(data.resolve("IDENTITY")) || Files.exists(data.resolve("shards"))) {
          left.add(data);
        }
      }
      if (left.isEmpty()) {
        throw new IllegalArgumentException(
            "no node in " + path + " has data left; restore a backup");
      }
      return left;
    }
  }

  private static List<Survivor> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return SurvivorReports.decode(file, in.readNBytes(SurvivorReports.MAX_BYTES));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read "
              + file
              + ": "
              + UserFiles.reason(e)
              + "; name a data directory or a report",
          e);
    }
  }

  private void write(Recovery recovery, Path file) throws IOException {
    if (Files.isDirectory(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling("."))) {
      throw new IllegalArgumentException(
          "cannot write --report " + file + "; name a file in a writable directory");
    }
    Files.write(file, SurvivorReports.encode(recovery.survey()));
    console
        .out()
        .println(
            "Wrote "
                + file
                + ". Copy the reports of all survivors to each of them, and run there: silkkv recover DIR REPORT...");
  }

  /** Needs no credentials, and so cannot tell who listens. */
  private static boolean listens(NodeInfo node) {
    try (Socket socket = new Socket()) {
      socket.connect(NodeAddress.parse(node.address()).toSocketAddress(), CONNECT_MILLIS);
      return true;
    } catch (IOException down) {
      return false;
    }
  }
}
