package io.silkkv.ops.local;

import io.silkkv.ops.base.AtomicFiles;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Makes the archive of classes from which nodes start sooner: a node of three does a little of
 * everything and writes what it loaded when it stops. Another node does so for large heaps. A third
 * archive, for short commands, holds what {@code kv} loads. The launcher names the files, says when
 * they are made, and uses them.
 */
@Command(
    name = "archive",
    description = "Records class data sharing (CDS) archives, which shorten JVM starts.",
    mixinStandardHelpOptions = true,
    hidden = true)
public final class ClassArchiveCommand implements Callable<Integer> {
  private static final int FIRST_PORT = 20_000;
  private static final int PORTS_APART = 100;
  private static final int PLACES = 30;
  private static final int NODES = 3;
  private static final int PORTS = 10 * NODES;

  /** Generous, because machines that build are busy. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final long CHECK_MILLIS = 200;
  private static final String NAMES = "silkkv.archive.";
  private static final String LIB = System.getProperty("silkkv.lib", "");
  private static final int JAVA = Runtime.version().feature();

  /** Pointers as in a large heap: not compressed. */
  private static final String LARGE_HEAP = "-XX:+UseZGC -Xmx512m";

  private final Console console;

  @Option(names = "--if-missing", description = "Does nothing if nodes have an archive.")
  private boolean ifMissing;

  @Option(
      names = "--once",
      description = "Does nothing if nodes have an archive, or an attempt has failed.")
  private boolean once;

  @Option(names = "--give-way", description = "Stops for any node or build.", hidden = true)
  private boolean yields;

  /**
   * What a user's {@code kv} has loaded, by its kind: with it, only the archive of commands is
   * made.
   */
  @Option(names = "--classes", hidden = true)
  private @Nullable Map<String, Path> classes;

  @Option(names = "--into", hidden = true)
  private Path into = Path.of("");

  /** An archive for nodes, and the JVM options of the node that writes its draft. */
  private record NodeArchive(Path draft, Path target, String options) {}

