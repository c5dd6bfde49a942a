package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.grpc.stub.BlockingClientCall;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.version.StoredState;
import io.silkkv.engine.version.VersionEdit;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.ops.it.SampleRangeTransaction.Progress;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.Launcher;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.apply.ShardState;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.StepCodec;
import io.silkkv.raftsm.ratis.log.StoredLog;
import io.silkkv.v1.ImageVotes;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.StreamResponse;
import io.silkkv.v1.WriteRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What feature level 9 of release 0.6.0 stores: log entries of version 10 with the steps 9 to 12,
 * shard states of version 9 with range locks and the outcomes 12 and 13, and a backup whose votes
 * have range deletes and more than 64 parts. As in {@link SampleIntents}, each of two shards votes
 * while the other is down. Stored directories were written with it, so what it writes must not
 * change.
 */
final class SampleLevelNine {
  private static final String DIRECTORY = "level-nine";
  private static final ClusterRequest CLUSTER = ClusterRequest.exactly(3, 23_400, 2);
  private static final String[] SETTINGS = {"cluster.groups=2", "placement.automatic=false"};

  /** By shard, the node with its only replica. */
  private static final List<String> NODES = List.of("n1", "n2");

  private static final List<String> STAGES = List.of("flushed", "logged");

  /** Nodes wait 5 ms for each part before they resolve an attempt, which leaves a backup 10 s. */
  private static final int BACKED_UP_PARTS = 2_000;

  private static final String ONE_SHARD =
      """
      conditions { key: "KEY/read/" none_newer { end: "KEY/read0" sequence: 1 } }
      mutations { put { key: "KEY/put" value: "new" } }
      mutations { touch { key: "KEY/absent" ttl_millis: 1000 } }
      """;

  private SampleLevelNine() {}

  private static List<SampleRangeTransaction> transactions(String stage) {
    List<SampleRangeTransaction> all = new ArrayList<>();
    for (Progress progress : Progress.values()) {
      all.add(new SampleRangeTransaction(stage + "-" + progress, progress, 2));
    }
    all.add(new SampleRangeTransaction(stage + "-WIDE", Progress.VOTED, 66));
    return all;
  }

  private static List<SampleRangeTransaction> backedUp() {
    return Stream.of(Progress.HALF, Progress.VOTED)
        .map(progress -> new SampleRangeTransaction(progress.name(), progress, BACKED_UP_PARTS))
        .toList();
  }

  /** A write that reports its touches, in the first shard. */
  private static WriteRequest oneShard(String stage) throws TextFormat.ParseException {
    return TextFormat.parse(ONE_SHARD.replace("KEY", "0/" + stage), WriteRequest.class).toBuilder()
        .setSession(RawCalls.session(new UUID(10, stage.hashCode()), 1))
        .build();
  }

  static void write(Path root, Launcher build) throws Exception {
    List<SampleRangeTransaction> flushed = transactions("flushed");
    List<SampleRangeTransaction> logged = transactions("logged");
    try (TestCluster cluster =
        TestCluster.start(root.resolve(DIRECTORY), CLUSTER, build, List.of(SETTINGS))) {
      prepare(cluster, Stream.concat(flushed.stream(), logged.stream()).toList());
      RawCalls calls = new RawCalls(cluster);
      assertThat(calls.write("n1", oneShard("flushed")).getApplied()).isTrue();
      advance(cluster, 0, flushed);
      cluster.admin().flush(cluster.local().spec().address("n1"));
      advance(cluster, 0, logged);
      assertThat(calls.write("n1", oneShard("logged")).getApplied()).isTrue();

      cluster.node("n1").kill();
      cluster.restart("n2");
      advance(cluster, 1, flushed);
      cluster.admin().flush(cluster.local().spec().address("n2"));
      advance(cluster, 1, logged);
      cluster.killAll();
    }
    assertHasTheNewFormats(root);
  }

