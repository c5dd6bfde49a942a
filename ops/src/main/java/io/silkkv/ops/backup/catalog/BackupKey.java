package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.aead.AeadConfig;
import com.google.crypto.tink.aead.PredefinedAeadParameters;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.HexFormat;

/**
 * The key of a key file, which is a Tink keyset in JSON with one AES-256-GCM key. It encrypts only
 * the {@link DataKeys} of a destination. Thread-safe.
 */
public final class BackupKey {
  private static final int MAX_FILE_BYTES = 64 << 10;

  private final Path file;
  private final String id;
  private final Aead cipher;

  private BackupKey(Path file, KeysetHandle keys) throws GeneralSecurityException {
    this.file = file;
    this.id = HexFormat.of().toHexDigits(keys.getPrimary().getId());
    this.cipher = keys.getPrimitive(RegistryConfiguration.get(), Aead.class);
  }

  /** Writes a new key to a file that only its owner may read. Never replaces a file. */
  public static BackupKey create(Path file) {
    try {
      AeadConfig.register();
      KeysetHandle keys =
          KeysetHandle.generateNew(
              PredefinedAeadParameters.AES256_GCM, RegistryConfiguration.get());
      String json =
          TinkJsonProtoKeysetFormat.serializeKeyset(
              keys, RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(file, json, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      try (FileChannel directory = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
        directory.force(true);
      }
      return new BackupKey(file, keys);
    } catch (FileAlreadyExistsException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, file + " exists, and backups may depend on it; name a new file", e);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "cannot write " + file + ": " + UserFiles.reason(e), e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has AES-GCM", e);
    }
  }

  /** Reads a key file, which may be a pipe. */
  public static BackupKey read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      AeadConfig.register();
      String json = new String(in.readNBytes(MAX_FILE_BYTES), UTF_8);
      return new BackupKey(
          file,
          TinkJsonProtoKeysetFormat.parseKeyset(
              json, RegistryConfiguration.get(), InsecureSecretKeyAccess.get()));
    } catch (IOException e) {
      throw UserFiles.unreadable("key file", file, e);
    } catch (GeneralSecurityException | RuntimeException e) {
      // Without the cause, whose message may quote the file.
      throw new OpsException(
          ExitCode.DENIED, file + " is damaged, or is not a file of 'silkkv backup key create'");
    }
  }

  /** Eight hex digits, which are not secret. */
  public String id() {
    return id;
  }

  Aead cipher() {
    return cipher;
  }

  @Override
  public String toString() {
    return "key " + id + " in " + file;
  }
}
