package io.silkkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuestNodeTest {
  @Test
  void anErrorInOneOfItsThreadsStopsTheNodeAndLeavesTheJvmAlone(@TempDir Path dir)
      throws Exception {
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    CompletableFuture<String> fault = new CompletableFuture<>();
    AutoCloseable node =
        GuestNode.start(
            Files.writeString(dir.resolve("node.yaml"), "io: {policy: none}"),
            List.of(
                "cluster.id=" + new UUID(1, 1),
                "cluster.bootstrap=true",
                "cluster.shards=1",
                "node.id=n1",
                "node.address=127.0.0.1:" + TestPorts.inARow(3),
                "node.data-dir=" + dir.resolve("data")),
            fault);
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
}
