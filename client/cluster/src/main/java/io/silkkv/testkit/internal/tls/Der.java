package io.silkkv.testkit.internal.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.HexFormat;

/** Encodes the few values of ASN.1 that a certificate needs. */
final class Der {
  static final byte[] TRUE = HexFormat.of().parseHex("0101ff");

  private static final int LONG_LENGTH = 0x80;

  private Der() {}

  /** A tag, the length of the parts, and the parts. */
  static byte[] tagged(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    value.write(tag);
    if (length < LONG_LENGTH) {
      value.write(length);
    } else {
      int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
      value.write(LONG_LENGTH | bytes);
      for (int i = bytes - 1; i >= 0; i--) {
        value.write(length >>> (i * Byte.SIZE));
      }
    }
    value.writeBytes(content.toByteArray());
    return value.toByteArray();
  }

  static byte[] sequence(byte[]... parts) {
    return tagged(0x30, parts);
  }

  static byte[] integer(BigInteger number) {
    return tagged(0x02, number.toByteArray());
  }

  /** Of whole bytes. */
  static byte[] bits(byte[] bytes) {
    return tagged(0x03, new byte[] {0}, bytes);
  }

  static byte[] octets(byte[] bytes) {
    return tagged(0x04, bytes);
  }

  /** An object identifier, from the hex digits of its encoding. */
  static byte[] identifier(String hex) {
    return tagged(0x06, HexFormat.of().parseHex(hex));
  }
}
