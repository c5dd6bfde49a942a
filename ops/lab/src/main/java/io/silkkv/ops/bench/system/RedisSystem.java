package io.silkkv.ops.bench.system;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.bench.frame.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One Redis server that syncs its log before it answers. It has no replicas to wait for. */
final class RedisSystem implements ClusterSystem {
  static final String NAME = "redis";

  private static final List<String> SETTINGS =
      List.of("--appendonly", "yes", "--appendfsync", "always", "--save", "");

  private final Path binary;
  private final int port;
  private final Path root;
  private final LongSupplier nanoClock;
  private final String version;

  /** Read by whoever closes. */
  private volatile @Nullable Process server;

  RedisSystem(Testbed testbed, int port) {
    this.binary = PeerProgram.REDIS.find(testbed.bench().console().environment());
    this.port = port;
    this.root = testbed.directory().resolve(NAME);
    this.nanoClock = testbed.bench().console().nanoClock();
    this.version = PeerProgram.version(binary);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int members() {
    return 1;
  }

  @Override
  public void start() throws IOException, InterruptedException {
    Path data = Files.createDirectories(dataDirectory(0));
    Path log = root.resolve("redis.log");
    List<String> command =
        new ArrayList<>(
            List.of(
                binary.toString(),
                "--bind",
                "127.0.0.1",
                "--port",
                "" + port,
                "--dir",
                data.toString()));
    command.addAll(SETTINGS);
    Process started =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    server = started;
    long deadline = nanoClock.getAsLong() + START_LIMIT.toNanos();
    while (!Files.readString(log).contains("Ready to accept connections")) {
      if (started.waitFor(100, TimeUnit.MILLISECONDS) || nanoClock.getAsLong() > deadline) {
        throw new OpsException(ExitCode.UNAVAILABLE, "redis did not start. " + Worker.endOf(log));
      }
    }
  }

  @Override
  public List<String> endpoints() {
    return List.of("127.0.0.1:" + port);
  }

  @Override
  public long pid(int member) {
    return Objects.requireNonNull(server).pid();
  }

  @Override
  public Path dataDirectory(int member) {
    return root.resolve("data");
  }

  @Override
  public Map<String, String> facts() {
    return Map.of("version", version, "settings", String.join(" ", SETTINGS));
  }

  @Override
  public void close() {
    Process running = server;
    if (running != null) {
      // One of them may be rewriting the log.
      running.descendants().forEach(ProcessHandle::destroyForcibly);
      running.destroyForcibly().onExit().join();
    }
  }
}
