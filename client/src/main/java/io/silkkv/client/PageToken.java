package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.Limits;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * Where a page ended. It names no shard, node or process, so it outlasts them all.
 *
 * <pre>
 * text = base64url(version:u8 (1)  kind:u8  last  crc32c:u32)     (no padding)
 * kind = 0 (ascending) | 1 (descending)
 * </pre>
 *
 * <p>The checksum is big-endian and covers all before. It finds damage; a forged token does no
 * harm, because {@link ScanOptions} only narrows its range by it.
 *
 * @param last the page's last key, which its reader has seen
 */
record PageToken(ByteString last, boolean reverse) {
  private static final byte VERSION = 1;
  private static final int HEAD = 2;
  private static final int MAX_BYTES = HEAD + Limits.MAX_KEY_BYTES + Integer.BYTES;

  static PageToken parse(String text) {
    byte[] bytes;
    try {
      bytes = text.length() > 2 * MAX_BYTES ? new byte[0] : Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException malformed) {
      throw damaged();
    }
    int end = bytes.length - Integer.BYTES;
    if (end <= HEAD
        || bytes.length > MAX_BYTES
        || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
      throw damaged();
    }
    if (bytes[0] != VERSION) {
      throw refused("is from a newer client");
    }
    if (bytes[1] != 0 && bytes[1] != 1) {
      throw damaged();
    }
    return new PageToken(ByteString.copyFrom(bytes, HEAD, end - HEAD), bytes[1] == 1);
  }

  String text() {
    ByteBuffer bytes = ByteBuffer.allocate(HEAD + last.size() + Integer.BYTES);
    bytes.put(VERSION).put((byte) (reverse ? 1 : 0)).put(last.asReadOnlyByteBuffer());
    bytes.putInt(checksum(bytes.array(), bytes.position()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  static KvException refused(String why) {
    return new KvException.InvalidRequest(
        ErrorReason.INVALID_ARGUMENT,
        "the token " + why + "; begin at the first page, without it",
        "token",
        false);
  }

  private static KvException damaged() {
    return refused("is damaged, or is no token of a page");
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
