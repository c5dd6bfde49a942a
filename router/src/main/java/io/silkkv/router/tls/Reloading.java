package io.silkkv.router.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * A value that is reloaded when its files change. While they are broken, the last good one stays.
 * Thread-safe.
 */
final class Reloading<T> {
  private static final int FILE_BYTES = 1 << 20;

  private final List<Path> files;
  private final Supplier<T> loader;
  private volatile T current;

  /** Compared, since a swapped symlink or a copy may keep the mtime. Guarded by this. */
  private List<String> contents;

  /**
   * @throws CredentialFileException also from the loader
   */
  Reloading(List<Path> files, Supplier<T> loader) {
    this.files = files;
    this.loader = loader;
    this.contents = files.stream().map(Reloading::read).toList();
    this.current = loader.get();
  }

  T current() {
    return current;
  }

  /**
   * @return whether the value changed
   * @throws CredentialFileException when the files are broken
   */
  synchronized boolean reload() {
    List<String> found = files.stream().map(Reloading::read).toList();
    if (found.equals(contents)) {
      return false;
    }
    current = loader.get();
    contents = found;
    return true;
  }

  /** The value after an attempt to reload. */
  T latest() {
    try {
      reload();
    } catch (CredentialFileException halfWritten) {
      // The last good value stays. If that is no longer valid, the handshake says so.
    }
    return current;
  }

  /** Any bytes are text here, so that a file of the wrong kind gets a clear message. */
  static String read(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new CredentialFileException(file, "not a regular file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES + 1);
      if (bytes.length > FILE_BYTES) {
        throw new CredentialFileException(file, "larger than 1 MiB; check the path");
      }
      // Some editors begin a file with a byte order mark.
      return new String(bytes, StandardCharsets.UTF_8).replaceFirst("^\\x{FEFF}", "");
    } catch (NoSuchFileException e) {
      throw new CredentialFileException(file, "no such file");
    } catch (AccessDeniedException e) {
      throw new CredentialFileException(file, "permission denied; check its owner and mode");
    } catch (IOException e) {
      throw new CredentialFileException(file, "cannot read: " + e.getMessage());
    }
  }
}
