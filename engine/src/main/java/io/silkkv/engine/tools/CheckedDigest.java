package io.silkkv.engine.tools;

import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.sstable.TableChecksums;
import io.silkkv.engine.version.FileNames;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.BooleanSupplier;

/**
 * The SHA-256 of a file of a checkpoint. A table's checksums are checked in the same pass, so that
 * a digest never vouches for damage. Reads are paced as {@link IoClass#TRANSFER}.
 */
public final class CheckedDigest {
  private static final int READ_BYTES = 256 << 10;

  private CheckedDigest() {}

  /** Whether a file is a table. Those never change, and checkpoints share them. */
  public static boolean isTable(Path file) {
    return FileNames.tableNumber(file.getFileName().toString()).isPresent();
  }

  /**
   * Returns lower-case hex.
   *
   * @param stopped asked before each read; ends the call with an {@link InterruptedIOException}
   * @throws io.silkkv.engine.api.CorruptionException when a table is damaged
   */
  public static String of(FileSystem files, Path file, BooleanSupplier stopped) throws IOException {
    try (ReadableFile opened = files.openUncached(file)) {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      InputStream bytes =
          new DigestInputStream(
              new BufferedInputStream(new Bytes(opened, file, stopped), READ_BYTES), sha256);
      if (isTable(file)) {
        TableChecksums.check(files.openUncached(file), file.toString(), bytes, IoClass.TRANSFER);
      }
      bytes.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(sha256.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  private static final class Bytes extends InputStream {
    private final ReadableFile file;
    private final Path path;
    private final BooleanSupplier stopped;
    private long position;

    Bytes(ReadableFile file, Path path, BooleanSupplier stopped) {
      this.path = path;
      this.file = file;
      this.stopped = stopped;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int max) throws IOException {
      if (stopped.getAsBoolean()) {
        throw new InterruptedIOException("nobody waits for the digest");
      }
      if (position == file.size()) {
        return -1;
      }
      int length = (int) Math.min(max, file.size() - position);
      try {
        file.read(position, ByteBuffer.wrap(target, offset, length), IoClass.TRANSFER);
      } catch (ClosedChannelException | InterruptedIOException stopping) {
        throw stopping;
      } catch (IOException e) {
        throw new CorruptionException(path.toString(), position, "it cannot be read: " + e);
      }
      position += length;
      return length;
    }
  }
}
