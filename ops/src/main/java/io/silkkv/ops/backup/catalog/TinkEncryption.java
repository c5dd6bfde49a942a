package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.prf.PrfSet;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Encrypts each object with its path as associated data. A file is named by an HMAC of its SHA-256,
 * so that backups share it, and nobody can test whether it holds a guessed content.
 */
final class TinkEncryption implements Encryption {
  private static final int NAME_BYTES = 32;
  private static final int BUFFER_BYTES = 256 << 10;

  private final String location;
  private final List<String> secretIds;
  private final List<PrfSet> names = new ArrayList<>();
  private final StreamingAead streams;

  /**
   * @param location of the destination, for messages
   * @param secrets at least one
   */
  TinkEncryption(String location, List<DataKeys> secrets) throws GeneralSecurityException {
    this.location = location;
    this.secretIds = secrets.stream().map(DataKeys::id).toList();
    KeysetHandle.Builder all = KeysetHandle.newBuilder();
    for (DataKeys secret : secrets) {
      all.addEntry(KeysetHandle.importKey(secret.streams().getPrimary().getKey()).withRandomId());
      names.add(secret.names().getPrimitive(RegistryConfiguration.get(), PrfSet.class));
    }
    all.getAt(0).makePrimary();
    this.streams = all.build().getPrimitive(RegistryConfiguration.get(), StreamingAead.class);
  }

  @Override
  public List<String> secretIds() {
    return secretIds;
  }

  @Override
  public List<String> fileNames(String sha256) {
    return names.stream().map(hmac -> name(hmac, sha256)).toList();
  }

  private static String name(PrfSet hmac, String sha256) {
    try {
      return HexFormat.of().formatHex(hmac.computePrimary(sha256.getBytes(UTF_8), NAME_BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HMAC-SHA256", e);
    }
  }

  @Override
  public long storedBytes(long plainBytes) {
    return DataKeys.storedBytes(plainBytes);
  }

  @Override
  public OutputStream encrypting(String path, OutputStream stored) throws IOException {
    try {
      return streams.newEncryptingStream(
          new BufferedOutputStream(stored, BUFFER_BYTES), path.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt " + path, e);
    }
  }

  @Override
  public InputStream decrypting(String path, InputStream stored) throws IOException {
    // Tink reports any IOException as a wrong ciphertext, but an outage of the store is no damage.
    InputStream source =
        new Translated(
            stored,
            failure -> {
              throw new UncheckedIOException(failure);
            });
    try {
      return new Translated(
          streams.newDecryptingStream(
              new BufferedInputStream(source, BUFFER_BYTES), path.getBytes(UTF_8)),
          failure ->
              new DamagedException(
                  location
                      + "/"
                      + path
                      + " fails authentication: it was changed, cut short or swapped"));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot decrypt " + path, e);
    }
  }

  /** Replaces the checked failures of a stream, and unwraps its unchecked ones. */
  private static final class Translated extends InputStream {
    private final InputStream in;
    private final UnaryOperator<IOException> translation;

    Translated(InputStream in, UnaryOperator<IOException> translation) {
      this.in = in;
      this.translation = translation;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int from, int count) throws IOException {
      try {
        return in.read(target, from, count);
      } catch (IOException e) {
        throw translation.apply(e);
      } catch (UncheckedIOException e) {
        throw Objects.requireNonNull(e.getCause());
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
