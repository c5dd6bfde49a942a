package io.silkkv.router.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads PEM files (RFC 7468). Text between blocks and blocks of other kinds are skipped, so one
 * file may hold both chain and key. Failures are {@link CredentialFileException}s.
 */
public final class Pem {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
  private static final byte[] RSA_OID = HexFormat.of().parseHex("06092a864886f70d010101");
  private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");
  private static final byte[] NULL = HexFormat.of().parseHex("0500");

  private record Block(String label, String body) {
    byte[] der() {
      return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
    }
  }

  private Pem() {}

  /** The certificates of a chain or a bundle, in order; at least one. */
  public static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> found = new ArrayList<>();
    for (Block block : blocks(file, "CERTIFICATE")) {
      try {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        found.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.der())));
      } catch (CertificateException | IllegalArgumentException e) {
        throw new CredentialFileException(
            file, "certificate " + (found.size() + 1) + " is damaged: " + e.getMessage());
      }
    }
    return List.copyOf(found);
  }

  /** The first private key: RSA or EC, unencrypted, as PKCS#8, PKCS#1 or SEC1. */
  public static PrivateKey privateKey(Path file) {
    Block block = blocks(file, "PRIVATE KEY").get(0);
    if (block.label().startsWith("ENCRYPTED") || block.body().contains(",ENCRYPTED")) {
      throw new CredentialFileException(file, "the key is encrypted; decrypt it with openssl pkey");
    }
    for (String algorithm : List.of("EC", "RSA")) {
      try {
        return KeyFactory.getInstance(algorithm)
            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8(block)));
      } catch (GeneralSecurityException
          | IllegalArgumentException
          | IndexOutOfBoundsException
          | BufferUnderflowException e) {
        // Not of this algorithm, or damaged. The parser's message could quote the key.
      }
    }
    throw new CredentialFileException(file, "the key is damaged, or neither RSA nor EC");
  }

  private static List<Block> blocks(Path file, String kind) {
    String text = Reloading.read(file);
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    while (begin.find()) {
      String label = begin.group(1);
      int end = text.indexOf("-----END " + label + "-----", begin.end());
      if (end < 0) {
        throw new CredentialFileException(file, "truncated: BEGIN " + label + " has no END line");
      }
      if (label.endsWith(kind)) {
        blocks.add(new Block(label, text.substring(begin.end(), end)));
      }
    }
    if (blocks.isEmpty()) {
      throw new CredentialFileException(file, "expected a PEM file with BEGIN " + kind);
    }
    return blocks;
  }

  /** The JDK reads PKCS#8 only, which wraps the other two forms. */
  private static byte[] pkcs8(Block block) {
    byte[] key = block.der();
    return switch (block.label()) {
      case "RSA PRIVATE KEY" -> wrap(RSA_OID, NULL, key);
      case "EC PRIVATE KEY" -> wrap(EC_OID, curve(key), key);
      default -> key;
    };
  }

  private static byte[] wrap(byte[] algorithm, byte[] parameters, byte[] key) {
    return der(SEQUENCE, VERSION_0, der(SEQUENCE, algorithm, parameters), der(OCTET_STRING, key));
  }

  /** Of {@code SEQUENCE(version, secret, [0] curve, ...)}. */
  private static byte[] curve(byte[] sec1) {
    ByteBuffer fields = next(ByteBuffer.wrap(sec1));
    next(fields);
    next(fields);
    ByteBuffer curve = next(fields);
    byte[] oid = new byte[curve.remaining()];
    curve.get(oid);
    return oid;
  }

  /** Consumes one DER element and returns its content. */
  private static ByteBuffer next(ByteBuffer in) {
    in.get();
    int first = in.get() & 0xff;
    int length = first < 0x80 ? first : 0;
    for (int more = first - 0x80; more > 0; more--) {
      length = (length << 8) | (in.get() & 0xff);
    }
    ByteBuffer content = in.slice(in.position(), length);
    in.position(in.position() + length);
    return content;
  }

  /** An element of less than 64 KiB. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
