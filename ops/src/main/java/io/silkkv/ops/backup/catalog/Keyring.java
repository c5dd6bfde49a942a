package io.silkkv.ops.backup.catalog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The keys that open a destination. It is encrypted from its first backup, or never. Public methods
 * fail with {@link OpsException}. Thread-safe.
 *
 * <pre>
 * backups/SECRET_KEY.key   a {@link DataKeys}, wrapped by one {@link BackupKey}; both by their ids
 * </pre>
 *
 * They lie beside the descriptions, so that no copy of those lacks them. Two first backups may each
 * create a secret. Both stay, and readers try both.
 */
public final class Keyring {
  private static final Pattern NAME = Pattern.compile("([0-9a-f-]{36})_([0-9a-f]{8})\\.key");
  private static final int MAX_OBJECT_BYTES = 64 << 10;

  private final BackupCatalog catalog;
  private final @Nullable BackupKey key;

  /** As of the last listing; null before the first. */
  @GuardedBy("this")
  private @Nullable List<Entry> entries;

  @GuardedBy("this")
  private List<DataKeys> secrets = List.of();

  /** Null while a key is given and the destination has no secret yet. */
  @GuardedBy("this")
  private @Nullable Encryption encryption;

  private record Entry(String secretId, String keyId) {
    String path() {
      return BackupCatalog.BACKUPS + "/" + secretId + "_" + keyId + ".key";
    }
  }

  Keyring(BackupCatalog catalog, @Nullable BackupKey key) {
    this.catalog = catalog;
    this.key = key;
  }

  /** Lists the folder of the descriptions, and refuses a key that does not fit it. */
  synchronized List<String> list() throws IOException {
    List<String> names =
        catalog.store().list(BackupCatalog.BACKUPS).stream()
            .map(ObjectStore.Item::name)
            .sorted()
            .toList();
    List<Entry> found =
        names.stream()
            .map(NAME::matcher)
            .filter(Matcher::matches)
            .map(name -> new Entry(name.group(1), name.group(2)))
            .toList();
    if (key == null) {
      if (!found.isEmpty()) {
        throw new OpsException(
            ExitCode.DENIED, catalog + " is encrypted; give its key with --encryption-key-file");
      }
      encryption = Encryption.NONE;
    } else if (found.isEmpty()) {
      if (encryption != null
          || names.stream().anyMatch(BackupCatalog.DESCRIPTION.asMatchPredicate())) {
        throw notEncrypted();
      }
    } else if (!found.equals(entries)) {
      unlock(found, key);
    }
    entries = found;
    return names;
  }

  @GuardedBy("this")
  private void unlock(List<Entry> found, BackupKey given) throws IOException {
    List<DataKeys> opened = new ArrayList<>();
    try {
      for (Entry entry : found) {
        if (entry.keyId().equals(given.id())) {
          try (InputStream in = catalog.store().open(entry.path())) {
            opened.add(DataKeys.unwrap(entry.secretId(), in.readNBytes(MAX_OBJECT_BYTES), given));
          }
        }
      }
      if (opened.isEmpty()) {
        throw new OpsException(
            ExitCode.DENIED,
            given
                + " is the wrong key for "
                + catalog
                + ", which opens with key "
                + String.join(" or ", keyIds(found)));
      }
      encryption = new TinkEncryption(catalog.toString(), opened);
      secrets = opened;
    } catch (GeneralSecurityException e) {
      throw new OpsException(
          ExitCode.DENIED,
          given
              + " does not open "
              + catalog
              + "/"
              + new Entry("*", given.id()).path()
              + " ("
              + e.getMessage()
              + "); try another copy of the two files, or another key",
          e);
    }
  }

  private OpsException notEncrypted() {
    return new OpsException(
        ExitCode.DENIED,
        catalog
            + " is not encrypted, or has lost its backups/*.key; encrypted backups need a destination of their own");
  }

  synchronized Encryption encryption() throws IOException {
    if (encryption == null) {
      var _ = list();
    }
    if (encryption == null) {
      throw notEncrypted();
    }
    return encryption;
  }

  /** Before a write: gives a new destination its secret, if there is a key. */
  synchronized void establish() throws IOException {
    var _ = list();
    if (encryption != null || key == null) {
      return;
    }
    if (catalog.store().list(BackupCatalog.FILES).isEmpty()) {
      try {
        store(DataKeys.generate(), key);
      } catch (GeneralSecurityException e) {
        throw new IOException("cannot create its secret", e);
      }
    }
    // Files are those of an interrupted plain backup, unless another command was quicker.
    var unusedEncryption = encryption();
  }

  private void store(DataKeys secret, BackupKey wrapper)
      throws IOException, GeneralSecurityException {
    catalog.store().put(new Entry(secret.id(), wrapper.id()).path(), secret.wrap(wrapper));
  }

  /** The ids of the keys that open the destination. */
  public synchronized List<String> keyIds() {
    return keyIds(current());
  }

  private static List<String> keyIds(List<Entry> entries) {
    return entries.stream().map(Entry::keyId).distinct().sorted().toList();
  }

  /** Lets another key open the destination too. May be repeated. */
  public synchronized void add(BackupKey another) {
    var _ = current();
    refuseOwn(another.id());
    try {
      for (DataKeys secret : secrets) {
        store(secret, another);
      }
    } catch (IOException e) {
      throw catalog.failure("write to", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has AES-GCM", e);
    }
  }

  /** Removes a key other than the given one, so that one which works always remains. */
  public synchronized void remove(String keyId) {
    if (!keyIds().contains(keyId)) {
      throw new OpsException(
          ExitCode.NOT_FOUND,
          catalog + " has no key '" + keyId + "'; see 'silkkv backup key list'");
    }
    refuseOwn(keyId);
    try {
      for (DataKeys secret : secrets) {
        catalog.store().delete(new Entry(secret.id(), keyId).path());
      }
    } catch (IOException e) {
      throw catalog.failure("write to", e);
    }
  }

  private void refuseOwn(String keyId) {
    if (key != null && key.id().equals(keyId)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "key "
              + keyId
              + " is that of --encryption-key-file; open the destination with another key to change this one");
    }
  }

  @GuardedBy("this")
  private List<Entry> current() {
    var _ = catalog.ids();
    if (entries == null || entries.isEmpty()) {
      throw new OpsException(ExitCode.NOT_FOUND, "there is no encrypted backup in " + catalog);
    }
    return entries;
  }
}
