package io.silkkv.ops.local;

import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.admin.CredentialOptions;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Makes the archive of classes from which nodes start sooner: a node of three does a little of
 * everything and writes what it loaded when it stops. Another node does so for large heaps. A third
 * archive, for short commands, holds what a {@code kv get} loads. The launcher names the files,
 * says when they are made, and uses them.
 */
@Command(
    name = "archive",
    description = "Records class data sharing (CDS) archives, which shorten JVM starts.",
    hidden = true)
public final class ClassArchiveCommand implements Callable<Integer> {
  private static final int FIRST_PORT = 20_000;
  private static final int PORTS_APART = 100;
  private static final int PLACES = 30;
  private static final int NODES = 3;
  private static final int PORTS = 10 * NODES;

  /** Generous, because machines that build are busy. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Console console;

  @Parameters(index = "0", paramLabel = "JVM-OPTION")
  private String making = "";

  @Parameters(index = "1", paramLabel = "FILE")
  private Path file = Path.of("");

  @Parameters(index = "2", paramLabel = "CLIENT-FILE")
  private Path clientFile = Path.of("");

  @Option(names = "--large-file", description = "The archive for nodes with large heaps.")
  private @Nullable Path largeFile;

  @Option(names = "--large-options", description = "JVM options of the node that writes it.")
  private String largeOptions = "";

  /** An archive for nodes, and the JVM options of the node that writes its draft. */
  private record NodeArchive(Path draft, Path target, String options) {}

  public ClassArchiveCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path home = file.toAbsolutePath().getParent();
    if (home == null || !Files.isWritable(home)) {
      throw new OpsException(ExitCode.BAD_INPUT, "cannot write to " + home + "; run as its owner");
    }
    Path root = Files.createTempDirectory("silkkv-archive-");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> abandon(root), "abandon-trial"));
    try {
      List<NodeArchive> archives = new ArrayList<>();
      archives.add(new NodeArchive(root.resolve("classes.archive"), file, ""));
      if (largeFile != null) {
        archives.add(new NodeArchive(root.resolve("large.archive"), largeFile, largeOptions));
      }
      Path clientClasses = root.resolve("client.classes");
      run(root.resolve("cluster"), archives, clientClasses);
      for (NodeArchive archive : archives) {
        publish(archive.draft(), archive.target(), root);
      }
      step(4, "writing the archive for commands");
      Path clientDraft = root.resolve("client.archive");
      kv(
          "-Xshare:dump -XX:SharedClassListFile="
              + clientClasses
              + " -XX:SharedArchiveFile="
              + clientDraft);
      publish(clientDraft, clientFile, root);
      removeOtherArchives(home);
    } finally {
      LocalCluster.deleteTree(root);
    }
    return ExitCode.OK;
  }

  /** For a signal, as from the launcher when a real node starts. */
  private void abandon(Path root) {
    List<ProcessHandle> trial = ProcessHandle.current().descendants().toList();
    trial.forEach(ProcessHandle::destroyForcibly);
    trial.forEach(process -> process.onExit().join());
    try {
      if (Files.exists(root)) {
        LocalCluster.deleteTree(root);
      }
    } catch (IOException | UncheckedIOException e) {
      console.report("cannot remove " + root + ": " + e.getMessage());
    }
  }

  /** JVMs that start meanwhile find the old file or the new one, also when two of these run. */
  private static void publish(Path draft, Path target, Path root) throws IOException {
    Path whole = target.resolveSibling(root.getFileName() + ".new");
    try {
      Files.copy(draft, whole);
      try (FileChannel copy = FileChannel.open(whole, StandardOpenOption.READ)) {
        copy.force(true);
      }
      Files.move(whole, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(whole);
    }
  }

  /** Those of earlier builds have other names. */
  private void removeOtherArchives(Path home) throws IOException {
    String names = "{classes,client}-" + Runtime.version().feature() + "*.archive";
    try (DirectoryStream<Path> archives = Files.newDirectoryStream(home, names)) {
      for (Path archive : archives) {
        if (!archive.equals(file) && !archive.equals(largeFile) && !archive.equals(clientFile)) {
          Files.deleteIfExists(archive);
        }
      }
    }
  }

  private static void kv(String javaOptions, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder command = Launcher.ofThisProcess().command(List.of("kv"));
    command.command().addAll(List.of(arguments));
    command.environment().put("SILKKV_JAVA_OPTS", javaOptions);
    // The user's credentials are for another cluster.
    command.environment().remove(ConnectionOptions.CLUSTER_VARIABLE);
    command.environment().keySet().removeAll(CredentialOptions.VARIABLES);
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new OpsException(ExitCode.FAULT, "kv wrote no archive of its classes:\n" + output);
    }
  }

  private void run(Path dir, List<NodeArchive> archives, Path clientClasses)
      throws IOException, InterruptedException {
    try (LocalCluster cluster =
        LocalCluster.open(
            dir,
            ClusterWish.exactly(NODES, FreePorts.from(firstPort(), PORTS), 1),
            Launcher.ofThisProcess(),
            console.nanoClock())) {
      // The first two nodes take turns at leading.
      for (int i = 0; i < archives.size(); i++) {
        cluster.nodes().get(i).setEnvironment(environment(archives.get(i)));
      }
      step(1, "starting three nodes");
      // The archive is for a node that skips its warm-up too, and must not learn from a trial.
      cluster.start(List.of("node.warm-up-millis=0"), LIMIT);
      step(2, "writing, reading and moving shards");
      Rehearsal.play(cluster, LIMIT);
      kv(
          "-XX:DumpLoadedClassList=" + clientClasses,
          "get",
          "0/1",
          "--deadline=" + LIMIT.toSeconds(),
          "--endpoint",
          cluster.spec().endpoints().get(0));
      step(3, "writing the archive for nodes");
      for (int i = 0; i < archives.size(); i++) {
        NodeProcess node = cluster.nodes().get(i);
        node.requestStop();
        if (!node.awaitExit(LIMIT) || !Files.exists(archives.get(i).draft())) {
          throw new OpsException(
              ExitCode.FAULT, "the node wrote no archive of its classes:\n" + node.logTail());
        }
      }
    }
  }

  /** The JVM writes the archive when it ends, which is part of the stop and of its limit. */
  private Map<String, String> environment(NodeArchive archive) {
    String writing = " -XX:" + making + "=" + archive.draft();
    return Map.of(
        "SILKKV_JAVA_OPTS",
        archive.options() + writing,
        "SILKKV_NODE_SHUTDOWN_MILLIS",
        String.valueOf(LIMIT.toMillis()));
  }

  private void step(int number, String what) {
    console.err().println("  class archive [" + number + "/4] " + what);
  }

  /** Where to look for ports: two of these that start together begin in different places. */
  private static int firstPort() {
    return FIRST_PORT + PORTS_APART * (int) (ProcessHandle.current().pid() % PLACES);
  }
}
