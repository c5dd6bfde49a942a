package io.silkkv.ops.bench.eventful;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.WriteResult;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.BulkCommands;
import io.silkkv.ops.bench.cluster.Quiescence;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Worker;
import io.silkkv.ops.bench.load.Polling;
import io.silkkv.ops.bench.system.SilkSystem;
import io.silkkv.router.CallFailures;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.GroupStatus;
import io.silkkv.v1.ReplicaStatus;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The events as an operator of SilkKV brings them about. The planner is paused. */
final class SilkScript implements EventScript {
  /** Beside those of a variant. */
  static final List<String> SETTINGS = List.of("raft.keep-log-bytes=64MiB");

  /** The boundary of the two shards: in the middle of the live keys. */
  static final String MIDDLE = "b/8";

  private static final ByteString FIRST_QUARTER = ByteString.copyFromUtf8("b/0");
  private static final ByteString SECOND_QUARTER = ByteString.copyFromUtf8("b/4");
  private static final String NEWCOMER = "n4";
  private static final int BATCH_KEYS = 100;

  /** Commands belong on another machine. */
  private static final int NICE = 19;

  private final EventClients clients;
  private final SilkSystem silk;
  private final AdminClient admin;
  private final KvClient client;
  private final BulkCommands commands;
  private final List<String> nodes;
  private @Nullable Process newcomer;

  /** The first shard's group at the start. */
  private final long firstGroup;

  /** Each has its own directory, so that none is incremental. */
  private int backups;

  SilkScript(EventClients clients, SilkSystem silk) {
    this.clients = clients;
    this.silk = silk;
    this.nodes = silk.cluster().spec().nodeIds();
    this.admin = new AdminClient(silk.endpoints(), Duration.ofMinutes(1));
    this.client =
        KvClient.builder().endpoints(silk.endpoints()).deadline(Duration.ofMinutes(1)).build();
    this.commands = new BulkCommands(clients.testbed(), silk.endpoints(), NICE);
    admin.pausePlacement(true);
    this.firstGroup = shardAt(FIRST_QUARTER).groupNumber();
  }

  @Override
  public Bench.Action prepare(EventKind event) throws IOException, InterruptedException {
    long first = shardAt(FIRST_QUARTER).shardId();
    return switch (event) {
      case TRANSFER -> transfer(first);
      case SPLIT -> () -> awaitRest(first, admin.splitShard(first, SECOND_QUARTER));
      case MERGE -> () -> awaitRest(admin.mergeShards(first, shardAt(SECOND_QUARTER).shardId()));
      case HANDOVER -> handover(first);
      case JOIN -> join(first);
      case DRAIN -> this::drain;
      case CHECKPOINT -> checkpoint(first);
      case BACKUP -> command("backup", directory().resolve("backup" + ++backups).toString());
      case INGEST ->
          command(
              "load",
              "--ingest",
              "--temp-dir=" + directory(),
              commands.file("ingest", clients.plan().bulkBytes() / 2));
      case EXPIRY -> expiry();
      case RANGE_DELETE ->
          () -> client.deletePrefix(EventClients.BULK.getBytes(StandardCharsets.UTF_8));
      default -> throw new IllegalArgumentException("no script for " + event.optionName());
    };
  }

  private Shard shardAt(ByteString key) {
    return admin.map().shards().find(key);
  }

  private Path directory() {
    return silk.cluster().directory().root();
  }

  private Path log(String node) {
    return silk.cluster().directory().logDirectory(node).resolve("node.log");
  }

  private Bench.Action command(String... words) {
    return () -> commands.run(List.of(words));
  }

  private void awaitRest(long... shards) throws InterruptedException {
    clients.await(
        "the change of a shard",
        () -> {
          ShardMap map = admin.map().shards();
          return LongStream.of(shards).allMatch(id -> map.byId(id) != null && map.atRest(id));
        });
  }

  private Bench.Action transfer(long shard) throws IOException, InterruptedException {
    String successor = nodes.get((clients.leader() + 1) % nodes.size());
    return () -> admin.moveLeader(shard, successor);
  }

  /** Undoes an earlier handover first, so that each is the same work. */
  private Bench.Action handover(long shard) throws InterruptedException {
    if (shardAt(FIRST_QUARTER).groupNumber() != firstGroup
        && shardAt(ByteString.copyFromUtf8(MIDDLE)).groupNumber() == firstGroup) {
      handOver(shard, firstGroup);
      Quiescence.await(silk);
    }
    return () -> handOver(shard, AdminClient.NEW_GROUP);
  }

  private void handOver(long shard, long group) throws InterruptedException {
    admin.handOver(shard, group);
    awaitRest(shard);
  }

