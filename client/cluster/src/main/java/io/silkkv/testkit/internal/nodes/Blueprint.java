package io.silkkv.testkit.internal.nodes;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The configuration of a test's cluster. One thread fills it in, and it stays as it is from the
 * start.
 */
public final class Blueprint {
  private static final Pattern USER = Pattern.compile("\\p{Alnum}[\\w.@-]{0,63}");

  /** The first user, and the roles that every cluster has. */
  private static final Set<String> BUILT_IN = Set.of("root", "admin", "monitor");

  private final int maxNodes;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, Map<String, String>> users = new LinkedHashMap<>();
  private int nodeCount = 3;
  private boolean tls;

  public Blueprint(int maxNodes) {
    this.maxNodes = maxNodes;
  }

  public void setNodes(int count) {
    if (count < 1 || count > maxNodes) {
      throw new IllegalArgumentException("a cluster has 1 to " + maxNodes + " nodes, not " + count);
    }
    nodeCount = count;
  }

  public void set(String key, String value) {
    settings.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
  }

  /** Requires TLS, and enforces users and roles. */
  public void useTls() {
    tls = true;
    settings.putIfAbsent("access.enforce", "true");
  }

  /**
   * Adds a user if it is new, and gives it a permission.
   *
   * @param permission {@code read}, {@code write} or {@code readwrite}
   */
  public void grant(String user, String permission, String prefix) {
    if (!USER.matcher(user).matches()) {
      throw new IllegalArgumentException(
          "'"
              + user
              + "' cannot name a user; use 1 to 64 letters, digits and _ . @ -, and begin with a"
              + " letter or digit");
    }
    if (BUILT_IN.contains(user)) {
      throw new IllegalArgumentException("'" + user + "' is built in; give the user another name");
    }
    Objects.requireNonNull(prefix, "prefix");
    useTls();
    users
        .computeIfAbsent(user, first -> new LinkedHashMap<>())
        .merge(prefix, permission, (old, added) -> old.equals(added) ? old : "readwrite");
  }

  public List<String> nodes() {
    return IntStream.rangeClosed(1, nodeCount).mapToObj(number -> "n" + number).toList();
  }

  public Map<String, String> settings() {
    return Collections.unmodifiableMap(settings);
  }

  public boolean tls() {
    return tls;
  }

  /** For each user, its permissions by prefix. It has them through a role of its own name. */
  public Map<String, Map<String, String>> users() {
    return Collections.unmodifiableMap(users);
  }
}
