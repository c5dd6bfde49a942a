package io.silkkv.ops.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** First bytes that tell how a file is packed or encoded. Where two match, the first counts. */
enum Signature {
  UTF8("efbbbf", "UTF-8"),
  UTF32_LE("fffe0000", "UTF-32LE"),
  UTF32_BE("0000feff", "UTF-32BE"),
  UTF16_LE("fffe", "UTF-16LE"),
  UTF16_BE("feff", "UTF-16BE"),
  GZIP("1f8b08", "gzip"),
  ZSTD("28b52ffd", "zstd"),
  XZ("fd377a58", "xz"),
  BZIP2("425a6839314159", "bzip2"),
  ZIP("504b0304", "a zip archive or a spreadsheet"),
  OFFICE("d0cf11e0", "a spreadsheet"),
  NONE("", "text");

  static final int BYTES_MAX = 7;
  private static final List<Signature> ALL = List.of(values());

  /** One character per byte. */
  private final String mark;

  private final String title;

  Signature(String hex, String title) {
    this.mark = new String(HexFormat.of().parseHex(hex), ISO_8859_1);
    this.title = title;
  }

  static Signature of(byte[] bytes) {
    String head = new String(bytes, 0, Math.min(bytes.length, BYTES_MAX), ISO_8859_1);
    for (Signature signature : ALL) {
      if (head.startsWith(signature.mark)) {
        return signature;
      }
    }
    return NONE;
  }

  /** Files that were joined have a byte order mark at the start of later lines too. */
  static byte[] withoutByteOrderMark(byte[] line) {
    return of(line) == UTF8 ? Arrays.copyOfRange(line, UTF8.length(), line.length) : line;
  }

  int length() {
    return mark.length();
  }

  /** For a byte order mark, the name of its charset. */
  String title() {
    return title;
  }
}
