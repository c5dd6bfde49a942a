package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.host.LogLimits;
import io.silkkv.raftsm.host.ReplicaThreads;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.ratis.KvStateMachine;
import io.silkkv.raftsm.ratis.RaftHost;
import io.silkkv.raftsm.ratis.ReplicaFiles;
import io.silkkv.raftsm.repair.PlayedPeers;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.Stores;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real replica n1; the test plays its two leaders, n2 and later n3. */
@Tag("system")
class CheckpointLeaderChangeTest {
  private static final UUID GROUP = new UUID(0x51, 2);

  @TempDir Path directory;
  private final ReplicaThreads threads =
      new ReplicaThreads("n1", Platform.system(System::nanoTime), 1);
  private final List<String> fatals = new CopyOnWriteArrayList<>();
  private final AtomicLong callId = new AtomicLong();

  /** While the test holds it, the log's thread does not get past its next fsync. */
  private final Semaphore disk = new Semaphore(1);

  private EngineResources resources;
  private PlayedPeers peers;
  private ShardStores stores;
  private RaftHost host;

  @BeforeEach
  void start() throws IOException {
    int port = TestPorts.one();
    LocalFileSystem files = new LocalFileSystem(new IoCounters());
    resources = EngineResources.create(files, 64L << 20, 8L << 20, System::nanoTime, 1);
    RaftSettings settings =
        TestSettings.withElectionTimeouts(
            RaftSettings.defaults(), Duration.ofSeconds(60), Duration.ofSeconds(120));
    ReplicaServerOptions options =
        new ReplicaServerOptions(
            "n1",
            directory,
            "127.0.0.1",
            port,
            settings,
            ReplicaOptions.DEFAULT,
            TransferOptions.DEFAULT,
            1,
            NodeTls.OFF,
            directory);
    ReplicaListener listener =
        new ReplicaListener() {
          @Override
          public void fatal(String what, Throwable cause) {
            fatals.add(what + ": " + cause);
          }

          @Override
          public void logSynced(long nanos) {
            disk.acquireUninterruptibly();
            disk.release();
          }
        };
    peers = new PlayedPeers(resources);
    stores =
        new ShardStores(
            Stores.setup(
                files, options.shardsDirectory(), Stores.lsm(resources), SessionOptions.DEFAULT));
    host =
        RaftHost.start(
            options,
            RaftHost.transport(
                options, files, Loops.NONE, listener, new ReplicationMeter(), System::nanoTime),
            group ->
                new KvStateMachine(
                    2,
                    ReplicaFiles.of(files, options, GROUP),
                    Members.ALONE,
                    new GroupEnvironment(
                        files,
                        stores,
                        ReplicaOptions.DEFAULT,
                        listener,
                        peers,
                        shardId -> false,
                        new LogLimits(1L << 30, () -> Long.MAX_VALUE),
                        threads::of,
                        threads::later,
                        () -> {},
                        System::nanoTime,
                        InstantSource.system(),
                        new LongAdder(),
                        () -> true)),
            listener);
    var self = new PeerSpec("n1", "127.0.0.1:" + port);
    var played = List.of(new PeerSpec("n2", "127.0.0.1:1"), new PeerSpec("n3", "127.0.0.1:2"));
    host.open(new GroupSpec(GROUP, List.of(self, played.getFirst(), played.getLast())));
  }

  @AfterEach
  void stop() {
    disk.release();
    host.close();
    stores.close();
    threads.close();
    resources.close();
    assertThat(fatals).isEmpty();
  }

