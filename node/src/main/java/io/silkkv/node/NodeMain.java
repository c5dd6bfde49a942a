package io.silkkv.node;

import io.silkkv.node.boot.MemoryKeeper;
import io.silkkv.node.boot.StartException;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.fault.UncaughtErrors;
import io.silkkv.node.platform.log.StandardStreams;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.SuppressForbidden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * The process: {@code [--config FILE] [--set key=value]...}. Prints one line on standard output
 * when the node is ready, and one when its cluster has forgotten it; logs to standard error. Exit
 * codes: 0 clean stop, 2 bad configuration or a data directory that is not this node's, 65 damaged
 * data that only this node had, 70 fail-stop, 75 an address or the data directory is in use, the
 * node's host name does not resolve, or no seed answers.
 */
public final class NodeMain {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);
  private static final String USAGE =
      "usage: [--config FILE] [--data-dir DIR] [--address HOST:PORT] [--join HOST:PORT]"
          + " [--set key=value]...";

  /** Options that stand for a setting. */
  private static final Map<String, Setting<?>> SHORTHANDS =
      Map.of(
          "--data-dir",
          Setting.NODE_DATA_DIR,
          "--address",
          Setting.NODE_ADDRESS,
          "--join",
          Setting.CLUSTER_SEEDS);

  private NodeMain() {}

  private record Arguments(@Nullable Path config, List<String> overrides) {}

  /** Runs until the process is told to stop. */
  @SuppressForbidden(reason = "the border of the process: arguments, output and exit codes")
  public static void main(String[] args) {
    StandardStreams.detach();
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    try {
      Arguments arguments = parse(args);
      NodeConfig config =
          NodeConfigLoader.load(
              arguments.config(), System.getenv(), arguments.overrides(), Capacity.ofThisProcess());
      FaultHandler faults = new FaultHandler(StandardStreams::halt);
      UncaughtErrors uncaught = new UncaughtErrors(faults);
      // Only after the warm-up: what fails in its nodes must not end the process.
      Runnable warmedUp =
          () -> {
            uncaught.watchProcess();
            StandardStreams.guardJvm();
            if (config.get(Setting.NODE_MEMORY_KEEPER)) {
              MemoryKeeper.start();
            }
          };
      int warmUpMillis = config.get(Setting.NODE_WARM_UP_MILLIS);
      KvNode node =
          KvNode.start(
              config, faults, System::nanoTime, warmUpMillis, NodeMain::writePid, warmedUp);
      Runtime.getRuntime()
          .addShutdownHook(Threads.thread("silkkv-stop", () -> stop(node, config, uncaught)));
      var unused = node.ready().thenRun(() -> System.out.println(readyLine(node.self())));
      unused =
          node.forgotten().thenRun(() -> System.out.println("forgotten node=" + node.self().id()));
      if (config.get(Setting.NODE_COMPILERS_YIELD)) {
        unused = node.ready().thenRun(node::putCallsBeforeCompilers);
      }
    } catch (ConfigException e) {
      fail(StartException.BAD_INPUT, e.getMessage());
    } catch (StartException e) {
      LOG.debug("start failed", e);
      fail(e.exitCode(), e.getMessage());
    } catch (RuntimeException | Error e) {
      LOG.error("start failed", e);
      fail(FaultHandler.EXIT_CODE, "cannot start: " + e);
    }
  }

  /**
   * Updates the file that the launcher names for a node of {@code silkkv up}. The launcher cannot
   * write it: a start that finds the node running must leave it alone.
   */
  private static void writePid() {
    String file = System.getProperty("silkkv.pid-file");
    if (file != null) {
      try {
        Files.writeString(Path.of(file), ProcessHandle.current().pid() + "\n");
      } catch (IOException e) {
        LOG.warn("cannot write this node's process id to {}: {}", file, e.toString());
      }
    }
  }

  private static Arguments parse(String[] typed) {
    String[] args =
        Stream.of(typed)
            .flatMap(word -> Stream.of(word.split("=", word.startsWith("--") ? 2 : 1)))
            .toArray(String[]::new);
    @Nullable Path config = null;
    List<String> overrides = new ArrayList<>();
    for (int i = 0; i < args.length; i += 2) {
      if (i + 1 == args.length) {
        fail(StartException.BAD_INPUT, "a value is missing after " + args[i] + "; " + USAGE);
      } else if (args[i].equals("--config")) {
        config = Path.of(args[i + 1]);
      } else if (args[i].equals("--set")) {
        overrides.add(args[i + 1]);
      } else if (SHORTHANDS.containsKey(args[i])) {
        overrides.add(SHORTHANDS.get(args[i]) + "=" + args[i + 1]);
      } else {
        fail(StartException.BAD_INPUT, "unknown option " + args[i] + "; " + USAGE);
      }
    }
    if (args.length == 0) {
      fail(StartException.BAD_INPUT, "no configuration; " + USAGE);
    }
    return new Arguments(config, overrides);
  }

  private static String readyLine(NodeConfig.Member self) {
    return "ready node="
        + self.id()
        + " address="
        + self.address()
        + " raft="
        + self.raft()
        + " http="
        + self.http();
  }

  /** Runs in the shutdown hook; the exit code of a clean stop is 0 and not the signal's. */
  private static void stop(KvNode node, NodeConfig config, UncaughtErrors uncaught) {
    uncaught.expectStop();
    // The handover keeps its own limit; closing gets as long again.
    StopLimit.watch(
        Thread.currentThread(),
        2L * config.get(Setting.NODE_SHUTDOWN_MILLIS),
        StandardStreams::halt);
    try {
      node.close();
    } catch (RuntimeException e) {
      LOG.error("the stop failed; the next start applies the rest of the log", e);
      StandardStreams.halt(FaultHandler.EXIT_CODE);
    }
    StandardStreams.halt(0);
  }

  @SuppressForbidden(reason = "a start that failed has no logger's reader yet")
  private static void fail(int exitCode, @Nullable String message) {
    System.err.println("silkkv node: " + message);
    StandardStreams.halt(exitCode);
  }
}
