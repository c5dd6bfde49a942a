package io.silkkv.ops.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.engine.EngineOptions;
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
import io.silkkv.node.backup.VotesFile;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.backup.catalog.Catalog;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Feature;
import io.silkkv.v1.ImageVotes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two shards that meet at "m". Their tables have a, c, n and p, each with the value "old". */
class BackupReaderTest {
  private static final long CLOCK = 5_000;

  @TempDir private Path dir;
  private Catalog catalog;

  @BeforeEach
  void open() {
    catalog = Catalog.at(dir.resolve("backups"));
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
  void lifetimesCountByTheClockOfTheImage() throws Exception {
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
    Files.delete(dir.resolve("backups/files").resolve(files.get(files.size() - 1).sha256()));

    assertThatThrownBy(() -> read(backup, "m", ""))
        .isInstanceOf(OpsException.class)
        .hasMessageContaining("missing");
  }

  private List<String> read(Backup backup, String start, String end) throws Exception {
    List<String> seen = new ArrayList<>();
    new BackupReader(catalog, backup, dir)
        .read(
            bytes(start),
            bytes(end),
            (key, value) -> seen.add(key.toUtf8() + "=" + value.toUtf8()),
            (key, value, left) ->
                seen.add(key.toUtf8() + "=" + value.toUtf8() + " for " + left.toMillis() + " ms"));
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
          Feature.SUPPORTED_LEVEL,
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

  private static Backup.File upload(BackupWriter writer, String name, byte[] content)
      throws IOException {
    try (BackupWriter.Upload upload = writer.upload()) {
      upload.write(content);
      return upload.finish(name);
    }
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