  public ClassArchiveCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Launcher launcher = Launcher.ofThisProcess();
    if (classes != null) {
      new CommandArchive(launcher, into).learnFrom(classes);
      return ExitCode.OK;
    }
    Path file = named("nodes").orElseThrow();
    Path home = writableHomeOf(file);
    if ((ifMissing && Files.exists(file)) || (once && !isFirstAttempt(file))) {
      return ExitCode.OK;
    }
    if (yields) {
      makeWhileIdle(home, launcher);
    } else {
      make(home, launcher);
    }
    return ExitCode.OK;
  }

  /**
   * The launcher's name for the archive of {@code nodes}, {@code large} ones or {@code commands}.
   */
  private static Optional<Path> named(String users) {
    return Optional.ofNullable(System.getProperty(NAMES + users)).map(Path::of);
  }

  private static Path writableHomeOf(Path file) {
    Path home = file.resolveSibling("");
    try {
      if (Files.isWritable(Files.createDirectories(home))) {
        return home;
      }
      throw new AccessDeniedException(home.toString());
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "cannot write to " + home + "; run this as its owner, or set XDG_CACHE_HOME",
          e);
    }
  }

  /** Notes the attempt, in place of those for other builds. */
  static boolean isFirstAttempt(Path file) throws IOException {
    Path note = file.resolveSibling(file.getFileName() + ".tried");
    if (Files.exists(note)) {
      return false;
    }
    try (DirectoryStream<Path> notes =
        Files.newDirectoryStream(file.resolveSibling(""), "classes-*.tried")) {
      for (Path other : notes) {
        Files.deleteIfExists(other);
      }
    }
    Files.write(note, new byte[0]);
    return true;
  }

  /**
   * Goes on for as long as it has the lock, which the launcher takes away for a node or a build.
   */
  private void makeWhileIdle(Path home, Launcher launcher)
      throws IOException, InterruptedException {
    Optional<ArchiveLock> taken = ArchiveLock.tryTake(home.resolve("making.lock"));
    if (taken.isEmpty()) {
      return;
    }
    try (ArchiveLock lock = taken.get()) {
      TimerTask check =
          new TimerTask() {
            @Override
            public void run() {
              if (!lock.isHeld()) {
                System.exit(ExitCode.OK);
              }
            }
          };
      new Timer("archive-lock", true).schedule(check, CHECK_MILLIS, CHECK_MILLIS);
      if (ProcessHandle.allProcesses().noneMatch(ClassArchiveCommand::usesThisInstallation)) {
        make(home, launcher);
      }
    }
  }

  private static boolean usesThisInstallation(ProcessHandle process) {
    String line = process.info().commandLine().orElse("");
    return line.contains("-Dsilkkv.lib=" + LIB + " ") && !line.contains("-D" + NAMES);
  }

  private void make(Path home, Launcher launcher) throws IOException, InterruptedException {
    var commands = new CommandArchive(launcher, named("commands").orElseThrow());
    Path root = Files.createTempDirectory("silkkv-archive-");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> abandon(root), "abandon-training"));
    try {
      List<NodeArchive> archives = new ArrayList<>();
      archives.add(
          new NodeArchive(root.resolve("classes.archive"), named("nodes").orElseThrow(), ""));
      named("large")
          .ifPresent(file ->
              archives.add(new NodeArchive(root.resolve("large.archive"), file, LARGE_HEAP)));
      Map<String, Path> lists = run(root.resolve("cluster"), archives, commands);
      for (NodeArchive archive : archives) {
        AtomicFiles.copy(archive.draft(), archive.target());
      }
      step(4, "writing the archive for commands");
      commands.add(lists);
      List<Path> made = new ArrayList<>(List.of(commands.file(), commands.lists()));
      archives.forEach(archive -> made.add(archive.target()));
      removeOtherArchives(home, made);
    } finally {
      remove(root);
    }
  }

  /** For a signal, as from the launcher when a real node starts. */
  private void abandon(Path root) {
    List<ProcessHandle> children = ProcessHandle.current().descendants().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    children.forEach(process -> process.onExit().join());
    try {
      remove(root);
    } catch (IOException | UncheckedIOException e) {
      console.report("cannot remove " + root + ": " + e.getMessage());
    }
  }

  /** After a signal, the training run and the shutdown hook both get here. */
  private static synchronized void remove(Path root) throws IOException {
    LocalCluster.deleteTree(root);
  }

  /** Those of earlier builds have other names. */
  private static void removeOtherArchives(Path home, List<Path> made) throws IOException {
    String names = "{classes,client}-" + JAVA + "*.{archive,lists}";
    try (DirectoryStream<Path> archives = Files.newDirectoryStream(home, names)) {
      for (Path archive : archives) {
        if (!made.contains(archive)) {
          LocalCluster.deleteTree(archive);
        }
      }
    }
  }

  /** Returns the lists of the classes that commands have loaded, by their kinds. */
  private Map<String, Path> run(Path dir, List<NodeArchive> archives, CommandArchive commands)
      throws IOException, InterruptedException {
    try (LocalCluster cluster =
        LocalCluster.open(
            dir,
            ClusterRequest.exactly(NODES, FreePorts.from(firstPort(), PORTS), 1),
            commands.launcher(),
            console.nanoClock())) {
      // The first two nodes alternate as leaders.
      for (int i = 0; i < archives.size(); i++) {
        cluster.nodes().get(i).setEnvironment(environment(archives.get(i)));
      }
      step(1, "starting three nodes");
      // The archive is for a node that skips its warm-up too, and must not learn from a warm-up
      // cluster.
      cluster.start(List.of("node.warm-up-millis=0"), LIMIT);
      step(2, "writing, reading and moving shards");
      TrainingWorkload.run(cluster, LIMIT);
      Map<String, Path> lists = new TreeMap<>();
      for (String words : List.of("put kv 1", "get kv", "scan --limit=1")) {
        List<String> line = new ArrayList<>(List.of(words.split(" ", -1)));
        line.add("--deadline=" + LIMIT.toSeconds());
        line.add("--endpoint=" + cluster.spec().endpoints().get(0));
        Path list = dir.resolveSibling(line.get(0) + ".classes");
        commands.listClasses(list, line.toArray(String[]::new));
        lists.put(line.get(0), list);
      }
      TrainingWorkload.killLeader(cluster);
      step(3, "writing the archive for nodes");
      for (int i = 0; i < archives.size(); i++) {
        NodeProcess node = cluster.nodes().get(i);
        node.requestStop();
        if (!node.awaitExit(LIMIT) || !Files.exists(archives.get(i).draft())) {
          throw new OpsException(
              ExitCode.FAULT, "the node wrote no archive of its classes:\n" + node.logTail());
        }
      }
      return lists;
    }
  }

  /** The JVM writes the archive when it ends, which is part of the stop and of its limit. */
  private static Map<String, String> environment(NodeArchive archive) {
    String writing = " -XX:AOTCacheOutput=\"" + archive.draft() + "\"";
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
