package io.silkkv.ops.certs;

import io.silkkv.ops.base.AtomicFiles;
import java.io.IOException;
import java.nio.file.Path;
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
    AtomicFiles.write(file, text, "rw-r--r--");
  }

  static void write(Path file, PrivateKey key) throws IOException {
    AtomicFiles.write(file, block("PRIVATE KEY", key.getEncoded()), "rw-------");
  }

  private static String block(String label, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
