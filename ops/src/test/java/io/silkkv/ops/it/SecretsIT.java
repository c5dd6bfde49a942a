package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.silkkv.client.KvClient;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.resp.RespServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Nodes, a gateway, a client and commands in one JVM, in which every logger is at TRACE. */
@Tag("system")
class SecretsIT {
  private static final String SECRET = "Zq3vT8kX";
  private static final String KEY = "redis/sess:" + SECRET;

  private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final Map<Logger, @Nullable Level> levels = new HashMap<>();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> recorder =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(
              event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
      };

  @BeforeEach
  void logEverything() {
    loggers.getLoggerList().forEach(logger -> levels.put(logger, logger.getLevel()));
    levels.keySet().forEach(logger -> logger.setLevel(Level.TRACE));
    recorder.start();
    loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(recorder);
  }

  @AfterEach
  void logAsBefore() {
    loggers.getLogger(Logger.ROOT_LOGGER_NAME).detachAppender(recorder);
    loggers.getLoggerList().forEach(logger -> logger.setLevel(levels.get(logger)));
  }

  @Test
  void onlyAnAdminWhoAsksSeesAWholeKey(@TempDir Path dir) throws Exception {
    ClusterRequest request = ClusterRequest.exactly(3, TestPorts.inARow(30), 1);
    Path bundle = dir.resolve("why.zip");
    try (TestCluster cluster =
        TestCluster.inThisJvm(
            dir.resolve("cluster"), request, "io.probe-millis=0", "requests.slow-millis=1")) {
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> {
            for (int i = 0; i < 20; i++) {
              var _ = cluster.client().put(KEY, SECRET.repeat(10_000));
            }
            return silkkv("slow", cluster).out().contains(KEY);
          });
      silkkv("shard", "split", TestCluster.DATA_SHARD, KEY, cluster).ends(0, "");
      assertThat(runUndeclared(cluster)).contains(SECRET);
      silkkv("why", "--bundle", bundle, cluster).ends(0, "wrote");
    }

    String hex = HexFormat.of().formatHex(SECRET.getBytes(UTF_8));
    assertThat(lines.stream().filter(line -> line.contains(SECRET) || line.contains(hex)))
        .isEmpty();
    assertThat(lines).anyMatch(line -> line.contains("key=\"redis/sess:#"));
    assertThat(lines).anyMatch(line -> line.contains("undeclared key 'sess:#"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(bundle)))
        .isEqualTo("rw-------");
    assertThat(unzip(bundle))
        .contains("\"start\": \"redis/sess:#", "key=\\\"redis/sess:#")
        .doesNotContain(SECRET);
  }

  /** The reply to a script that reads the key without declaring it. */
  private static String runUndeclared(TestCluster cluster) throws IOException {
    String endpoint = cluster.local().spec().endpoints().get(0);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (RespServer gateway =
            RespServer.builder(() -> KvClient.builder().endpoint(endpoint))
                .listen(new InetSocketAddress(loopback, 0))
                .start();
        Socket socket = new Socket(loopback, gateway.address().getPort())) {
      String script = "eval \"return redis.call('get', ARGV[1])\" 0 sess:" + SECRET;
      socket.getOutputStream().write((script + "\r\nquit\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String unzip(Path file) throws IOException {
    StringBuilder all = new StringBuilder();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        all.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    return all.toString();
  }
}
