package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What holds for backups in any store. */
public abstract class CatalogContract {
  protected ObjectStore store;
  protected BackupCatalog catalog;
  volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

  protected abstract ObjectStore emptyStore();

  @BeforeEach
  protected void open() {
    store = emptyStore();
    catalog = new BackupCatalog(store, () -> now);
  }

  @AfterEach
  protected void close() {
    catalog.close();
  }

  @Test
  protected void backupsShareFilesAndPruneKeepsWhatTheOthersNeed() throws IOException {
    Backup first = take("c", "shared", "old");
    Backup second = take("c", "shared", "new", "");
    store.put("files/notes.txt", new byte[1]);
    assertThat(catalog.read(first.id())).isEqualTo(first);
    assertThat(catalog.latestOf("c")).contains(second);
    assertThat(catalog.latestOf("other")).isEmpty();

    Pruning pruning = new Pruning(catalog, List.of(first.id()));
    assertThat(pruning.plan()).isEqualTo(new Pruning.Garbage(1, 3));
    assertThat(problems(first)).isEmpty();
    assertThat(pruning.run()).contains(new Pruning.Garbage(1, 3));
    assertThat(catalog.ids()).containsExactly(second.id());
    assertThat(problems(second)).isEmpty();
    assertThat(store.list("files")).hasSize(4);
    assertThat(store.list("locks")).isEmpty();
  }

  @Test
  protected void flippedTruncatedAndMissingFilesAreNamed() throws IOException {
    Backup backup = take("c", "flip", "short", "gone", "fine");
    List<String> paths = backup.files().stream().map(file -> "files/" + file.sha256()).toList();
    store.put(paths.get(0), "fliq".getBytes(UTF_8));
    store.put(paths.get(1), "sh".getBytes(UTF_8));
    store.delete(paths.get(2));
    assertThat(problems(backup))
        .containsExactly(
            store + "/" + paths.get(0) + " has a wrong checksum (_flip of shard 2)",
            store + "/" + paths.get(1) + " has 2 bytes instead of 5 (_short of shard 2)",
            store + "/" + paths.get(2) + " is missing (_gone of shard 2)");
    try (BackupWriter next = begin()) {
      assertThat(backup.files()).map(next::has).containsExactly(false, false, false, true);
    }
  }

  @Test
  protected void aFileThatARestoreFoundDamagedIsStoredAgain(@TempDir Path scratch)
      throws IOException {
    Backup old = take("c", "flip");
    Backup.File file = old.files().get(0);
    rot(file);
    assertThatThrownBy(() -> catalog.download(file, scratch.resolve("copy")))
        .hasMessageContaining("wrong checksum");

    try (BackupWriter writer = begin()) {
      assertThat(writer.has(file)).isFalse();
      writer.commit(describe(writer, "c", List.of(upload(writer, "flip"))));
    }
    assertThat(catalog.marked()).isEmpty();
    assertThat(problems(old)).isEmpty();
  }

  /** Changes a stored file, but not its size. */
  void rot(Backup.File file) throws IOException {
    store.put("files/" + file.sha256(), new byte[(int) file.bytes()]);
  }

  @Test
  protected void pruneLeavesTheFilesThatARunningBackupCountsOn() {
    Backup old = take("c", "reused");
    try (BackupWriter writer = begin()) {
      Backup next = describe(writer, "c", List.of(old.files().get(0), upload(writer, "fresh")));
      assertThat(new Pruning(catalog, List.of(old.id())).run()).isEmpty();
      writer.commit(next);
      assertThat(catalog.ids()).containsExactly(next.id());
      assertThat(problems(next)).isEmpty();
    }
  }

  @Test
  protected void aBackupWaitsForAPruneAndSeesWhatItDeleted() throws IOException {
    Backup.File file = take("c", "doomed").files().get(0);
    BackupLock prune = BackupLock.take(store, BackupLock.Kind.PRUNE, catalog.runtime());
    assertThat(prune.writeAndList().held(BackupLock.Kind.BACKUP)).isFalse();
    Consumer<String> finishPrune =
        notice -> {
          assertThatCode(() -> store.delete("files/" + file.sha256())).doesNotThrowAnyException();
          prune.close();
        };
    try (BackupWriter writer = catalog.begin(finishPrune)) {
      assertThat(writer.has(file)).isFalse();
    }
  }

  @Test
  protected void anAbandonedBackupLeavesOnlyWholeFilesForTheNext() throws IOException {
    Backup.File whole;
    try (BackupWriter writer = begin();
        BackupWriter.Upload half = writer.upload(file("half", new byte[2]))) {
      whole = upload(writer, "whole");
      half.write(1);
    }
    assertThat(catalog.ids()).isEmpty();
    assertThat(store.list("files")).hasSize(1);
    try (BackupWriter writer = begin()) {
      assertThat(writer.has(whole)).isTrue();
    }
  }

  @Test
  protected void partsOfAFolderAreListed() throws IOException {
    for (String name :
        List.of("a_09_0", "b_08_5", "b_09_0", "b_10_0", "b_10_7", "b_11_0", "c_10_0")) {
      store.put("changes/" + name, new byte[1]);
    }
    List<String> names = new ArrayList<>();

    store.scan(
        "changes",
        List.of(new ObjectStore.Range("b_09_0", "b_10_7"), ObjectStore.Range.startingWith("c_")),
        item -> names.add(item.name()));

    assertThat(names).containsExactlyInAnyOrder("b_09_0", "b_10_0", "b_10_7", "c_10_0");
    assertThat(
            store.find("changes", new TreeSet<>(List.of("b_08_0", "b_09_0", "b_10_0", "b_11_0"))))
        .map(ObjectStore.Item::name)
        .containsExactlyInAnyOrder("b_09_0", "b_10_0", "b_11_0");
    assertThat(store.find("changes", new TreeSet<>(List.of("a_09_0")))).hasSize(1);
  }

  BackupWriter begin() {
    now = now.plus(Duration.ofDays(1));
    return catalog.begin(notice -> {
      throw new AssertionError(notice);
    });
  }

  Backup take(String cluster, String... contents) {
    try (BackupWriter writer = begin()) {
      Backup backup =
          describe(writer, cluster, Stream.of(contents).map(each -> upload(writer, each)).toList());
      writer.commit(backup);
      return backup;
    }
  }

  Backup describe(BackupWriter writer, String cluster, List<Backup.File> files) {
    Backup.Shard shard = new Backup.Shard(2, ByteString.EMPTY, ByteString.EMPTY, 7, "n1", files);
    return new Backup(
        writer.newId(now),
        now,
        "configured",
        cluster,
        3,
        List.of(shard),
        ByteString.fromHex("00ff"));
  }

  static Backup.File upload(BackupWriter writer, String content) {
    return upload(writer, "_" + content, content.getBytes(UTF_8));
  }

  public static Backup.File upload(BackupWriter writer, String name, byte[] content) {
    Backup.File file = file(name, content);
    try (BackupWriter.Upload upload = writer.upload(file)) {
      upload.write(content, 0, content.length);
      assertThat(upload.finish()).isTrue();
    }
    return file;
  }

  static Backup.File file(String name, byte[] content) {
    return new Backup.File(
        name, content.length, HexFormat.of().formatHex(Sha256.start().digest(content)));
  }

  List<String> problems(Backup backup) {
    return new Verification(catalog, bytes -> {}).problems(backup.id());
  }
}
