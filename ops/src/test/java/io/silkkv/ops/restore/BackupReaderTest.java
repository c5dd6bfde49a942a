package io.silkkv.ops.restore;

import static io.silkkv.ops.backup.catalog.CatalogContract.upload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.LsmEngine;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.EngineListener;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.StorageEngine;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.node.serve.backup.VotesFile;
import io.silkkv.ops.backup.catalog.ArchiveTest;
import io.silkkv.ops.backup.catalog.ArchiveWriter;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.router.FeatureLevel;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.ImageVotes;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import io.silkkv.v1.WatchChange;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two shards that meet at "m". Their tables have a, c, n and p, each with the value "old". */
class BackupReaderTest {
  private static final long CLOCK = 5_000;

  @TempDir private Path dir;
  private BackupCatalog catalog;

  @BeforeEach
  void open() {
    catalog = BackupCatalog.at(dir.resolve("backups"));
  }

  @AfterEach
  void close() {
    catalog.close();
  }

  @Test
  void anAttemptWhosePartsAllVotedYesIsRestoredInKeyOrder() throws Exception {
    Backup backup =
        backup(
            List.of(vote("t", 2, 0b01, put("d", "1"), put("b", "0"), put("b", "2"), delete("a"))),
            List.of(vote("t", 2, 0b10, put("p", "3"), put("m", ""), delete("o"))));

    assertThat(read(backup, "", "")).containsExactly("b=2", "c=old", "d=1", "m=", "n=old", "p=3");
  }

  @Test
  void oneMarkCommitsAndOneMissingPartAborts() throws Exception {
    Backup backup =
        backup(
            List.of(
                vote("marked", 3, 0b001, put("a", "new")), vote("open", 3, 0b001, put("c", "new"))),
            List.of(
                vote("marked", 3, 0b100).setCommitted(true), vote("open", 3, 0b011, delete("n"))));

    assertThat(read(backup, "", "")).containsExactly("a=new", "c=old", "n=old", "p=old");
  }

  @Test
  void aRangeIsDecidedByVotesOutsideIt() throws Exception {
    Backup backup =
        backup(
            List.of(vote("t", 64, Long.MAX_VALUE, put("a", "1"), put("b", "2"), put("d", "3"))),
            List.of(vote("t", 64, Long.MIN_VALUE)));

    assertThat(read(backup, "b", "d")).containsExactly("b=2", "c=old");
  }

  @Test
  void ttlsCountByTheClockOfTheImage() throws Exception {
    var living = put("a", "new").setExpiresAt(CLOCK + 700);
    var expired = put("c", "new").setExpiresAt(CLOCK - 1);
    Backup backup = backup(List.of(vote("t", 2, 0b11, living, expired)), List.of());

    assertThat(read(backup, "", "m")).containsExactly("a=new for 700 ms");
  }

  @Test
  void aRangeIsNotRestoredWhenVotesOfAnotherShardAreLost() throws Exception {
    Backup backup =
        backup(List.of(vote("t", 2, 0b01)), List.of(vote("t", 2, 0b10, put("n", "new"))));
    List<Backup.File> files = backup.shards().get(0).files();
    Files.delete(dir.resolve("backups/files").resolve(files.getLast().sha256()));

    assertThatThrownBy(() -> read(backup, "m", ""))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("missing");
  }

