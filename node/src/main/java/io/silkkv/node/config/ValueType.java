package io.silkkv.node.config;

import io.silkkv.engine.api.Compression;
import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.api.Quantities;
import io.silkkv.engine.volume.TablePlacement;
import io.silkkv.router.KeepTogether;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.TlsMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/**
 * What a setting takes. Ranges include both ends.
 *
 * @param description for the manual
 * @param parser takes a YAML scalar, list or map; its {@link IllegalArgumentException} says what is
 *     wrong
 */
record ValueType<T>(String description, Function<Object, T> parser) {
  static ValueType<String> text() {
    return scalar("text", text -> text);
  }

  static ValueType<List<String>> texts() {
    return new ValueType<>("list of texts", ValueType::parseTexts);
  }

  static ValueType<List<NodeConfig.Member>> nodes() {
    return new ValueType<>("list of nodes", ValueType::parseNodes);
  }

  static ValueType<List<NodeAddress>> addresses() {
    return new ValueType<>(
        "list of host:port",
        raw -> parseTexts(raw).stream().map(text -> NodeAddress.parse(text.strip())).toList());
  }

  static ValueType<List<String>> hostNames() {
    return new ValueType<>(
        "list of host names",
        raw -> parseTexts(raw).stream().map(ValueType::parseHostName).toList());
  }

  static ValueType<Optional<NodeAddress>> optionalAddress() {
    return new ValueType<>(
        "host:port",
        raw -> raw.equals("") ? Optional.empty() : Optional.of(NodeAddress.parse(raw.toString())));
  }

  static ValueType<Path> directory() {
    return scalar("path", text -> expandHome(text).toAbsolutePath().normalize());
  }

  static ValueType<List<Path>> directories() {
    return new ValueType<>(
        "list of paths",
        raw -> parseTexts(raw).stream().map(String::strip).map(directory().parser()).toList());
  }

  static ValueType<TablePlacement> placement() {
    return form(
        "overlap, round-robin or hash",
        text -> TablePlacement.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_')));
  }

  static ValueType<Optional<Path>> optionalFile() {
    return new ValueType<>(
        "path",
        raw -> raw.equals("") ? Optional.empty() : Optional.of(directory().parser().apply(raw)));
  }

  static ValueType<TlsMode> tlsMode() {
    return form(
        "off, allow, prefer or require", text -> TlsMode.valueOf(text.toUpperCase(Locale.ROOT)));
  }

  static ValueType<ClientAuth> clientAuth() {
    return form("required or optional", text -> ClientAuth.valueOf(text.toUpperCase(Locale.ROOT)));
  }

  static ValueType<UUID> uuid() {
    return form("a UUID, e.g. from uuidgen", UUID::fromString);
  }

  static ValueType<Boolean> flag() {
    return form(
        "true or false",
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "yes", "on" -> true;
              case "false", "no", "off" -> false;
              default -> throw new IllegalArgumentException(text);
            });
  }

  static ValueType<Compression> compression() {
    return form("none, lz4 or zstd", text -> Compression.valueOf(text.toUpperCase(Locale.ROOT)));
  }

  static ValueType<PrefixRule> prefixRule() {
    return form("none, length:N or until:BYTE", ValueType::parsePrefixRule);
  }

  static ValueType<KeepTogether> keepTogether() {
    return scalar(
        "unset, none, N:BYTE or prefix:N",
        text -> KeepTogether.parse(text.equals("unset") ? "" : text));
  }

  static ValueType<String> optionalText() {
    return new ValueType<>("text", raw -> raw.equals("") ? "" : text().parser().apply(raw));
  }

  static ValueType<Integer> count(int least) {
    return count(least, Integer.MAX_VALUE);
  }

  static ValueType<Integer> count(int least, int most) {
    ValueType<Long> whole = form("a whole number", text -> Long.valueOf(text.strip()));
    return narrow(range("number", whole.parser()::apply, Long::toString, least, most));
  }

  static ValueType<Long> size(long least) {
    return range("size", Quantities::bytes, ValueType::sizeText, least, Long.MAX_VALUE);
  }

  static ValueType<Integer> size(int least, int most) {
    return narrow(range("size", Quantities::bytes, ValueType::sizeText, least, most));
  }

  static ValueType<Long> rate(long least) {
    return range(
        "rate", Quantities::bytesPerSecond, rate -> sizeText(rate) + "/s", least, Long.MAX_VALUE);
  }

  static ValueType<Integer> millis(int least) {
    return millis(least, Integer.MAX_VALUE);
  }

  static ValueType<Integer> millis(int least, int most) {
    return duration(TimeUnit.MILLISECONDS, "ms", least, most);
  }

  static ValueType<Integer> micros(int least) {
    return micros(least, Integer.MAX_VALUE);
  }

  static ValueType<Integer> micros(int least, int most) {
    return duration(TimeUnit.MICROSECONDS, "us", least, most);
  }

