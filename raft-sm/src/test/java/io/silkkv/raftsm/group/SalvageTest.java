package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.EngineOptions;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.log.LogFiles;
import io.silkkv.raftsm.recover.RecoveryFiles;
import io.silkkv.raftsm.recover.Salvage;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.v1.ShardCopy;
import io.silkkv.v1.Survivor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SalvageTest {
  private static final UUID CLUSTER = new UUID(1, 1);

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void logsAloneGiveEveryKeyThroughSplitsMergesAndHandoversThatNoMapKnows(long seed)
      throws IOException {
    FileSystem files = new LocalFileSystem(new IoCounters());
    try (History history = new History(new MemFileSystem());
        EngineResources resources =
            EngineResources.create(files, 16L << 20, 1L << 20, System::nanoTime, 1)) {
      history.goOn(new SplittableRandom(seed), 40);
      for (int turn = 0; turn < 4; turn++) {
        history.handOver(7);
        history.put(7);
      }
      for (long group : SimulatedNode.GROUPS) {
        write(group, history.logs.get(group));
      }
      var engines = new LsmOpener(new EngineSettings(EngineOptions.DEFAULTS), resources, dir);
      var staged =
          new ShardStores(
                  new StoreSetup(
                      files,
                      dir.resolve("shards"),
                      engines,
                      engines,
                      SessionOptions.DEFAULT,
                      (what, cause) -> {}))
              .staged();
      for (var table : history.tables) {
        table.stage(staged);
      }
      ShardMap first =
          ShardMap.initial(
              CLUSTER,
              List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")),
              SplitPoints.parse(List.of("k12", "k120")));

      Survivor found =
          new Salvage(new RecoveryFiles(files, dir), resources, ByteString.copyFromUtf8("map"))
              .survey(first)
              .build();

      assertThat(found.getWarningsList()).isEmpty();
      for (int i = 0; i < 40; i++) {
        ByteString key = ByteString.copyFromUtf8("k" + (100 + i));
        History.Owner owner = history.owner(i);
        assertThat(found.getCopiesList())
            .filteredOn(
                copy ->
                    copy.getGroup() != 0 && KeyOrder.inRange(key, copy.getStart(), copy.getEnd()))
            .singleElement()
            .extracting(ShardCopy::getShardId, ShardCopy::getGroup, ShardCopy::getSequence)
            .containsExactly(
                owner.shardId(),
                owner.group(),
                history.leader.stores.find(owner.shardId()).applied().sequence());
      }
    }
  }

  private void write(long group, List<LogEntry> log) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    for (int index = 0; index < log.size(); index++) {
      // The terms of SimulatedNode, which the adoptions name.
      var entry =
          LogEntryProto.newBuilder()
              .setIndex(index)
              .setTerm(group == 2 ? 40 + index / 9 : 1 + index / 5);
      if (log.get(index) instanceof LogEntry.Change change) {
        entry.setStateMachineLogEntry(data(EntryCodec.entry(change)));
      } else if (log.get(index) instanceof LogEntry.Ingestion ingestion) {
        entry.setStateMachineLogEntry(data(EntryCodec.entry(ingestion)));
      } else if (log.get(index) instanceof LogEntry.Commands commands) {
        List<byte[]> encoded =
            commands.commands().stream().map(each -> EntryCodec.encode(each.command())).toList();
        entry.setStateMachineLogEntry(data(EntryCodec.entry(group, commands, encoded)));
      }
      out.write(LogFiles.framed(entry.build()));
    }
    Path current =
        Files.createDirectories(
            dir.resolve("raft/" + ShardMap.groupId(CLUSTER, group) + "/current"));
    Files.write(current.resolve("log_inprogress_0"), out.toByteArray());
  }

  private static StateMachineLogEntryProto data(byte[] bytes) {
    return StateMachineLogEntryProto.newBuilder()
        .setLogData(UnsafeByteOperations.unsafeWrap(bytes))
        .build();
  }
}
