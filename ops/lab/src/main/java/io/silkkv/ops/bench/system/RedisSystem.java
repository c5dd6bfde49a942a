package io.silkkv.ops.bench.system;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Site;
import io.silkkv.ops.bench.frame.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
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

  RedisSystem(Site site, int port) {
    this.binary = PeerProgram.REDIS.find(site.bench().console().environment());
    this.port = port;
    this.root = site.directory().resolve(NAME);
    this.nanoClock = site.bench().console().nanoClock();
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
  public void kill(int member) {
    close();
  }

  @Override
  public void restart(int member) throws IOException, InterruptedException {
    start();
  }

  @Override
  public SortedMap<String, String> facts() {
    SortedMap<String, String> facts = new TreeMap<>();
    facts.put("version", version);
    facts.put("members", "1 (no replicas)");
    facts.put("settings", "defaults but appendonly yes, appendfsync always, and no snapshots");
    facts.put("log_fsync", "true");
    return facts;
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
