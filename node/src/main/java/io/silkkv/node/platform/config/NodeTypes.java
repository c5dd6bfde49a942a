package io.silkkv.node.platform.config;

import static io.silkkv.engine.setting.ValueType.form;
import static io.silkkv.engine.setting.ValueType.mustBe;
import static io.silkkv.engine.setting.ValueType.scalar;

import io.silkkv.engine.api.PrefixRule;
import io.silkkv.engine.setting.ValueType;
import io.silkkv.router.KeepTogether;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The value types that only the settings of a node take. */
final class NodeTypes {
  static final ValueType<NodeAddress> ADDRESS = scalar("host:port", NodeAddress::parse);

  static final ValueType<String> HOST_NAME = scalar("host name", NodeTypes::parseHostName);

  static final ValueType<List<NodeConfig.Member>> MEMBERS =
      ValueType.of("list of nodes", NodeTypes::parseNodes);

  static final ValueType<Path> PATH =
      scalar("path", text -> expandHome(text).toAbsolutePath().normalize());

  static final ValueType<UUID> ID = form("a UUID, e.g. from uuidgen", UUID::fromString);

  static final ValueType<KeepTogether> KEEP_TOGETHER =
      scalar(
          "unset, none, N:BYTE or prefix:N",
          text -> KeepTogether.parse(text.equals("unset") ? "" : text));

  /** The delimiter is written as itself, as in {@code until:/}. */
  static final ValueType<PrefixRule> KEY_PREFIX =
      form("none, length:N or until:BYTE", text -> PrefixRule.parse(text, NodeTypes::parseAscii));

  private NodeTypes() {}

  private static int parseAscii(String text) {
    if (text.length() != 1 || text.charAt(0) > 0x7f) {
      throw new IllegalArgumentException(text);
    }
    return text.charAt(0);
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

  private static String parseHostName(String text) {
    if (!text.matches("[\\w.-]+")) {
      throw mustBe(text, "a host name without scheme, port or wildcard, e.g. kv.example.com");
    }
    return text;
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
