package io.silkkv.resp;

import io.silkkv.router.Limits;

/**
 * What a key holds, and how the cluster stores it.
 *
 * <pre>
 * value  := string                 unless it begins with the header
 *         | header "s" string
 *         | header "h" (item item)+   fields and their values, oldest field first
 * header := 0xFF "RESP" 0x00
 * item   := length byte{length}    length: 4 bytes, big-endian
 * </pre>
 *
 * <p>So other clients of the cluster read, count and watch strings as they are. No UTF-8 text
 * begins with the header.
 */
sealed interface Value permits StringValue, HashValue {
  String HEADER = "\377RESP\0";

  /** Where the content begins, behind a header and its letter. */
  int START = HEADER.length() + 1;

  int MAX_BYTES = Limits.DEFAULT.valueBytes();

  byte[] encode();

  /** About the length of {@link #encode}. */
  long bytes();

  static Refusal unreadable() {
    return Refusal.ownLimit(
        "ERR the key's value has a format that this gateway does not know: upgrade it, or delete the key");
  }
}
