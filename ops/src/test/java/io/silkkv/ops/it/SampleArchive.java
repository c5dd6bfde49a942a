package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.silkkv.client.KvClient;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * A plain and an encrypted destination, with its key. Each has a base, and points after a split, a
 * range delete and a TTL. The plain one also has a later backup. Stored destinations were written
 * with it, so what it writes must not change.
 */
final class SampleArchive {
  private static final Duration HALF_A_CENTURY = Duration.ofDays(18_250);

  private final TestCluster cluster;
  private final Launcher build;

  SampleArchive(TestCluster cluster, Launcher build) {
    this.cluster = cluster;
    this.build = build;
  }

  /** The cluster must be empty, and have one shard. */
  void write(Path dir) throws Exception {
    Path key = Files.createDirectories(dir).resolve("key");
    Programs.output(build.command(Invocation.words("backup", "key", "create", key)));
    KvClient client = cluster.client();
    List.of("a/kept", "a/deleted", "r/1", "r/2").forEach(name -> client.put(name, "base"));
    client.put("a/ttl", "base", HALF_A_CENTURY);

    SampleFeatures commands = new SampleFeatures(cluster);
    try (Follower plain = follow(dir.resolve("plain"));
        Follower encrypted = follow(dir.resolve("encrypted"), "--encryption-key-file=" + key)) {
      List<Follower> both = List.of(plain, encrypted);
      both.forEach(Follower::nextPoint);
      client.delete("a/deleted");
      commands.run(build, "shard", "split", TestCluster.DATA_SHARD, "m");
      client.deletePrefix("r/".getBytes(UTF_8));
      both.forEach(Follower::nextPoint);
      client.put("r/2", "again");
      client.put("z/ttl", "change", HALF_A_CENTURY);
      both.forEach(Follower::nextPoint);
    }
    client.put("later", "backup");
    commands.run(build, "backup", dir.resolve("plain"));
  }

  /**
   * A destination whose last point is partial, with the locks of its killed follower. The cluster
   * must be empty.
   */
  void writePartial(Path destination) throws Exception {
    Path records = Files.writeString(Files.createTempFile("silkkv-test-", ".tsv"), "bulk/1\t1\n");
    cluster.client().put("beside/1", "base");
    try (Follower follower = follow(destination)) {
      follower.nextPoint();
      // The next base waits for this prune.
      Path prune = Files.createFile(destination.resolve("locks/PRUNE-" + new UUID(1, 2)));
      new SampleFeatures(cluster).run(build, "load", "--ingest", records);
      cluster.client().put("beside/2", "change");
      Object[] export = {"backup", "export", destination, "--at=latest", "--prefix=beside/"};
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> Invocation.silkkv(export).out().contains("change"));
      follower.process().descendants().forEach(ProcessHandle::destroyForcibly);
      follower.process().destroyForcibly().waitFor();
      Files.delete(prune);
    } finally {
      Files.delete(records);
    }
  }

  private Follower follow(Path destination, String... options) throws IOException {
    ProcessBuilder command =
        build.command(
            Invocation.words(
                "backup",
                "follow",
                destination,
                "--every=4s",
                "--max-hold=4s",
                "--deadline=60",
                cluster));
    command.command().addAll(List.of(options));
    Path log = Files.createTempFile("silkkv-test-", ".out");
    return new Follower(
        command.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  private record Follower(Process process, Path log) implements AutoCloseable {
    void nextPoint() {
      Following.nextPoint(() -> Files.readString(log), process::isAlive);
    }

    @Override
    public void close() throws IOException {
      process.destroy();
      process.onExit().join();
      Files.delete(log);
    }
  }
}