  /** Backs up a cluster of its own, in which no shard has committed yet. */
  static void writeBackup(Path scratch, Path destination, Launcher build) throws Exception {
    List<SampleRangeTransaction> open = backedUp();
    try (TestCluster cluster = TestCluster.start(scratch, CLUSTER, build, List.of(SETTINGS))) {
      prepare(cluster, open);
      advance(cluster, 0, open);
      cluster.node("n1").kill();
      cluster.restart("n2");
      advance(cluster, 1, open);
      cluster.restart("n1");
      Invocation.silkkv("backup", destination, "--deadline=60", cluster).ends(0, "");
      cluster.killAll();
    }
    assertBackupIsWhole(destination);
  }

  /** Leaves each shard with one replica, and the second one down. */
  private static void prepare(TestCluster cluster, List<SampleRangeTransaction> transactions)
      throws InterruptedException {
    transactions.forEach(each -> each.before().forEach(cluster.client()::put));
    SampleIntents.removeReplicas(cluster, TestCluster.DATA_SHARD, "n2", "n3");
    SampleIntents.removeReplicas(cluster, TestCluster.DATA_SHARD + 1, "n1", "n3");
    cluster.node("n2").kill();
  }

  private static void advance(
      TestCluster cluster, int shard, List<SampleRangeTransaction> transactions) throws Exception {
    String address = cluster.local().spec().address(NODES.get(shard));
    BlockingClientCall<StreamRequest, StreamResponse> leader =
        KvGrpc.newBlockingV2Stub(cluster.admin().channel(address)).withWaitForReady().stream();
    for (SampleRangeTransaction transaction : transactions) {
      transaction.advance(shard, leader);
    }
    leader.halfClose();
  }

  private static void assertHasTheNewFormats(Path root) throws IOException {
    List<Command> replayed = new ArrayList<>();
    StringBuilder states = new StringBuilder();
    for (int shard = 0; shard < NODES.size(); shard++) {
      Path data = root.resolve(DIRECTORY).resolve(NODES.get(shard)).resolve("data");
      long id = TestCluster.DATA_SHARD + shard;
      VersionEdit.Flushed flushed =
          StoredState.read(new LocalMount(), data.resolve("shards/" + id + "/engine")).flushed();
      byte[] state = flushed.attachment().toByteArray();
      assertThat(state).as("state of shard %s", id).startsWith(9);
      assertThat(ShardState.decode(state, SessionOptions.DEFAULT).intents().all())
          .anyMatch(intent -> !intent.ranges().isEmpty(), "locks a range")
          .anyMatch(intent -> intent.partCount() > Long.SIZE, "is wide")
          .anyMatch(intent -> intent.committed() && intent.receipt() != null, "has versions");
      states.append(HexFormat.of().formatHex(state));
      replayed.addAll(commandsAfter(flushed.position().index(), data, id));
    }
    for (SampleRangeTransaction each : transactions("flushed")) {
      // An idle time, a floor, the count and a sequence lie between the client and the outcome.
      String session = each.client().toString().replace("-", "") + "([89a-f].)*[0-7]...01..";
      if (each.progress() == Progress.SETTLED) {
        assertThat(states).as("outcome 12").containsPattern(session + "0c");
      } else if (each.progress() == Progress.COMMITTED) {
        assertThat(states).as("outcome 13").containsPattern(session + "0d");
      }
    }
    // Only entries of version 10 can hold these.
    assertThat(replayed).anyMatch(Command::reportsTouches, "reports touches");
    assertThat(replayed)
        .filteredOn(command -> command.step() != null)
        .map(command -> (int) StepCodec.encode(command.step())[0])
        .as("steps that are not flushed")
        .contains(9, 10, 11, 12);
  }

