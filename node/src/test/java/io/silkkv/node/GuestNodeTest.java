package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuestNodeTest {
  @Test
  void anErrorInOneOfItsThreadsStopsTheNodeAndLeavesTheJvmAlone(@TempDir Path dir)
      throws Exception {
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    CompletableFuture<String> fault = new CompletableFuture<>();
    AutoCloseable node = start(dir, fault);
    try (node) {
      assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
      Thread ofRatis =
          Thread.getAllStackTraces().keySet().stream()
              .filter(
                  each -> !before.contains(each) && each.getName().contains("StateMachineUpdater"))
              .findAny()
              .orElseThrow();
      ofRatis
          .getUncaughtExceptionHandler()
          .uncaughtException(ofRatis, new AssertionError("broken"));
      assertThat(fault.getNow("none")).contains("StateMachineUpdater failed", "broken");
    }
  }

  @Test
  void aClosedNodeIsCollected(@TempDir Path dir) throws Exception {
    WeakReference<AutoCloseable> closed = startAndClose(dir);

    Awaitility.await()
        .until(() -> {
          System.gc();
          return closed.get() == null;
        });
  }

  @Test
  void aNewDataDirectoryIsClosedToOtherUsers(@TempDir Path dir) throws Exception {
    start(dir, new CompletableFuture<>()).close();

    assertThat(mode(dir.resolve("data"))).isEqualTo("rwx------");
  }

  @Test
  void anExistingDataDirectoryKeepsItsModeAndGetsClosedOnes(@TempDir Path dir) throws Exception {
    Path data = Files.createDirectory(dir.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));

    start(dir, new CompletableFuture<>()).close();

    assertThat(mode(data)).isEqualTo("rwxr-xr-x");
    assertThat(data.toFile().listFiles(File::isDirectory))
        .isNotEmpty()
        .allSatisfy(each -> assertThat(mode(each.toPath())).isEqualTo("rwx------"));
  }

  private static String mode(Path directory) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
  }

  private static WeakReference<AutoCloseable> startAndClose(Path dir) throws Exception {
    try (AutoCloseable node = start(dir, new CompletableFuture<>())) {
      return new WeakReference<>(node);
    }
  }

  private static AutoCloseable start(Path dir, CompletableFuture<String> fault) throws Exception {
    return GuestNode.start(
        Files.writeString(dir.resolve("node.yaml"), "io: {policy: none}"),
        List.of(
            "cluster.id=" + new UUID(1, 1),
            "cluster.bootstrap=true",
            "cluster.shards=1",
            "raft.election-timeout-min-millis=500",
            "raft.election-timeout-max-millis=750",
            "node.id=n1",
            "node.address=127.0.0.1:" + TestPorts.inARow(3),
            "node.data-dir=" + dir.resolve("data")),
        fault);
  }
}
