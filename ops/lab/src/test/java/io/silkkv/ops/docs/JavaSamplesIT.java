package io.silkkv.ops.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.node.GuestNode;
import io.silkkv.ops.docs.Page.Block;
import io.silkkv.ops.it.Checkout;
import java.io.ByteArrayOutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java samples of the user pages, and runs them against a node with three shards. */
@Tag("system")
class JavaSamplesIT {
  /** What a sample may take for granted. */
  private static final String FRAME =
      """
      import io.micrometer.core.instrument.MeterRegistry;
      import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
      import io.micrometer.observation.ObservationRegistry;
      import io.silkkv.client.*;
      import io.silkkv.client.micrometer.*;
      import java.time.*;
      import java.util.*;
      import java.util.stream.*;

      public class Sample {
        public static KvClient client;
        static MeterRegistry meterRegistry = new SimpleMeterRegistry();
        static ObservationRegistry observationRegistry = ObservationRegistry.create();

        public static void run() throws Exception {
          BLOCK
        }
      }
      """;

  @TempDir private Path dir;

  @Test
  void theyWorkAsWritten() throws Exception {
    int port = TestPorts.inARow(3);
    String endpoint = "127.0.0.1:" + port;
    Path config =
        Files.writeString(
            dir.resolve("node.yaml"),
            """
            cluster:
              id: 6f1c2a4e-0000-4000-8000-000000000044
              bootstrap: true
              shards: 3
              split-at: [m, user/1/m]
              nodes:
                - {id: n1, address: "127.0.0.1:%d", raft-address: "127.0.0.1:%d", http-address: "127.0.0.1:%d"}
            node: {id: n1, data-dir: "%s"}
            io: {policy: none}
            """
                .formatted(port, port + 1, port + 2, dir.resolve("data")));
    AutoCloseable node = GuestNode.start(config, List.of(), new CompletableFuture<>());
    try (node;
        KvClient client =
            KvClient.builder().endpoint(endpoint).deadline(Duration.ofMinutes(1)).build()) {
      client.commit(
          KvBatch.create()
              .put("accounts/ada", "15")
              .put("orders/17", "open")
              .put("city/oslo", "59.91,10.75"));

      for (Block block : Samples.MANUAL.unlisted(Checkout.file("."))) {
        if (block.language().equals("java")) {
          run(block.section(), block.text().replaceAll("127\\.0\\.0\\.1:74\\d0", endpoint), client);
        }
      }

      try (Stream<KvEntry> all = client.stream(ScanOptions.all())) {
        assertThat(all.map(entry -> entry.keyText() + "=" + entry.valueText()))
            .contains(
                "accounts/ada=5",
                "emails/ada@example.com=17",
                "orders/17=paid",
                "report/latest=done",
                "user/1/city=London",
                "views/home=1")
            .noneMatch(left -> left.matches("(locks|services)/.*"));
      }
    }
  }

  private void run(String section, String code, KvClient client) throws Exception {
    Path classes = Files.createTempDirectory(dir, "sample");
    Path source = Files.writeString(classes.resolve("Sample.java"), FRAME.replace("BLOCK", code));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                errors,
                errors,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                source.toString());
    assertThat(exitCode).as("%s: %s", section, errors.toString(UTF_8)).isZero();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
      Class<?> sample = loader.loadClass("Sample");
      sample.getField("client").set(null, client);
      assertThatCode(() -> sample.getMethod("run").invoke(null))
          .as(section)
          .doesNotThrowAnyException();
    }
  }
}
