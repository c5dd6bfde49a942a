package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.DirectoryStore;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.CommandRuntime;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.input.ProxyInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The backups of a destination. Public methods fail with {@link OpsException}. Thread-safe.
 *
 * <pre>
 * backups/ID.json   a {@link Description}; written last, so a backup is complete or absent
 * files/SHA256      a file of any number of backups; see also {@link TinkEncryption}
 * locks/NAME        a {@link BackupLock}
 * ID                see {@link BackupIds}
 * </pre>
 *
 * {@link MarkedStore}, {@link Keyring}, {@link DamageMarks} and {@link Archive} have the other
 * objects.
 */
public final class BackupCatalog implements AutoCloseable {
  static final String BACKUPS = "backups";
  static final String FILES = "files";
  static final Pattern DESCRIPTION = Pattern.compile("(" + BackupIds.PATTERN + ")\\.json");
  private static final int BUFFER_BYTES = 256 << 10;

  /** Java tells this error only by its text. */
  private static final String EIO = "Input/output error";

  private final MarkedStore store;
  private final CommandRuntime runtime;
  private final Keyring keyring;
  private final DamageMarks marks;

  /** A backup without its list of files. */
  public record Summary(
      String id,
      Instant taken,
      String clusterId,
      String incarnationId,
      int shards,
      long bytes,
      RangeSequences sequences,
      Duration spacing) {}

  /** Takes over the store of a destination that is not encrypted. */
  public BackupCatalog(ObjectStore store, InstantSource clock) {
    this(store, clock, null);
  }

  /** With a key, it neither writes nor trusts anything plain. */
  public BackupCatalog(ObjectStore store, InstantSource clock, @Nullable BackupKey key) {
    this(store, CommandRuntime.of(clock), key);
  }

  public BackupCatalog(ObjectStore store, CommandRuntime runtime, @Nullable BackupKey key) {
    this.store = new MarkedStore(store);
    this.runtime = runtime;
    this.keyring = new Keyring(this, key);
    this.marks = new DamageMarks(this.store);
  }

  public static BackupCatalog at(Path directory) {
    return new BackupCatalog(new DirectoryStore(directory), InstantSource.system());
  }

  public Keyring keyring() {
    return keyring;
  }

  public Archive archive() {
    return new Archive(this);
  }

