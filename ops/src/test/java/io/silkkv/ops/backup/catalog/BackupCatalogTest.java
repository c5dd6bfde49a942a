package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.ops.backup.store.DirectoryStore;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.input.BrokenInputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupCatalogTest extends CatalogContract {
  @TempDir Path dir;

  @Override
  protected ObjectStore emptyStore() {
    return new DirectoryStore(dir);
  }

  @Test
  void retentionCountsEachClusterByItself() {
    List<String> ids = Stream.of("a", "a", "b", "b", "b").map(name -> take(name).id()).toList();
    assertThat(new Retention(2, Duration.ZERO).expired(catalog, List.of(), notice -> {}))
        .containsExactly(ids.get(2));
    assertThat(new Retention(1, Duration.ofHours(36)).expired(catalog, List.of(), notice -> {}))
        .containsExactly(ids.get(0), ids.get(2));
    assertThat(new Retention(2, Duration.ZERO).expired(catalog, List.of(ids.get(4)), notice -> {}))
        .isEmpty();
  }

  @Test
  void retentionKeepsTheNewestBackupThatIsComplete() throws IOException {
    Backup older = take("c", "older");
    take("c", "complete");
    Backup newest = take("c", "lost");
    store.delete("files/" + newest.files().get(0).sha256());

    assertThat(new Retention(1, Duration.ZERO).expired(catalog, List.of(), notice -> {}))
        .containsExactly(older.id());
  }

  @Test
  void retentionKeepsTheNewestBackupWithoutKnownDamage() throws IOException {
    take("c", "intact");
    Backup newest = take("c", "rotten");
    rot(newest.files().get(0));
    assertThat(problems(newest)).hasSize(1);

    assertThat(new Retention(1, Duration.ZERO).expired(catalog, List.of(), notice -> {})).isEmpty();
  }

  @Test
  void aBackupDoesNotCommitOnAFileThatIsFoundDamagedMeanwhile() throws IOException {
    Backup old = take("c", "reused");
    try (BackupWriter writer = begin()) {
      rot(old.files().get(0));
      assertThat(problems(old)).hasSize(1);
      assertThatThrownBy(() -> writer.commit(describe(writer, "c", old.files())))
          .hasMessageContaining("found damaged during the backup");
    }
    assertThat(catalog.ids()).containsExactly(old.id());
  }

  @Test
  void aMarkEndsWhenItsFileIsRepairedOrPruned() throws IOException {
    Backup backup = take("c", "one", "two", "six");
    for (Backup.File file : backup.files()) {
      rot(file);
    }
    assertThat(problems(backup)).hasSize(3);

    store.put("files/" + backup.files().get(0).sha256(), "one".getBytes(UTF_8));
    assertThatThrownBy(() -> catalog.checkComplete(backup)).hasMessageContaining("checksum");
    assertThat(catalog.marked()).hasSize(2);
    store.put("files/" + backup.files().get(1).sha256(), "two".getBytes(UTF_8));
    assertThat(problems(backup)).hasSize(1);
    assertThat(catalog.marked()).hasSize(1);
    assertThat(new Pruning(catalog, List.of(backup.id())).run()).isPresent();
    assertThat(catalog.marked()).isEmpty();
  }

  @Test
  void aReaderWhoMayNotWriteReadsAllAndSaysWhatItCannotMark() throws IOException {
    Backup backup = take("c", "rotten", "fine");
    rot(backup.files().get(0));
    catalog =
        through((method, arguments) -> {
          if (method.getName().matches("put|draft|delete")) {
            throw new AccessDeniedException("read-only");
          }
          return method.invoke(store, arguments);
        });

    assertThat(problems(backup))
        .singleElement()
        .asString()
        .contains("has a wrong checksum, and cannot be marked", "move it away");
  }

  @Test
  void aBadSectorIsDamage() {
    Backup backup = take("c", "unreadable");
    catalog =
        through((method, arguments) ->
            method.getName().equals("open") && arguments[0].toString().startsWith("files/")
                ? new BrokenInputStream(() -> new IOException("Input/output error")) {
                  @Override
                  public void close() {}
                }
                : method.invoke(store, arguments));

    assertThat(problems(backup)).singleElement().asString().contains("cannot be read");
    assertThat(catalog.marked()).hasSize(1);
  }

  @Test
  void aDestinationThatHasGoneIsNeitherEmptyNorWrittenTo(@TempDir Path away) throws IOException {
    Backup before = take("c", "one");
    try (BackupWriter running = begin()) {
      Files.move(dir, away.resolve("share"));
      Files.createDirectory(dir);

      for (ThrowingCallable use :
          List.<ThrowingCallable>of(
              catalog::ids,
              () -> catalog.read(before.id()),
              () -> catalog.checkComplete(before),
              () -> problems(before),
              () -> catalog.archive().points(),
              () -> new Pruning(catalog, List.of()).run(),
              () -> take("c", "two"),
              () -> running.commit(before))) {
        assertThatThrownBy(use)
            .hasMessageContaining("unmounted, emptied or replaced")
            .isInstanceOfSatisfying(
                OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.UNAVAILABLE));
      }
    }
    assertThat(dir).isEmptyDirectory();

    Files.delete(dir);
    Files.move(away.resolve("share"), dir);
    Backup after = take("c", "two");
    assertThat(catalog.ids()).containsExactly(before.id(), after.id());
  }

  @Test
  void aDestinationWithoutAMarkerIsKnownByItsBackupsUntilItGetsOne() throws IOException {
    Backup old = take("c", "one");
    assertThat(catalog.markers()).singleElement().asString().matches("\\.marker-[0-9a-f-]{36}");
    store.delete("backups/" + catalog.markers().get(0));
    BackupCatalog reader = BackupCatalog.at(dir);
    assertThat(reader.markers()).isEmpty();

    Path description = dir.resolve(BackupCatalog.descriptionPath(old.id()));
    Files.move(description, dir.resolve("aside"));
    assertThatThrownBy(reader::ids).hasMessageContaining("unmounted");
    Files.move(dir.resolve("aside"), description);
    reader.establish();
    assertThat(BackupCatalog.at(dir).markers()).hasSize(1).isEqualTo(reader.markers());
  }

  @Test
  void aBackupDoesNotCountOnArchivedFiles() {
    Backup.File file = take("c", "frozen").files().get(0);
    ObjectStore.Item frozen = new ObjectStore.Item(file.sha256(), file.bytes(), now, true);
    catalog =
        through((method, arguments) ->
            method.getName().equals("list") && arguments[0].equals("files")
                ? List.of(frozen)
                : method.invoke(store, arguments));

    try (BackupWriter writer = begin()) {
      assertThat(writer.has(file)).isFalse();
    }
  }

  @Test
  void anUnreadableDescriptionStopsPruneUntilItIsNamed() throws IOException {
    Backup old = take("c", "one");
    Backup broken = take("c", "two");
    store.put(BackupCatalog.descriptionPath(broken.id()), new byte[0]);
    assertThat(catalog.history().unreadable()).containsOnlyKeys(broken.id());
    assertThat(catalog.latestOf("c")).contains(old);
    assertThatThrownBy(new Pruning(catalog, List.of(old.id()))::run)
        .hasMessageContaining("--backup " + broken.id());
    assertThat(new Pruning(catalog, List.of(broken.id())).run())
        .contains(new Pruning.Garbage(1, 3));
    assertThat(problems(old)).isEmpty();
  }

  @Test
  void aBackupThatStallsWhileAPruneTakesItsFilesDoesNotCommit() {
    BackupCatalog other = catalog;
    catalog =
        intercepted(call -> {
          if (call.matches("put.backups/.*json.*")) {
            age("locks");
            assertThat(new Pruning(other, List.of()).run()).contains(new Pruning.Garbage(1, 4));
          }
        });
    assertThatThrownBy(() -> take("c", "lost")).hasMessageContaining("deleted during the backup");
    assertThat(catalog.ids()).isEmpty();
  }

  @Test
  void aPruneThatStallsDeletesNoMoreFiles() throws IOException {
    Backup old = take("c", "one", "two");
    BackupCatalog stalling =
        intercepted(call -> {
          if (call.startsWith("delete[files/")) {
            now = now.plus(BackupLock.EXPIRY);
          }
        });
    assertThatThrownBy(new Pruning(stalling, List.of(old.id()))::run)
        .hasMessageContaining("not renewed");
    assertThat(store.list("files")).hasSize(1);
  }

  @Test
  void pruneRemovesWhatAKilledBackupLeft() throws IOException {
    store.put("locks/BACKUP-" + new UUID(1, 2), new byte[1]);
    Files.createFile(dir.resolve("drafts/1.silkkv-draft"));
    age("locks");
    age("drafts");
    assertThat(new Pruning(catalog, List.of()).run()).isPresent();
    assertThat(dir.resolve("locks")).isEmptyDirectory();
    assertThat(dir.resolve("drafts")).isEmptyDirectory();
  }

  @Test
  void aLockThatIsDatedInTheFutureExpiresLikeAnyOther() throws IOException {
    String killed = "locks/BACKUP-" + new UUID(1, 2);
    store.put(killed, new byte[0]);
    FileTime written = Files.getLastModifiedTime(dir.resolve(killed));
    Instant tomorrow = written.toInstant().plus(Duration.ofDays(1));
    Files.setLastModifiedTime(dir.resolve(killed), FileTime.from(tomorrow));

    assertThat(new Pruning(catalog, List.of()).run()).isEmpty();
    assertThat(Files.getLastModifiedTime(dir.resolve(killed)).toInstant())
        .isBefore(tomorrow.minus(Duration.ofHours(23)));
  }

  @Test
  void everyListedBackupIsIntactAtEachStepOfBackupAndPrune() {
    Backup old = take("c", "shared", "old");
    BackupCatalog plain = catalog;
    catalog =
        intercepted(call ->
            assertThat(plain.ids())
                .isNotEmpty()
                .flatMap(new Verification(plain, bytes -> {})::problems)
                .isEmpty());
    Backup next = take("c", "shared", "new");
    assertThat(new Pruning(catalog, List.of(old.id())).run()).isPresent();
    assertThat(catalog.ids()).containsExactly(next.id());
  }

  private void age(String folder) {
    for (var file : dir.resolve(folder).toFile().listFiles()) {
      assertThat(file.setLastModified(1_000)).isTrue();
    }
  }

  private BackupCatalog intercepted(Consumer<String> before) {
    Thread test = Thread.currentThread();
    return through((method, arguments) -> {
      if (Thread.currentThread().equals(test)) {
        before.accept(method.getName() + Arrays.toString(arguments));
      }
      return method.invoke(store, arguments);
    });
  }

  private interface Calls {
    Object answer(Method method, Object[] arguments)
        throws IOException, ReflectiveOperationException;
  }

  private BackupCatalog through(Calls calls) {
    Object proxy =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ObjectStore.class},
            (self, method, arguments) -> {
              try {
                return calls.answer(method, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
    return new BackupCatalog((ObjectStore) proxy, () -> now);
  }
}