  /** The start of its JVM is left out: that takes the CPUs of another machine. */
  private Bench.Action join(long shard) throws IOException, InterruptedException {
    Files.createDirectories(log(NEWCOMER).getParent());
    List<String> words =
        new ArrayList<>(
            List.of(
                "node",
                "--set=node.id=" + NEWCOMER,
                "--data-dir=" + silk.cluster().directory().dataDirectory(NEWCOMER),
                "--address=127.0.0.1:" + (silk.cluster().spec().basePort() + 10 * nodes.size()),
                "--join=" + String.join(",", silk.endpoints())));
    silk.settings().forEach(setting -> words.add("--set=" + setting));
    Process started =
        clients
            .plan()
            .variants()
            .launcher(silk.name())
            .command(words)
            .redirectErrorStream(true)
            .redirectOutput(log(NEWCOMER).toFile())
            .start();
    clients.testbed().atEnd("process " + started.pid(), () -> started.destroyForcibly().waitFor());
    newcomer = started;
    clients.await(NEWCOMER + " to join", () -> !started.isAlive() || isReady(log(NEWCOMER)));
    if (!started.isAlive()) {
      throw new OpsException(
          ExitCode.FAULT, NEWCOMER + " did not join. " + Worker.endOf(log(NEWCOMER)));
    }
    String follower = nodes.get((clients.leader() + 1) % nodes.size());
    return () -> {
      admin.changeReplicas(shard, NEWCOMER, follower);
      awaitRest(shard);
    };
  }

  private static boolean isReady(Path log) {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      return lines.anyMatch(line -> line.startsWith("ready "));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void drain() throws InterruptedException {
    admin.setDraining(NEWCOMER, true);
    clients.await(
        "the drain",
        () ->
            admin.map().shards().groups().stream()
                .allMatch(group -> group.replicaOn(NEWCOMER) == null));
    admin.forgetNode(NEWCOMER);
    Objects.requireNonNull(newcomer).destroy();
    newcomer.waitFor();
  }

  private Bench.Action checkpoint(long shard) throws IOException, InterruptedException {
    int leader = clients.leader();
    int follower = (leader + 1) % nodes.size();
    admin
        .map()
        .leaders()
        .forEach((led, node) -> {
          if (node.equals(nodes.get(follower))) {
            admin.moveLeader(led, nodes.get(leader));
          }
        });
    String leads = silk.endpoints().get(leader);
    String follows = silk.endpoints().get(follower);
    long group = shardAt(FIRST_QUARTER).groupNumber();
    long applied = group(leads, group).getCommittedIndex();
    long installed = replica(follows, shard).getInstalledCheckpoints();
    Closeable frozen =
        clients.outrun(
            follower,
            () -> {
              silk.endpoints().stream().filter(node -> !node.equals(follows)).forEach(admin::flush);
              return group(leads, group).getLogStartIndex() > applied;
            });
    return () -> {
      frozen.close();
      clients.await(
          "a checkpoint", () -> hasEnded(follower) || isIntact(follows, shard, installed));
      if (hasEnded(follower)) {
        String node = nodes.get(follower);
        throw new OpsException(ExitCode.FAULT, node + " has ended. " + Worker.endOf(log(node)));
      }
    };
  }

  private boolean hasEnded(int member) {
    return ProcessHandle.of(silk.pid(member)).isEmpty();
  }

  /**
   * @param installed checkpoints of the shard before the node fell behind
   */
  private boolean isIntact(String address, long shard, long installed) {
    try {
      return replica(address, shard).getInstalledCheckpoints() > installed
          && admin.groups(address).stream().allMatch(GroupStatus::getWhole);
    } catch (StatusRuntimeException failure) {
      clients.testbed().bench().note("  %s: %s", address, CallFailures.describe(failure));
      return false;
    }
  }

  private GroupStatus group(String address, long number) {
    return admin.groups(address).stream()
        .filter(group -> group.getNumber() == number)
        .findFirst()
        .orElseThrow();
  }

  private ReplicaStatus replica(String address, long shard) {
    return admin.status(address).getReplicasList().stream()
        .filter(replica -> replica.getShardId() == shard)
        .findFirst()
        .orElse(ReplicaStatus.getDefaultInstance());
  }

  private Bench.Action expiry() throws InterruptedException {
    long moment = clients.expiryMoment();
    int keys = clients.plan().expiringKeys();
    for (int from = 0; from < keys; from += BATCH_KEYS) {
      Duration left =
          Duration.ofNanos(Math.max(1_000_000, moment - clients.testbed().bench().nanos()));
      KvBatch batch = KvBatch.create();
      IntStream.range(from, Math.min(keys, from + BATCH_KEYS))
          .forEach(key -> batch.put(EventClients.EXPIRING + key, "expires", left));
      WriteResult _ = client.write(batch);
    }
    return clients.at(
        moment,
        () -> {
          long began = clients.testbed().bench().nanos();
          while (silk.expiredKeys() < keys) {
            if (clients.testbed().bench().secondsSince(began) > LIMIT_SECONDS) {
              throw new OpsException(ExitCode.UNAVAILABLE, "gave up waiting for keys to expire");
            }
            Polling.pause(1);
          }
        });
  }

  @Override
  public void close() {
    client.close();
    admin.close();
  }
}
