package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import io.silkkv.v1.AccessToken;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A token without its secret. The secret is random, so a fast hash without salt protects it.
 *
 * <pre>
 * token = "silkkv_" id:hex{12} "_" secret:hex{64}
 * </pre>
 *
 * @param id empty when the text has not this form
 */
record Token(String id, ByteString sha256) {
  static final Pattern ID = Pattern.compile("[0-9a-f]{12}");

  private static final Pattern TEXT = Pattern.compile("silkkv_(" + ID + ")_[0-9a-f]{64}");
  private static final String SCHEME = "Bearer ";

  /** The text of a new token. */
  static String generate(SecureRandom random) {
    byte[] bytes = new byte[6 + 32];
    random.nextBytes(bytes);
    HexFormat hex = HexFormat.of();
    return "silkkv_" + hex.formatHex(bytes, 0, 6) + "_" + hex.formatHex(bytes, 6, bytes.length);
  }

  static Token of(String text) {
    Matcher parts = TEXT.matcher(text);
    return new Token(
        parts.matches() ? parts.group(1) : "",
        ByteString.copyFrom(ThreadLocalSha256.of(ByteString.copyFromUtf8(text))));
  }

  static Token ofHeader(String authorization) {
    boolean bearer = authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    return of(bearer ? authorization.substring(SCHEME.length()).strip() : "");
  }

  boolean matches(AccessToken stored) {
    return MessageDigest.isEqual(sha256.toByteArray(), stored.getSha256().toByteArray());
  }

  /** The text without the secrets of tokens that somebody pasted in the wrong place. */
  static String redact(String text) {
    return text.replaceAll("(silkkv_" + ID + "_)[0-9a-f]+", "$1...");
  }
}
