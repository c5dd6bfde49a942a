package io.silkkv.ops.certs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** Replaces PEM files atomically, because running nodes and clients read them. */
final class PemWriter {
  private PemWriter() {}

  static void write(Path file, List<X509Certificate> certificates)
      throws IOException, CertificateEncodingException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      text.append(block("CERTIFICATE", certificate.getEncoded()));
    }
    replace(file, text, "rw-r--r--");
  }

  static void write(Path file, PrivateKey key) throws IOException {
    replace(file, block("PRIVATE KEY", key.getEncoded()), "rw-------");
  }

  private static String block(String label, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  private static void replace(Path file, CharSequence text, String mode) throws IOException {
    Path directory = file.resolveSibling(".");
    // Only its owner can read a temporary file.
    Path draft = Files.createTempFile(directory, ".", ".new");
    try {
      Files.writeString(draft, text, StandardOpenOption.SYNC);
      Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(mode));
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
    try (FileChannel entries = FileChannel.open(directory)) {
      entries.force(true);
    }
  }
}