  @Test
  void aPointHasTheChangesOfEachRangeUpToItsOwnSequence() throws Exception {
    Backup base = backup(List.of(), List.of());
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      NavigableMap<String, String> model =
          new TreeMap<>(Map.of("a", "old", "c", "old", "n", "old", "p", "old"));
      // The shards have merged, and then split at another key.
      long[] reached = {random.nextInt(4, 60), random.nextInt(4, 60)};
      var changes = ChangeSegment.newBuilder();
      for (int version = 1; version < 60; version++) {
        int side = random.nextInt(2);
        String keys = side == 0 ? "abcde" : "elmnopq";
        int first = random.nextInt(keys.length() - 1);
        String key = String.valueOf(keys.charAt(first));
        String end = String.valueOf(keys.charAt(random.nextInt(first + 1, keys.length())));
        var change = changes.addChangesBuilder().setKey(bytes(key)).setVersion(version);
        NavigableMap<String, String> state =
            version > 4 && version <= reached[side] ? model : new TreeMap<>();
        switch (random.nextInt(6)) {
          case 0 -> {
            change.setKind(WatchChange.Kind.DELETE_RANGE).setEnd(bytes(end));
            state.subMap(key, end).clear();
          }
          case 1 -> {
            change.setKind(WatchChange.Kind.DELETE);
            state.remove(key);
          }
          default -> {
            change.setValue(bytes("v" + version));
            state.put(key, "v" + version);
          }
        }
      }
      var point = RestorePoint.newBuilder();
      point.addShardsBuilder().getViewBuilder().setSequence(reached[0]);
      point.addShardsBuilder().setStart(bytes("e")).getViewBuilder().setSequence(reached[1]);
      RestoreSource source = archive(base, changes, point);

      assertThat(read(source, "", "").toString())
          .as("seed " + seed)
          .isEqualTo(model.entrySet().toString());
      assertThat(read(source, "c", "o").toString())
          .as("seed " + seed)
          .isEqualTo(model.subMap("c", "o").entrySet().toString());
    }
  }

  @Test
  void aPointHasItsOwnVotesAndCountsTtlsFromTheirSegment() throws Exception {
    Backup base = backup(List.of(vote("early", 1, 1, put("a", "voted"))), List.of());
    var changes = ChangeSegment.newBuilder().setSealedMillis(9_000);
    changes.addChangesBuilder().setVersion(5).setKey(bytes("a")).setValue(bytes("voted"));
    changes
        .addChangesBuilder()
        .setVersion(6)
        .setKey(bytes("a"))
        .setValue(bytes("later"))
        .setMillisLeft(5_000);
    changes
        .addChangesBuilder()
        .setVersion(7)
        .setKey(bytes("b"))
        .setValue(bytes("over"))
        .setMillisLeft(1_000);
    changes
        .addChangesBuilder()
        .setVersion(8)
        .setKey(bytes("c"))
        .setEnd(bytes("o"))
        .setKind(WatchChange.Kind.DELETE_RANGE);
    var point = RestorePoint.newBuilder();
    point
        .addShardsBuilder()
        .getViewBuilder()
        .setSequence(8)
        .setClockMillis(100)
        .getVotesBuilder()
        .addVotes(vote("whole", 2, 0b11, put("d", "new").setExpiresAt(400)))
        .addVotes(vote("half", 2, 0b01, delete("p")));

    assertThat(read(archive(base, changes, point), "", ""))
        .containsExactly("a=later for 4000 ms", "b=over for 1 ms", "d=new for 300 ms", "p=old");
  }

  @Test
  void aVotedRangeDeleteCountsInItsPlaceAmongTheWrites() throws Exception {
    var range = delete("b").setEnd(bytes("m"));
    var wide =
        vote("wide", 66, -1L, put("d", "gone"), put("e", "gone"), range, put("e", "new"))
            .addFurtherParts(64);
    var open = vote("open", 65, -1L, delete("m").setEnd(bytes("z")));
    var last = vote("wide", 66, 0).addFurtherParts(65);
    var changes = ChangeSegment.newBuilder();
    changes.addChangesBuilder().setVersion(5).setKey(bytes("f")).setValue(bytes("gone"));
    var point = RestorePoint.newBuilder();
    point
        .addShardsBuilder()
        .getViewBuilder()
        .setSequence(5)
        .getVotesBuilder()
        .addVotes(wide)
        .addVotes(open)
        .addVotes(last);

    Backup backup = backup(List.of(wide), List.of(open, last));

    assertThat(read(backup, "", "")).containsExactly("a=old", "e=new", "n=old", "p=old");
    assertThat(read(archive(backup, changes, point), "", "")).isEqualTo(read(backup, "", ""));
  }

  /** A point ten seconds after its base. */
  private RestoreSource archive(
      Backup base, ChangeSegment.Builder changes, RestorePoint.Builder point) {
    try (ArchiveWriter writer = catalog.archive().begin()) {
      changes.setFromToken(ArchiveTest.token(0)).setToToken(ArchiveTest.token(60));
      point.setChanges(
          writer
              .append(changes.build())
              .apply(SegmentChain.newBuilder().setFromToken(changes.getFromToken()).build()));
      return new RestoreSource(base, point.build(), base.taken().plusSeconds(10));
    }
  }

  private List<String> read(Backup backup, String start, String end) throws Exception {
    return read(RestoreSource.of(backup), start, end);
  }

  private List<String> read(RestoreSource source, String start, String end) throws Exception {
    List<String> seen = new ArrayList<>();
    try (var reader = new BackupReader(catalog, source, KeyRange.ALL, dir)) {
      reader.read(
          new KeyRange(bytes(start), bytes(end)),
          (key, value, left) ->
              seen.add(
                  key.toUtf8() + "=" + value.toUtf8() + (left == 0 ? "" : " for " + left + " ms")));
    }
    return seen;
  }

  private Backup backup(List<ImageVotes.Vote.Builder> low, List<ImageVotes.Vote.Builder> high)
      throws IOException {
    try (BackupWriter writer = catalog.begin(notice -> {})) {
      List<Backup.File> tables = uploadTables(writer);
      List<Backup.Shard> shards =
          List.of(
              new Backup.Shard(2, bytes(""), bytes("m"), 4, "n1", with(tables, low, writer), CLOCK),
              new Backup.Shard(
                  3, bytes("m"), bytes(""), 4, "n1", with(tables, high, writer), CLOCK));
      return new Backup(
          writer.newId(Instant.EPOCH),
          Instant.EPOCH,
          "c",
          "c",
          FeatureLevel.CURRENT,
          shards,
          ByteString.EMPTY);
    }
  }

  private List<Backup.File> uploadTables(BackupWriter writer) throws IOException {
    Path image = dir.resolve("image");
    try (EngineResources resources =
            EngineResources.create(
                new LocalFileSystem(new IoCounters()), 8 << 20, 1 << 20, () -> 0, 1);
        StorageEngine engine =
            LsmEngine.open(
                dir.resolve("engine"), EngineOptions.DEFAULTS, resources, new Unheard())) {
      WriteBatch batch = new WriteBatch();
      Stream.of("a", "c", "n", "p").forEach(key -> batch.put(Slice.utf8(key), Slice.utf8("old")));
      engine.write(batch, new LogPosition(1, 1, 4));
      var unused = engine.rotate(new byte[0]).join();
      unused = engine.checkpoint(image);
    }
    List<Backup.File> files = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(image)) {
      for (Path path : paths) {
        files.add(upload(writer, path.getFileName().toString(), Files.readAllBytes(path)));
      }
    }
    return files;
  }

  private static List<Backup.File> with(
      List<Backup.File> tables, List<ImageVotes.Vote.Builder> votes, BackupWriter writer)
      throws IOException {
    ImageVotes.Builder content = ImageVotes.newBuilder();
    votes.forEach(content::addVotes);
    List<Backup.File> files = new ArrayList<>(tables);
    if (!votes.isEmpty()) {
      files.add(upload(writer, VotesFile.NAME, content.build().toByteArray()));
    }
    return files;
  }

  private static ImageVotes.Vote.Builder vote(
      String attempt, int partCount, long parts, ImageVotes.Write.Builder... writes) {
    var vote =
        ImageVotes.Vote.newBuilder()
            .setAttempt(bytes(attempt))
            .setPartCount(partCount)
            .setParts(parts);
    Stream.of(writes).forEach(vote::addWrites);
    return vote;
  }

  private static ImageVotes.Write.Builder put(String key, String value) {
    return delete(key).setValue(bytes(value));
  }

  private static ImageVotes.Write.Builder delete(String key) {
    return ImageVotes.Write.newBuilder().setKey(bytes(key));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static final class Unheard implements EngineListener {
    @Override
    public void flushWanted() {}

    @Override
    public void flushed(LogPosition position) {}

    @Override
    public void failed(EngineException cause) {}
  }
}