  /** A size as a user would write it, rounded down. */
  static String sizeText(long bytes) {
    // Of a few MiB, rounding would take too much.
    if (bytes >= 4 << 20 || (bytes > 0 && bytes % (1 << 20) == 0)) {
      return (bytes >> 20) + "MiB";
    }
    return bytes >= 1 << 10 ? (bytes >> 10) + "KiB" : Long.toString(bytes);
  }

  private static ValueType<Integer> duration(TimeUnit unit, String symbol, int least, int most) {
    return narrow(
        range(
            "duration",
            text -> Quantities.duration(text, unit),
            time -> time + symbol,
            least,
            most));
  }

  private static ValueType<Long> range(
      String name,
      ToLongFunction<String> parser,
      LongFunction<String> show,
      long least,
      long most) {
    String description = name;
    if (most < Integer.MAX_VALUE) {
      description += ", " + show.apply(least) + " to " + show.apply(most);
    } else if (least > 1) {
      description += ", at least " + show.apply(least);
    }
    return scalar(
        description,
        text -> {
          long value = parser.applyAsLong(text);
          if (value < least) {
            throw mustBe(text, "at least " + show.apply(least));
          }
          if (value > most) {
            throw mustBe(text, "at most " + show.apply(most));
          }
          return value;
        });
  }

  private static ValueType<Integer> narrow(ValueType<Long> type) {
    return new ValueType<>(type.description(), type.parser().andThen(Math::toIntExact));
  }

  /** For parsers whose own complaint would not help a user. */
  private static <T> ValueType<T> form(String description, Function<String, T> parser) {
    return scalar(
        description,
        text -> {
          try {
            return parser.apply(text);
          } catch (IllegalArgumentException e) {
            throw mustBe(text, description);
          }
        });
  }

  private static <T> ValueType<T> scalar(String description, Function<String, T> parser) {
    return new ValueType<>(
        description,
        raw -> {
          if (raw instanceof Map || raw instanceof List || raw.equals("")) {
            throw mustBe(raw, "a single value (" + description + ")");
          }
          return parser.apply(raw.toString());
        });
  }

  private static IllegalArgumentException mustBe(Object raw, String what) {
    return new IllegalArgumentException("'" + raw + "' must be " + what);
  }

  private static Path expandHome(String text) {
    Path literal = Path.of(text);
    // Data that lies under the literal name must not be left behind.
    if (Files.isDirectory(literal) || !(text.startsWith("~") || text.startsWith("$"))) {
      return literal;
    }
    Path home = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
    if (!literal.startsWith("~") || !home.isAbsolute()) {
      throw mustBe(text, "a full path: only ~/ is expanded, and only with a home directory");
    }
    return Path.of(home + text.substring(1));
  }

  private static PrefixRule parsePrefixRule(String text) {
    if (text.equals("none")) {
      return PrefixRule.NONE;
    }
    if (text.startsWith("length:")) {
      return PrefixRule.length(Integer.parseInt(text.substring("length:".length())));
    }
    String delimiter = text.startsWith("until:") ? text.substring("until:".length()) : "";
    if (delimiter.length() != 1 || delimiter.charAt(0) > 0x7f) {
      throw new IllegalArgumentException(text);
    }
    return PrefixRule.upTo((byte) delimiter.charAt(0));
  }

  private static String parseHostName(String text) {
    if (!text.strip().matches("[\\w.-]+")) {
      throw mustBe(text, "a host name without scheme, port or wildcard, e.g. kv.example.com");
    }
    return text.strip();
  }

  private static List<String> parseTexts(Object raw) {
    if (raw instanceof Map) {
      throw mustBe(raw, "a list, e.g. [a, b]");
    }
    if (raw instanceof List<?> list) {
      return list.stream().map(String::valueOf).toList();
    }
    return raw.equals("") ? List.of() : List.of(raw.toString().split(",", -1));
  }

  private static List<NodeConfig.Member> parseNodes(Object raw) {
    if (raw.equals("")) {
      return List.of();
    }
    if (!(raw instanceof List<?> list) || list.isEmpty()) {
      throw mustBe(raw, "a list with id, address, raft-address and http-address of each node");
    }
    List<NodeConfig.Member> members = new ArrayList<>();
    Set<Object> seen = new HashSet<>();
    for (Object item : list) {
      if (!(item instanceof Map<?, ?> fields)
          || !fields.keySet().equals(Set.of("id", "address", "raft-address", "http-address"))) {
        throw new IllegalArgumentException(
            item + " must have exactly id, address, raft-address and http-address");
      }
      NodeConfig.Member member =
          new NodeConfig.Member(
              String.valueOf(fields.get("id")),
              NodeAddress.parse(String.valueOf(fields.get("address"))),
              NodeAddress.parse(String.valueOf(fields.get("raft-address"))),
              NodeAddress.parse(String.valueOf(fields.get("http-address"))));
      for (Object unique : List.of(member.id(), member.address(), member.raft(), member.http())) {
        if (!seen.add(unique)) {
          throw new IllegalArgumentException(
              "the list names " + unique + " twice; ids and addresses are unique");
        }
      }
      members.add(member);
    }
    return List.copyOf(members);
  }
}