  /** In ascending order. {@link #history} tells which is newer. */
  public List<String> ids() {
    try {
      return keyring.list().stream()
          .map(DESCRIPTION::matcher)
          .filter(Matcher::matches)
          .map(name -> name.group(1))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  /** The named backups, which must exist; without names all, which must be at least one. */
  public List<String> select(List<String> named) {
    List<String> ids = ids();
    if (ids.isEmpty()) {
      throw new OpsException(ExitCode.NOT_FOUND, "there is no backup in " + store);
    }
    for (String id : named) {
      if (!ids.contains(id)) {
        throw new OpsException(
            ExitCode.NOT_FOUND, store + " has no backup '" + id + "'; see 'silkkv backup list'");
      }
    }
    return named.isEmpty() ? ids : ids.stream().filter(named::contains).toList();
  }

  /** Reads all descriptions. */
  public BackupHistory history() {
    return historyWithout(List.of());
  }

  BackupHistory historyWithout(List<String> going) {
    List<Summary> backups = new ArrayList<>();
    Map<String, String> unreadable = new TreeMap<>();
    for (String id : ids().stream().filter(each -> !going.contains(each)).toList()) {
      tryRead(id, problem -> unreadable.put(id, problem))
          .map(it ->
              new Summary(
                  id,
                  it.taken(),
                  it.clusterId(),
                  it.incarnationId(),
                  it.shards().size(),
                  it.bytes(),
                  new RangeSequences(it),
                  it.spacing()))
          .ifPresent(backups::add);
    }
    if (!unreadable.isEmpty()) {
      // The others were pruned meanwhile.
      unreadable.keySet().retainAll(ids());
    }
    return new BackupHistory(backups, unreadable, runtime.clock().instant());
  }

  /** The readable backup with the last id among those of an incarnation id. */
  public Optional<Backup> latestOf(String incarnationId) {
    return ids().stream()
        .sorted(Comparator.reverseOrder())
        .flatMap(id -> tryRead(id, problem -> {}).stream())
        .filter(backup -> backup.incarnationId().equals(incarnationId))
        .findFirst();
  }

  public Backup read(String id) {
    try {
      return decode(id);
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  Optional<Backup> tryRead(String id, Consumer<String> damaged) {
    try {
      return Optional.of(decode(id));
    } catch (DamagedException e) {
      damaged.accept(UserFiles.reason(e));
      return Optional.empty();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  private Backup decode(String id) throws IOException {
    String name = store + "/" + descriptionPath(id);
    try (InputStream in = store.open(descriptionPath(id))) {
      return Description.decode(
          name, id, in.readNBytes(Description.MAX_STORED_BYTES), keyring.encryption());
    } catch (NoSuchFileException e) {
      throw missing(descriptionPath(id));
    }
  }

  /** Copies a file to the local disk, and checks it. */
  public void download(Backup.File file, Path target) {
    try (OutputStream out = Files.newOutputStream(target)) {
      copy(file, out);
    } catch (IOException e) {
      throw failure("download " + target + " from", e);
    }
  }

  void copy(Backup.File file, OutputStream out) throws IOException {
    for (String path : paths(file)) {
      if (marks.recording(path, () -> copy(file, path, out))) {
        return;
      }
    }
    throw missing(file);
  }

  /** Returns false if there is no such object. */
  private boolean copy(Backup.File file, String path, OutputStream out) throws IOException {
    MessageDigest digest = Sha256.start();
    long bytes = 0;
    try (InputStream in = open(path)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
        out.write(buffer, 0, read);
        bytes += read;
      }
    } catch (NoSuchFileException e) {
      if (bytes > 0) {
        throw missing(file);
      }
      return false;
    }
    checkSize(path, bytes, file.bytes());
    if (!Sha256.hex(digest).equals(file.sha256())) {
      throw damaged(path, "has a wrong checksum");
    }
    return true;
  }

  /** The plain content of an object. A bad sector is damage; an outage is none. */
  InputStream open(String path) throws IOException {
    InputStream stored =
        new ProxyInputStream(store.open(path)) {
          @Override
          protected void handleIOException(IOException e) throws IOException {
            throw EIO.equals(e.getMessage()) ? damaged(path, "cannot be read: " + EIO) : e;
          }
        };
    return keyring.encryption().decrypting(path, stored);
  }

  /** Checks that all files of a backup exist and have their size. Reads only the marked ones. */
  public void checkComplete(Backup backup) {
    try {
      checkFiles(backup);
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  void checkFiles(Backup backup) throws IOException {
    StoredFiles stored = files();
    for (Backup.File file : backup.files()) {
      ObjectStore.Item item = stored.find(file).orElse(null);
      if (item == null) {
        throw missing(file);
      }
      checkSize(
          FILES + "/" + item.name(), item.bytes(), keyring.encryption().storedBytes(file.bytes()));
      if (stored.isMarked(item)) {
        copy(file, OutputStream.nullOutputStream());
      }
    }
  }

  /** The paths of the files and segments that readers have marked as damaged. */
  public Set<String> marked() {
    try {
      return marks.list();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  private void checkSize(String path, long bytes, long expected) throws DamagedException {
    if (bytes != expected) {
      throw damaged(path, "has " + Plural.of(bytes, "byte") + " instead of " + expected);
    }
  }

  private DamagedException missing(Backup.File file) throws IOException {
    return missing(paths(file).get(0));
  }

  DamagedException missing(String path) {
    return new DamagedException(store + "/" + path + " is missing", true);
  }

  DamagedException damaged(String path, String how) {
    return new DamagedException(store + "/" + path + " " + how);
  }

  /** What tells this destination from others; none before its first write. */
  public List<String> markers() {
    var _ = ids();
    return store.markers();
  }

  /** Before a write: gives a new destination its secret, if there is a key, and its marker. */
  public void establish() {
    // S3 explains a refused listing better than a refused upload.
    var _ = ids();
    try {
      keyring.establish();
      store.mark(runtime::newId);
    } catch (IOException e) {
      throw failure("write to", e);
    }
  }

  /**
   * Starts a backup.
   *
   * @param notices notified when it has to wait for a prune
   */
  public BackupWriter begin(Consumer<String> notices) {
    establish();
    try {
      BackupLock ownLock = BackupLock.take(store, BackupLock.Kind.BACKUP, runtime);
      try {
        ownLock.awaitNoPrune("", notices);
        return new BackupWriter(this, ids(), ownLock, notices);
      } catch (IOException | RuntimeException e) {
        ownLock.close();
        throw e;
      }
    } catch (IOException e) {
      throw failure("write to", e);
    }
  }

  StoredFiles files() throws IOException {
    return new StoredFiles(store.list(FILES), marks.list(), keyring.encryption());
  }

  StoredFiles listFiles() {
    try {
      return files();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  static String descriptionPath(String id) {
    return BACKUPS + "/" + id + ".json";
  }

  /** Where a file may be. A new one goes to the first path. */
  List<String> paths(Backup.File file) throws IOException {
    return keyring.encryption().fileNames(file.sha256()).stream()
        .map(name -> FILES + "/" + name)
        .toList();
  }

  DamageMarks marks() {
    return marks;
  }

  ObjectStore store() {
    return store;
  }

  public CommandRuntime runtime() {
    return runtime;
  }

  OpsException failure(String verb, IOException cause) {
    if (cause instanceof DamagedException) {
      return new OpsException(
          ExitCode.DAMAGED,
          cause.getMessage()
              + "; 'silkkv backup verify' shows which backups are intact, and 'silkkv backup list' which times",
          cause);
    }
    return new OpsException(
        cause instanceof FileSystemException ? ExitCode.BAD_INPUT : ExitCode.UNAVAILABLE,
        "cannot " + verb + " " + store + ": " + UserFiles.reason(cause),
        cause);
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
