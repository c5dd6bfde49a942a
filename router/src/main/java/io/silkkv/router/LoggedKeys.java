package io.silkkv.router;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Redacts keys for logs and bundles. A key may be a secret, as a session's is. So only the words
 * that it begins with stay, each with its delimiter, and a hash stands for the rest: {@code
 * redis/sess:#1f0c83ab}. The hash is the same on all nodes, so lines about one key can be found.
 */
public final class LoggedKeys {
  private static final int MAX_WORDS = 8;

  /**
   * A part that is long or mixes letters and digits may be an id, also before a delimiter. A {@code
   * #} ends a part of an ordered key, but without a word before it, it begins the hash.
   */
  private static final Pattern WORDS =
      Pattern.compile("(?:(?!#)(?:[A-Za-z][a-z_-]{0,15})?\\d{0,2}[/:#]){0," + MAX_WORDS + "}");

  private static final Pattern NO_SECRET = Pattern.compile("(#[0-9a-f]{8})?");

  /** A text that was cut short may lack its last quote. */
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)(\"?)");

  private LoggedKeys() {}

  /** Like {@link KeyText#show}. */
  public static String show(@Nullable ByteString key) {
    return concealIn(KeyText.show(key));
  }

  /** Redacts all that a text has in double quotes, where {@link KeyText#show} puts keys. */
  public static String concealIn(String text) {
    return QUOTED
        .matcher(text)
        .replaceAll(key -> Matcher.quoteReplacement('"' + conceal(key.group(1)) + key.group(2)));
  }

  /** Redacts a key in the notation of {@link KeyText}. One that is redacted stays as it is. */
  public static String conceal(String key) {
    Matcher words = WORDS.matcher(key);
    int shown = words.lookingAt() ? words.end() : 0;
    if (NO_SECRET.matcher(key.substring(shown)).matches()) {
      return key;
    }
    return key.substring(0, shown) + '#' + hash(key.replace("\\x22", "\""));
  }

  private static String hash(String key) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8)), 0, 4);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
