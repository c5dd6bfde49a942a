package io.silkkv.ops.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.ops.backup.store.DirectoryStore;
import io.silkkv.ops.backup.store.OutageException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptionTest {
  @TempDir Path dir;
  private Path root;
  private BackupKey key;
  private BackupCatalog catalog;

  @BeforeEach
  void open() {
    root = dir.resolve("destination");
    key = BackupKey.create(dir.resolve("key"));
    catalog = with(key);
  }

  @Test
  void filesOfEverySizeComeBackAndAreNotCopiedTwice() throws IOException {
    Backup backup = take(catalog, 0, 1, 4039, 4040, 4041, 8120, 8121, 600_000);

    BackupCatalog again = with(BackupKey.read(dir.resolve("key")));
    assertThat(again.read(backup.id())).isEqualTo(backup);
    assertThat(problems(again, backup)).isEmpty();
    try (BackupWriter next = again.begin(notice -> {})) {
      assertThat(backup.files()).allMatch(next::has);
    }
    assertThat(objects().toString())
        .doesNotContain(backup.files().stream().map(Backup.File::sha256).toList());
    Backup small = take(again, 1);
    assertThat(new Pruning(again, List.of(backup.id())).run().orElseThrow().files()).isEqualTo(7);
    assertThat(problems(again, small)).isEmpty();
  }

  @Test
  void aChangedCutOrSwappedFileIsDamage() throws IOException {
    Backup backup = take(catalog, 10_000, 10_001);
    Path file = root.resolve(catalog.paths(backup.files().get(0)).get(0));
    byte[] whole = Files.readAllBytes(file);
    byte[] flipped = whole.clone();
    flipped[9_000] ^= 1;
    byte[] other = Files.readAllBytes(root.resolve(catalog.paths(backup.files().get(1)).get(0)));

    for (byte[] bad :
        List.of(
            flipped, Arrays.copyOf(whole, 8192), Arrays.copyOf(whole, 40), new byte[0], other)) {
      Files.write(file, bad);
      assertThat(problems(catalog, backup))
          .singleElement()
          .asString()
          .contains(file + " fails authentication");
      try (BackupWriter next = catalog.begin(notice -> {})) {
        assertThat(backup.files()).map(next::has).containsExactly(false, true);
      }
    }
  }

  @Test
  void aSwappedDescriptionIsDamageWithOrWithoutAKey() throws IOException {
    for (BackupCatalog each : List.of(catalog, BackupCatalog.at(dir.resolve("plain")))) {
      Backup first = take(each, 1);
      Backup second = take(each, 2);
      try (InputStream in = each.store().open(BackupCatalog.descriptionPath(first.id()))) {
        each.store().put(BackupCatalog.descriptionPath(second.id()), in.readAllBytes());
      }
      assertThat(each.history().unreadable()).containsOnlyKeys(second.id());
    }
  }

  @Test
  void anOutageIsNoDamage() throws IOException {
    var _ = take(catalog, 1);
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new OutageException("reset", new IOException());
          }

          @Override
          public int read(byte[] target, int from, int count) throws IOException {
            return read();
          }
        };

    assertThatThrownBy(catalog.keyring().encryption().decrypting("files/a", broken)::readAllBytes)
        .isInstanceOf(OutageException.class);
  }

  @Test
  void aWrongOrMissingKeyIsNamedAndChangesNothing() throws IOException {
    Backup backup = take(catalog, 1);
    Map<Path, String> before = objects();

    assertDenied(with(null), backup, "give its key with --encryption-key-file");
    assertDenied(with(BackupKey.create(dir.resolve("other"))), backup, "is the wrong key");

    assertThat(objects()).isEqualTo(before);
    assertThatThrownBy(() -> BackupKey.create(dir.resolve("key"))).hasMessageContaining("exists");
    assertThatThrownBy(() -> BackupKey.read(Files.writeString(dir.resolve("text"), "hunter2")))
        .hasMessageContaining("is damaged")
        .hasNoCause();
  }

  @Test
  void plainAndEncryptedBackupsDoNotMix() throws IOException {
    Backup plain = take(with(null), 1);
    assertDenied(catalog, plain, "is not encrypted");

    root = dir.resolve("encrypted");
    BackupCatalog encrypted = with(key);
    var _ = take(encrypted, 1);
    encrypted
        .store()
        .put(
            BackupCatalog.descriptionPath(plain.id()),
            Description.encode(plain, false, Encryption.NONE));
    assertThatThrownBy(() -> encrypted.read(plain.id())).hasMessageContaining("is not encrypted");
  }

  @Test
  void aKeyIsReplacedButNeverTheLast() {
    Backup backup = take(catalog, 1);
    BackupKey next = BackupKey.create(dir.resolve("next"));
    assertThatThrownBy(() -> catalog.keyring().remove(key.id()))
        .hasMessageContaining("another key");

    catalog.keyring().add(next);
    with(next).keyring().remove(key.id());

    assertThat(with(next).keyring().keyIds()).containsExactly(next.id());
    assertThat(problems(with(next), backup)).isEmpty();
    assertDenied(with(key), backup, "is the wrong key");
  }

  @Test
  void twoFirstBackupsThatEachMadeASecretBothStayReadable() throws IOException {
    Backup first = take(catalog, 1, 2);
    root = dir.resolve("racing");
    Backup second = take(with(key), 1, 3);
    for (Path object : objects().keySet()) {
      catalog.store().put(root.relativize(object).toString(), Files.readAllBytes(object));
    }

    assertThat(new Pruning(catalog, List.of()).run()).contains(new Pruning.Garbage(0, 0));
    assertThat(problems(catalog, first)).isEmpty();
    assertThat(problems(catalog, second)).isEmpty();
  }

  private static void assertDenied(BackupCatalog locked, Backup backup, String why) {
    List<Supplier<?>> uses =
        List.of(
            locked::history,
            () -> locked.read(backup.id()),
            () -> locked.begin(notice -> {}),
            locked.archive()::begin,
            new Pruning(locked, List.of(backup.id()))::run);
    for (Supplier<?> use : uses) {
      assertThatThrownBy(use::get)
          .hasMessageContaining(why)
          .isInstanceOfSatisfying(
              OpsException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.DENIED));
    }
  }

  private BackupCatalog with(BackupKey given) {
    return new BackupCatalog(new DirectoryStore(root), InstantSource.fixed(Instant.EPOCH), given);
  }

  private Map<Path, String> objects() throws IOException {
    Map<Path, String> objects = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        objects.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return objects;
  }

  private static Backup take(BackupCatalog into, int... sizes) {
    try (BackupWriter writer = into.begin(notice -> {})) {
      List<Backup.File> files =
          IntStream.of(sizes)
              .mapToObj(size -> CatalogContract.upload(writer, "f" + size, new byte[size]))
              .toList();
      var shard = new Backup.Shard(2, ByteString.EMPTY, ByteString.EMPTY, 7, "n1", files);
      Instant taken = Instant.ofEpochSecond(IntStream.of(sizes).sum());
      var backup =
          new Backup(writer.newId(taken), taken, "c", "c", 3, List.of(shard), ByteString.EMPTY);
      writer.commit(backup);
      return backup;
    }
  }

  private static List<String> problems(BackupCatalog in, Backup backup) {
    return new Verification(in, bytes -> {}).problems(backup.id());
  }
}