  private static List<Command> commandsAfter(long flushed, Path data, long group)
      throws IOException {
    Path directory;
    try (Stream<Path> groups = Files.list(data.resolve("raft"))) {
      directory =
          groups.filter(it -> it.toString().endsWith("000" + group)).findAny().orElseThrow();
    }
    StoredLog log = new StoredLog(group, new LocalMount(), directory.resolve("current"));
    List<Command> commands = new ArrayList<>();
    for (long index = flushed + 1; log.entry(index) != null; index++) {
      if (log.entry(index).content() instanceof LogEntry.Commands entry) {
        entry.commands().forEach(routed -> commands.add(routed.command()));
      }
    }
    return commands;
  }

  /** Starts the stored cluster, which must resolve each transaction and remember its versions. */
  static void assertWhole(Path root) throws Exception {
    assertHasTheNewFormats(root);
    List<SampleRangeTransaction> transactions =
        STAGES.stream().flatMap(stage -> transactions(stage).stream()).toList();
    Map<String, String> expected = after(transactions);
    STAGES.forEach(stage -> expected.put("0/" + stage + "/put", "new"));
    try (TestCluster cluster = TestCluster.inThisJvm(root.resolve(DIRECTORY), CLUSTER, SETTINGS)) {
      KvClient client = cluster.client();
      RawCalls calls = new RawCalls(cluster);
      Map<String, KvEntry> found =
          client.stream(ScanOptions.all()).collect(Collectors.toMap(KvEntry::keyText, it -> it));
      assertThat(found.keySet()).isEqualTo(expected.keySet());
      found.forEach((key, entry) -> assertThat(entry.valueText()).isEqualTo(expected.get(key)));

      // Without its outcome, a repeat would write again, and get newer versions.
      for (String stage : STAGES) {
        assertThat(calls.write("n1", oneShard(stage)).getVersionsList())
            .containsExactly(found.get("0/" + stage + "/put").version(), 0L);
      }
      for (SampleRangeTransaction each : transactions) {
        if (each.progress() != Progress.HALF) {
          long home = found.get(each.key(1, "put")).version();
          long other = found.get(each.key(0, "put")).version();
          assertThat(calls.write("n2", each.request()).getVersionsList())
              .as("%s", each)
              .containsExactly(home, 0L, other, 0L);
        }
        // A range lock that was left would refuse these.
        client.put(each.key(0, "read/1"), "free");
        client.put(each.key(1, "read/1"), "free");
      }
    }
  }

  /** Only the votes say which transaction the backup has. */
  static void assertBackupIsWhole(Path destination) throws IOException {
    String description;
    try (Stream<Path> files = Files.list(destination.resolve("backups"))) {
      description =
          Files.readString(
              files.filter(file -> file.toString().endsWith(".json")).findAny().orElseThrow());
    }
    List<ImageVotes.Vote> votes = new ArrayList<>();
    Pattern listed = Pattern.compile("\"VOTES\",[^}]*\"sha256\":\"(\\w+)\"");
    for (MatchResult file : listed.matcher(description).results().toList()) {
      byte[] stored = Files.readAllBytes(destination.resolve("files").resolve(file.group(1)));
      votes.addAll(ImageVotes.parseFrom(stored).getVotesList());
    }
    assertThat(votes)
        .as("votes; a busy machine may have resolved them before the backup")
        .hasSize(3)
        .noneMatch(ImageVotes.Vote::getCommitted)
        .anyMatch(vote -> vote.getFurtherPartsCount() == BACKED_UP_PARTS - Long.SIZE)
        .allMatch(vote -> vote.getWritesList().stream().anyMatch(it -> !it.getEnd().isEmpty()));

    Invocation.silkkv("backup", "verify", destination).ends(0, " ok");
    assertThat(Invocation.silkkv("backup", "export", destination).out().lines())
        .containsExactlyElementsOf(
            after(backedUp()).entrySet().stream()
                .map(it -> "{\"key\":\"" + it.getKey() + "\",\"value\":\"" + it.getValue() + "\"}")
                .toList());
  }

  private static Map<String, String> after(List<SampleRangeTransaction> transactions) {
    Map<String, String> all = new TreeMap<>();
    transactions.forEach(each -> all.putAll(each.after()));
    return all;
  }
}
