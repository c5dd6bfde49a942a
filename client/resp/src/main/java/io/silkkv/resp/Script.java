package io.silkkv.resp;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * A Lua script.
 *
 * @param sha the SHA-1 of the source, in lower case
 * @param source as {@link Bytes}
 */
record Script(String sha, String source, boolean readOnly) {
  private static final String FLAGS = "flags=";
  private static final Set<String> KNOWN_FLAGS =
      Set.of("", "no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  /** Refuses a malformed shebang. */
  static Script of(String source) {
    return new Script(sha1(source), source, flags(source).contains("no-writes"));
  }

  static String sha1(String text) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(Bytes.of(text)));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every JDK has SHA-1", missing);
    }
  }

  /** The flags in a first line like {@code #!lua flags=no-writes}. */
  private static Set<String> flags(String source) {
    if (!source.startsWith("#!")) {
      return Set.of();
    }
    int end = source.indexOf('\n');
    if (end < 0 || end > Args.SHOWN) {
      throw new Refusal("ERR Invalid script shebang");
    }
    List<String> words = List.of(source.substring(0, end).strip().split("\\s+", -1));
    if (!words.get(0).equals("#!lua")) {
      throw new Refusal("ERR Unexpected engine in script shebang: " + words.get(0));
    }
    Set<String> flags = new HashSet<>();
    for (String option : words.subList(1, words.size())) {
      if (!option.startsWith(FLAGS)) {
        throw new Refusal("ERR Unknown lua shebang option: " + option);
      }
      for (String flag : option.substring(FLAGS.length()).split(",", -1)) {
        if (!KNOWN_FLAGS.contains(flag)) {
          throw new Refusal("ERR Unexpected flag in script shebang: " + flag);
        }
        flags.add(flag);
      }
    }
    return flags;
  }
}
