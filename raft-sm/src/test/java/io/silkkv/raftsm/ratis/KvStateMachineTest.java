package io.silkkv.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.Members;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.group.ShardSetFiles;
import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.host.LogLimits;
import io.silkkv.raftsm.host.VoteBan;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.ratis.log.LogEndMarker;
import io.silkkv.raftsm.ratis.log.LogFiles;
import io.silkkv.raftsm.ratis.log.StoredMembers;
import io.silkkv.raftsm.repair.PlayedPeers;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.Stores;
import io.silkkv.raftsm.status.RepairStatus;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvStateMachineTest {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 7));

  private final MemFileSystem files = new MemFileSystem();
  private final FaultInjectingFileSystem disk = new FaultInjectingFileSystem(files);
  private final EngineResources resources =
      EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, 1);
  private final List<String> fatals = new ArrayList<>();
  private final PlayedPeers peers = new PlayedPeers(resources);
  private final AtomicBoolean serving = new AtomicBoolean();
  private ShardStores stores;
  private KvStateMachine machine;

  /** What Ratis knows of its term and its vote. */
  private final RaftStorageMetadataFile meta =
      new RaftStorageMetadataFile() {
        private RaftStorageMetadata known = RaftStorageMetadata.getDefault();

        @Override
        public RaftStorageMetadata getMetadata() {
          return known;
        }

        @Override
        public void persist(RaftStorageMetadata metadata) {
          known = metadata;
        }
      };

  /** A Raft server that knows no group; enough for a state machine alone. */
  private final RaftServer server =
      (RaftServer)
          Proxy.newProxyInstance(
              RaftServer.class.getClassLoader(),
              new Class<?>[] {RaftServer.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "getId" -> RaftPeerId.valueOf("n1");

                    default -> throw new IOException("no group here");
                  });

  @TempDir Path endMarker;

  @BeforeEach
  void start() throws IOException {
    Path shard = Path.of("/data/shards/7");
    if (stores != null) {
      stores.close();
    }
    stores = new ShardStores(Stores.setup(disk, Stores.lsm(resources)));
    machine =
        new KvStateMachine(
            7,
            new ReplicaFiles(
                shard,
                shard,
                new LogEndMarker(disk, endMarker, "n1"),
                new StoredMembers(disk, endMarker),
                new VoteBan(7, "n1", disk, shard),
                new ShardSetFiles(disk, 7, List.of(shard, endMarker))),
            Members.ALONE,
            new GroupEnvironment(
                disk,
                stores,
                ReplicaOptions.DEFAULT,
                (what, cause) -> fatals.add(what),
                peers,
                shardId -> shardId == 7 && serving.get(),
                new LogLimits(1L << 30, () -> Long.MAX_VALUE),
                work -> Runnable::run,
                delay -> Runnable::run,
                () -> {},
                () -> 0,
                InstantSource.system(),
                new LongAdder(),
                () -> true));
    machine.initialize(server, GROUP, storage());
  }

  /** Where Ratis would keep the log. */
  private RaftStorage storage() throws IOException {
    RaftStorageDirectory directory =
        new RaftStorageDirectory() {
          @Override
          public File getRoot() {
            return new File("/data/raft/group");
          }

          @Override
          public boolean isHealthy() {
            return true;
          }
        };
    files.createDirectories(directory.getCurrentDir().toPath());
    return (RaftStorage)
        Proxy.newProxyInstance(
            RaftStorage.class.getClassLoader(),
            new Class<?>[] {RaftStorage.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getStorageDir" -> directory;
                  case "getMetadataFile" -> meta;
                  default -> throw new IOException("nobody asks for this");
                });
  }

  @AfterEach
  void stop() {
    machine.close();
    stores.close();
    resources.close();
  }

  private long takeSnapshot() throws IOException {
    machine.tick();
    assertThat(machine.takeSnapshot()).as("what Ratis purges itself").isNegative();
    return machine.getLatestSnapshot() == null ? -1 : machine.getLatestSnapshot().getIndex();
  }

  @Test
  void theSnapshotIsTheFlushedPositionAndOnlyMovesForward() throws Exception {
    assertThat(machine.getLatestSnapshot()).isNull();
    assertThat(takeSnapshot()).isEqualTo(-1);
    apply(3, 0);
    apply(3, 1);
    assertThat(takeSnapshot()).isEqualTo(-1);

    stores.find(7).flushes().flush().get();
    assertThat(machine.getLatestSnapshot()).isNull();
    assertThat(takeSnapshot()).isEqualTo(1);
    assertThat(machine.getLatestSnapshot().getTermIndex()).isEqualTo(TermIndex.valueOf(3, 1));
    assertThat(machine.getLatestSnapshot().getFiles()).isEmpty();

    machine.notifyTermIndexUpdated(4, 2);
    assertThat(machine.getLastAppliedTermIndex()).isEqualTo(TermIndex.valueOf(4, 2));
    assertThat(takeSnapshot()).isEqualTo(1);
    stores.find(7).flushes().flush().get();
    assertThat(takeSnapshot()).isEqualTo(2);
    assertThat(fatals).isEmpty();
  }

  @Test
  void theLogIsKeptWhileAnotherNodeFetchesACheckpoint() throws Exception {
    apply(3, 0);
    serving.set(true);
    stores.find(7).flushes().flush().get();

    assertThat(takeSnapshot()).isEqualTo(-1);

    serving.set(false);

    assertThat(takeSnapshot()).isZero();
  }

  @Test
  void theLogThatNamesTheMembersIsKeptUntilTheirFileIsIntact() throws Exception {
    apply(3, 0);
    apply(3, 1);
    stores.find(7).flushes().flush().get();
    // Ratis has tried to write its file, and the disk was full.
    disk.failWhen(call -> call.path().getFileName().toString().startsWith("raft-meta.conf"));
    machine.notifyConfigurationChanged(
        3,
        1,
        RaftConfigurationProto.newBuilder()
            .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("n1")))
            .build());

    assertThat(takeSnapshot()).isEqualTo(-1);
    disk.heal();

    assertThat(takeSnapshot()).isEqualTo(1);
    assertThat(files.list(Path.of("/data/raft/group/current"))).containsExactly("raft-meta.conf");
    assertThat(fatals).isEmpty();
  }

  @Test
  void aReplicaNeverStartsWithATermBehindThatOfItsLog() throws IOException {
    machine.close();
    // Its entries have term 3.
    new LogFiles(files, new SplittableRandom(1)).open(0, 5);
    meta.persist(RaftStorageMetadata.valueOf(2, RaftPeerId.valueOf("n2")));
    start();
    assertThat(meta.getMetadata()).isEqualTo(RaftStorageMetadata.valueOf(3, null));
    machine.close();
    RaftStorageMetadata voted = RaftStorageMetadata.valueOf(3, RaftPeerId.valueOf("n2"));
    meta.persist(voted);
    start();
    assertThat(meta.getMetadata()).isEqualTo(voted);
  }

  @Test
  void aRestartContinuesAtTheFlushedPosition() throws Exception {
    apply(3, 0);
    stores.find(7).flushes().flush().get();
    apply(3, 1);
    machine.close();

    start();

    assertThat(machine.getLastAppliedTermIndex()).isEqualTo(TermIndex.valueOf(3, 0));
    assertThat(machine.getLatestSnapshot().getTermIndex()).isEqualTo(TermIndex.valueOf(3, 0));
    apply(3, 1);
  }

  @Test
  void aPauseForACheckpointLeavesTheStateThatRatisExpects() throws IOException {
    machine.pause();
    assertThat(machine.getLifeCycleState()).isEqualTo(LifeCycle.State.PAUSED);
    machine.reinitialize();
    assertThat(machine.getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
    apply(3, 0);
  }

  @Test
  void aLeaderWithItsWholeLogNeedNotSendACheckpoint() {
    assertThat(install(0)).isCompletedWithValue(null);
    assertThat(peers.requests()).isEmpty();
  }

  @Test
  void aCheckpointThatDoesNotReachFarEnoughIsRefused() {
    peers.give(3, 48);
    CompletableFuture<TermIndex> installed = install(50);
    assertThat(peers.requests()).containsExactly(new PlayedPeers.Request("n2", 49));
    assertThatThrownBy(() -> installed.get())
        .hasRootCauseMessage("the checkpoint of n2 ends at index 48, before 49");
  }

  @Test
  void aRequestThatDidNotComeThroughThisNodeIsRefusedWithoutAnException() {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(RaftPeerId.valueOf("n1"))
            .setGroupId(GROUP)
            .setCallId(1)
            .setMessage(Message.valueOf("forged"))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    assertThat(machine.startTransaction(request).getException())
        .hasMessageContaining("only through its own node");
  }

  @Test
  void anEntryThatCannotBeAppliedIsFatal() {
    TransactionContext damaged = context(3, 0, ByteString.copyFromUtf8("no entry"));
    assertThatThrownBy(() -> machine.applyTransaction(damaged))
        .isInstanceOf(EntryFormatException.class);
    assertThat(fatals).containsExactly("group 7 cannot apply log entry 0 of term 3");
  }

  @Test
  void aLogThatCannotBeWrittenIsFatal() {
    machine.notifyLogFailed(new IOException("disk full"), null);
    assertThat(fatals).containsExactly("group 7 cannot write its Raft log");
  }

  @Test
  void aReplicaThatStopsPassesOverWhatIsCommittedAndFailsNothing() {
    apply(3, 0);
    machine.beginClose();

    byte[] entry =
        Entries.encode(
            1_000,
            0,
            List.of(Command.of(new WriteBatch().put(Slice.utf8("late"), Slice.utf8("v")))));

    // Ratis waits for ever for a group whose applying fails while it closes.
    assertThat(machine.applyTransaction(context(3, 1, ByteString.copyFrom(entry)))).isCompleted();
    machine.notifyTermIndexUpdated(3, 2);
    assertThat(machine.applyTransaction(context(3, 3, ByteString.copyFrom(entry)))).isCompleted();

    assertThat(machine.getLastAppliedTermIndex()).isEqualTo(TermIndex.valueOf(3, 0));
    assertThat(stores.find(7).applied().index()).isZero();
    assertThat(stores.find(7).engine().get(Slice.utf8("late"))).isNull();
    assertThat(fatals).isEmpty();
  }

  @Test
  void entriesBehindAGapArePassedOverAndNothingIsServed() throws Exception {
    machine.close();
    // The log begins long after the empty engine.
    new LogFiles(files, new SplittableRandom(1)).open(100, 105);
    start();
    assertThat(machine.group().repair().status(7).phase()).isEqualTo(RepairStatus.Phase.WAITING);
    assertThat(machine.getLastAppliedTermIndex().getIndex()).isEqualTo(99);

    apply(3, 100);

    assertThat(stores.find(7).applied()).isEqualTo(LogPosition.NONE);
    assertThat(machine.group().state().serves(7)).isFalse();
    assertThat(fatals).isEmpty();
  }

  private CompletableFuture<TermIndex> install(long firstAvailable) {
    RoleInfoProto.Builder role = RoleInfoProto.newBuilder();
    role.getFollowerInfoBuilder()
        .getLeaderInfoBuilder()
        .getIdBuilder()
        .setId(ByteString.copyFromUtf8("n2"));
    return machine.notifyInstallSnapshotFromLeader(
        role.build(), TermIndex.valueOf(3, firstAvailable));
  }

  private void apply(long term, long index) {
    Command command = Command.of(new WriteBatch().put(Slice.utf8("key" + index), Slice.utf8("v")));
    byte[] entry = Entries.encode(1_000, 0, List.of(command));
    assertThat(machine.applyTransaction(context(term, index, ByteString.copyFrom(entry))))
        .isCompleted();
    assertThat(machine.getLastAppliedTermIndex()).isEqualTo(TermIndex.valueOf(term, index));
  }

  private TransactionContext context(long term, long index, ByteString data) {
    return TransactionContext.newBuilder()
        .setServerRole(RaftPeerRole.FOLLOWER)
        .setStateMachine(machine)
        .setLogEntry(
            LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data))
                .build())
        .build();
  }
}
