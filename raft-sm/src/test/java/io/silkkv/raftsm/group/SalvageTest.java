package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.engine.EngineMerge;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.ratis.log.LogFiles;
import io.silkkv.raftsm.recover.RecoveryFiles;
import io.silkkv.raftsm.recover.Salvage;
import io.silkkv.raftsm.shard.LsmOpener;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.StoreSetup;
import io.silkkv.raftsm.shard.TestTable;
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
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;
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
          new Salvage(new RecoveryFiles(files, dir, dir), resources, ByteString.copyFromUtf8("map"))
              .survey(first)
              .build();

      assertThat(found.getWarningsList()).isEmpty();
      for (int i = 0; i < 40; i++) {
        ByteString key = ByteString.copyFromUtf8("k" + (100 + i));
        History.Owner owner = history.owner(i);
        assertThat(found.getCopiesList())
            .filteredOn(copy ->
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

  @Test
  void aDeposedLeadersTailDoesNotPassForTheShardThatAnotherGroupAdopted() throws IOException {
    write(
        2,
        List.of(
            change(new ShardSetChange.Found(List.of(2L))), put("a"), put("b"), put("c"), put("d")));
    write(
        3,
        List.of(
            change(new ShardSetChange.Found(List.of())),
            change(new ShardSetChange.Adopt(2, 41, 3)),
            put("e")));

    assertThat(survey().getCopiesList())
        .singleElement()
        .extracting(ShardCopy::getSequence, copy -> copy.getClock().getTerm())
        .containsExactly(2L, 40L);
  }

  @Test
  void aMissingTableIsNotedForItsShardAndThoseSplitFromIt() throws IOException {
    write(
        2,
        List.of(
            change(new ShardSetChange.Found(List.of(2L))),
            put("a"),
            new LogEntry.Ingestion(0, 0, 2, TestTable.of(0, "v", "b").ingest(), true),
            put("x"),
            change(
                new ShardSetChange.SplitShard(2, new Split(3, Slice.utf8("m"), Slice.utf8("z"))))));

    assertThat(survey().getCopiesList())
        .extracting(ShardCopy::getMissingTable)
        .containsExactly(2L, 2L);
  }

  @Test
  void writesBeforeAConditionOnACorruptBlockStay() throws IOException {
    WriteBatch batch = new WriteBatch();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 100; i < 200; i++) {
      byte[] value = new byte[1000];
      random.nextBytes(value);
      batch.put(Slice.utf8("k" + i), Slice.wrap(value));
    }
    write(2, List.of(entry(Command.of(batch))));
    survey();
    Files.move(dir.resolve("shards/recovery/shards/2"), dir.resolve("shards/2"));
    try (Stream<Path> names = Files.list(dir.resolve("shards/2/engine"))) {
      Path table = names.filter(name -> name.toString().endsWith(".sst")).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[100] ^= 1;
      Files.write(table, bytes);
    }
    write(
        2,
        List.of(
            entry(Command.of(batch)),
            put("x"),
            put("y", new Condition.Absent(Slice.utf8("k100"))),
            put("z")));

    Survivor found = survey();

    assertThat(found.getCopiesList()).extracting(ShardCopy::getSequence).containsExactly(101L);
    assertThat(found.getWarningsList()).anyMatch(line -> line.contains("after version 101"));
  }

  @Test
  void theEarlyChildOfASplitCountsOnlyOnceTheLogHasTheSplit() throws IOException {
    List<LogEntry> log =
        new ArrayList<>(List.of(change(new ShardSetChange.Found(List.of(2L))), put("a"), put("x")));
    write(2, log);
    survey();
    Files.createDirectories(dir.resolve("shards/5"));
    Files.move(dir.resolve("shards/recovery/shards/2/engine"), dir.resolve("shards/5/engine"));
    Files.createFile(dir.resolve("shards/5/engine/EARLY"));
    log.add(put("y"));
    write(2, log);
    Survivor found = survey();
    assertThat(found.getCopiesList()).extracting(ShardCopy::getShardId).containsExactly(2L);
    assertThat(found.getWarningsList()).anyMatch(line -> line.startsWith("shard 5 is left out"));

    log.add(
        change(new ShardSetChange.SplitShard(2, new Split(5, Slice.utf8("m"), Slice.utf8("z")))));
    write(2, log);
    assertThat(survey().getCopiesList()).extracting(ShardCopy::getSequence).containsExactly(4L, 4L);
  }

  @Test
  void aMergeThatWasOnlyPreparedIsLeftOut() throws IOException {
    write(2, List.of(change(new ShardSetChange.Found(List.of(2L))), put("a"), put("x")));
    survey();
    Files.createDirectories(dir.resolve("shards/5"));
    try (EngineResources resources =
        EngineResources.create(
            new LocalFileSystem(new IoCounters()), 16L << 20, 1L << 20, System::nanoTime, 1)) {
      Path parent = dir.resolve("shards/recovery/shards/2/engine");
      EngineMerge.write(
          resources,
          EngineOptions.DEFAULTS,
          List.of(new EngineMerge.Part(parent, Slice.EMPTY, Slice.utf8("z"))),
          dir.resolve("shards/5/engine"),
          new LogPosition(0, -1, 2),
          new byte[0]);
    }

    Survivor found = survey();

    assertThat(found.getCopiesList()).extracting(ShardCopy::getShardId).containsExactly(2L);
    assertThat(found.getWarningsList()).anyMatch(line -> line.startsWith("shard 5 is left out"));
  }

  private Survivor survey() throws IOException {
    FileSystem files = new LocalFileSystem(new IoCounters());
    try (EngineResources resources =
        EngineResources.create(files, 16L << 20, 1L << 20, System::nanoTime, 1)) {
      return new Salvage(new RecoveryFiles(files, dir, dir), resources, ByteString.EMPTY)
          .survey(null)
          .build();
    }
  }

  private static LogEntry change(ShardSetChange change) {
    return new LogEntry.Change(0, 0, 1, change);
  }

  private static LogEntry put(String key, Condition... conditions) {
    return entry(
        new Command(null, List.of(conditions), new WriteBatch().put(Slice.utf8(key), Slice.EMPTY)));
  }

  private static LogEntry entry(Command command) {
    return new LogEntry.Commands(0, 0, List.of(new RoutedCommand(2, command)));
  }

  private void write(long group, List<LogEntry> log) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    for (int index = 0; index < log.size(); index++) {
      // The terms of SimulatedNode, which the adoptions name.
      var entry =
          LogEntryProto.newBuilder().setIndex(index).setTerm(SimulatedNode.term(group, log, index));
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