  @Test
  void aNewLeaderWithEnoughLogIsFollowedAlthoughTheOldLeadersCheckpointIsStillComing()
      throws IOException {
    assertThat(offer("n2", 5, 1_000)).isEqualTo(InstallSnapshotResult.IN_PROGRESS);
    assertThat(append("n2", 5)).isEqualTo(AppendResult.INCONSISTENCY);

    append("n3", 6);
    peers.give(4, 1_000);

    assertThat(append("n3", 6)).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void aReadyCheckpointIsInstalledAlthoughTheNextLeaderOffersNone() throws IOException {
    readyFromN2();

    await(() -> append("n3", 6) == AppendResult.SUCCESS);

    assertThat(append("n3", 6, 1_001, at(4, 1_000)).join()).isEqualTo(AppendResult.SUCCESS);
  }

  @Test
  void aReadyCheckpointServesANextLeaderWhoseLogBeginsEarlier() throws IOException {
    readyFromN2();

    // Ratis throws at an offer below the one that it waits for.
    Awaitility.await()
        .ignoreException(IllegalStateException.class)
        .until(() -> offer("n3", 6, 500) == InstallSnapshotResult.ALREADY_INSTALLED);

    assertThat(append("n3", 6, 1_001, at(4, 1_000)).join()).isEqualTo(AppendResult.SUCCESS);
    assertThat(peers.requests()).hasSize(1);
  }

  private void readyFromN2() throws IOException {
    offer("n2", 5, 1_000);
    peers.give(4, 1_000);
    var machine =
        (KvStateMachine) host.server().getDivision(RaftGroupId.valueOf(GROUP)).getStateMachine();
    await(() -> machine.group().download().received() != null);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().until(condition);
  }

  @Test
  void theOldLeadersCheckpointServesANewLeaderWhoseLogBeginsEarlier() throws IOException {
    changeLeadersDuringACopy(500, 1_000);
    assertThat(peers.copies()).isEqualTo(1);
  }

  @Test
  void aNewLeaderWhoseLogBeginsLaterGivesItsOwnCheckpoint() throws IOException {
    changeLeadersDuringACopy(1_500, 1_600);
    assertThat(peers.copies()).isEqualTo(2);
  }

  /** While n2's shard of index 1,000 is on its way, n3 offers a checkpoint, which is installed. */
  private void changeLeadersDuringACopy(long firstIndex, long checkpoint) throws IOException {
    CompletableFuture<Void> copied = new CompletableFuture<>();
    peers.endCopiesWith(copied);
    try {
      offer("n2", 5, 1_000);
      peers.give(4, 1_000);
      await(() -> peers.copies() == 1);

      assertThat(offer("n3", 6, firstIndex)).isEqualTo(InstallSnapshotResult.IN_PROGRESS);
      peers.give(4, checkpoint);
      peers.awaitRequests(2);
      // Two downloads must not write into the same directory.
      assertThat(peers.copies()).isEqualTo(1);
    } finally {
      copied.complete(null);
    }
    awaitInstalled(firstIndex);
    assertThat(peers.requests()).extracting(PlayedPeers.Request::from).containsExactly("n2", "n3");
  }

  /** The entry of term 4 begins a segment. At index 1 it also truncates the log. */
  @ParameterizedTest
  @ValueSource(longs = {3, 1})
  void aCheckpointWaitsForWhatTheLogHasQueued(long index) throws IOException {
    append("n2", 3, 0, null).join();
    append("n2", 3, 1, at(3, 0)).join();
    disk.acquireUninterruptibly();
    var _ = append("n2", 3, 2, at(3, 1));
    Awaitility.await().until(disk::hasQueuedThreads);
    var queued = append("n3", 4, index, at(3, index - 1));
    RaftLog log = host.server().getDivision(RaftGroupId.valueOf(GROUP)).getRaftLog();
    Awaitility.await().until(() -> TermIndex.valueOf(4, index).equals(log.getLastEntryTermIndex()));

    offer("n3", 6, 500);
    peers.give(4, 1_000);
    Awaitility.await()
        .during(Duration.ofSeconds(1))
        .until(() -> offer("n3", 6, 500) == InstallSnapshotResult.IN_PROGRESS);
    disk.release();

    awaitInstalled(500);
    assertThat(queued.join()).isEqualTo(AppendResult.SUCCESS);
    assertThat(append("n3", 6, 1_001, at(4, 1_000)).join()).isEqualTo(AppendResult.SUCCESS);
  }

  private void awaitInstalled(long firstIndex) {
    Awaitility.await()
        .until(() -> offer("n3", 6, firstIndex) == InstallSnapshotResult.SNAPSHOT_INSTALLED);
  }

  private InstallSnapshotResult offer(String leader, long term, long firstIndex)
      throws IOException {
    return host.server()
        .installSnapshot(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(request(leader))
                .setLeaderTerm(term)
                .setNotification(
                    NotificationProto.newBuilder().setFirstAvailableTermIndex(at(4, firstIndex)))
                .build())
        .getResult();
  }

  private AppendResult append(String leader, long term) throws IOException {
    return host.server()
        .appendEntries(
            AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request(leader))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .build())
        .getResult();
  }

  /** Sends one entry that holds no command. */
  private CompletableFuture<AppendResult> append(
      String leader, long term, long index, @Nullable TermIndexProto previous) throws IOException {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(request(leader))
            .setLeaderTerm(term)
            .setLeaderCommit(-1)
            .addEntries(
                LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setMetadataEntry(MetadataProto.getDefaultInstance()));
    if (previous != null) {
      request.setPreviousLog(previous);
    }
    return host.server().appendEntriesAsync(request.build()).thenApply(reply -> reply.getResult());
  }

  private static TermIndexProto at(long term, long index) {
    return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
  }

  private RaftRpcRequestProto request(String leader) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(leader))
        .setReplyId(ByteString.copyFromUtf8("n1"))
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(GROUP).toByteString()))
        .setCallId(callId.incrementAndGet())
        .build();
  }
}
