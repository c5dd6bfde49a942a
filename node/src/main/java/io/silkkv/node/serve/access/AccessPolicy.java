package io.silkkv.node.serve.access;

import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessUser;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One version of the rules, as this node applies it. Thread-safe. */
final class AccessPolicy {
  /** Before the first change: somebody must be able to make it. */
  static final AccessRules INITIAL =
      AccessRules.newBuilder()
          .putUsers("root", AccessUser.newBuilder().addRoles(User.ADMIN).build())
          .build();

  private final AccessRules rules;
  private final boolean enforced;
  private final boolean confirmed;

  /** Those users of the rules that have called. */
  private final Map<String, User> users = new ConcurrentHashMap<>();

  /** Of the roles that have limits. Filled by the constructor. */
  private final Map<String, RoleRateLimiter> limiters = new HashMap<>();

  AccessPolicy(AccessRules rules, boolean enforced, boolean confirmed) {
    this.rules = rules;
    this.enforced = enforced;
    this.confirmed = confirmed;
    rules
        .getRolesMap()
        .forEach((name, role) -> {
          if (role.hasLimits()) {
            limiters.put(name, new RoleRateLimiter(name, role.getLimits()));
          }
        });
  }

  AccessRules rules() {
    return rules;
  }

  boolean enforced() {
    return enforced;
  }

  /** False while the rules may be any number of changes behind. They then only allow monitoring. */
  boolean confirmed() {
    return confirmed;
  }

  @Nullable User user(String name) {
    return rules.containsUsers(name)
        ? users.computeIfAbsent(name, known -> User.of(rules, known, limiters))
        : null;
  }
}
