package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.RemovedName;
import io.silkkv.v1.RoleLimits;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies a change of users, roles or tokens to the access rules. A wrong change throws
 * IllegalArgumentException.
 */
final class RuleChanges {
  private static final int MAX_BYTES = 512 << 10;
  private static final int MAX_GRANTS_PER_USER = 256;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
  private static final Set<String> BUILT_IN = Set.of(User.ADMIN, User.MONITOR);

  private final AccessRules.Builder rules;

  private final int bytesBefore;

  private RuleChanges(AccessRules before) {
    this.bytesBefore = before.getSerializedSize();
    this.rules = before.toBuilder().setVersion(before.getVersion() + 1);
  }

  /**
   * @param caller name of the user who asks; empty for none
   */
  static AccessRules apply(
      AccessRules before, ChangeRulesRequest request, String caller, Instant now) {
    RuleChanges next = new RuleChanges(before);
    boolean wasAdmin = next.isAdmin(caller);
    next.change(request, now);
    if (wasAdmin && request.hasMerge()) {
      next.grantRoles(caller, List.of(User.ADMIN));
    }
    require(
        !wasAdmin || next.isAdmin(caller),
        "user %s cannot take the role admin from itself; ask another admin",
        caller);
    // No size keeps an admin from taking access away.
    return request.hasRemoveUser() ? next.checked() : next.withinLimit().checked();
  }

  static AccessRules addToken(AccessRules before, String id, AccessToken token) {
    RuleChanges next = new RuleChanges(before);
    require(!before.containsTokens(id), "token id %s is taken; try again", id);
    next.dropExpired(token.getCreatedUnixMillis());
    next.rules.putTokens(id, token);
    return next.withinLimit().checked();
  }

  /**
   * Drops expired tokens while the rules take over half of their limit. Only this node's clock says
   * that they have expired, so it drops no more than it must, and those first that ended first.
   */
  private void dropExpired(long nowMillis) {
    int excess = rules.build().getSerializedSize() - MAX_BYTES / 2;
    List<Map.Entry<String, AccessToken>> expired =
        Map.copyOf(rules.getTokensMap()).entrySet().stream()
            .filter(each -> each.getValue().getExpiresUnixMillis() != 0)
            .filter(each -> each.getValue().getExpiresUnixMillis() <= nowMillis)
            .sorted(
                Map.Entry.<String, AccessToken>comparingByValue(
                        Comparator.comparingLong(AccessToken::getExpiresUnixMillis))
                    .thenComparing(Map.Entry.comparingByKey()))
            .toList();
    for (Map.Entry<String, AccessToken> old : expired) {
      if (excess <= 0) {
        return;
      }
      rules.removeTokens(old.getKey());
      excess -= old.getValue().getSerializedSize();
    }
  }

  private void change(ChangeRulesRequest request, Instant now) {
    switch (request.getChangeCase()) {
      // Roles ask for more than credentials, and without roles the operator wants neither.
      case SET_ENABLED -> rules.setEnabled(request.getSetEnabled()).setCredentialsRequired(false);
      case ADD_USER -> addUser(request.getAddUser());
      case REMOVE_USER -> removeUser(request.getRemoveUser(), now);
      case FORGET_USER -> forgetUser(request.getForgetUser());
      case GRANT_ROLES ->
          grantRoles(request.getGrantRoles().getUser(), request.getGrantRoles().getRolesList());
      case REVOKE_ROLES ->
          revokeRoles(request.getRevokeRoles().getUser(), request.getRevokeRoles().getRolesList());
      case ADD_ROLE -> addRole(request.getAddRole());
      case REMOVE_ROLE -> removeRole(request.getRemoveRole());
      case GRANT_PREFIX -> setPrefix(request.getGrantPrefix(), true);
      case REVOKE_PREFIX -> setPrefix(request.getRevokePrefix(), false);
      case LIMIT_ROLE ->
          limitRole(request.getLimitRole().getRole(), request.getLimitRole().getLimits());
      case REVOKE_TOKEN -> revokeToken(request.getRevokeToken());
      case MERGE -> merge(RemovedNames.mergeable(request.getMerge(), rules));
      case CHANGE_NOT_SET -> throw new IllegalArgumentException("the request names no change");
    }
  }

  private void merge(AccessRules other) {
    rules
        .putAllUsers(other.getUsersMap())
        .putAllRoles(other.getRolesMap())
        .putAllTokens(other.getTokensMap())
        .putAllRemovedNames(other.getRemovedNamesMap());
  }

  private void addUser(ChangeRulesRequest.UserRoles added) {
    String user = added.getUser();
    require(!rules.containsUsers(user), "user %s exists already", user);
    if (rules.containsRemovedNames(user)) {
      require(
          added.hasCertificate() || added.getTokensOnly(),
          "a user %s was removed, whose certificates would be valid again; choose another name, or"
              + " give the new user's certificate with --certificate, or add --tokens-only",
          user);
      RemovedName.Builder name = rules.getRemovedNamesOrThrow(user).toBuilder().clearAdmitted();
      if (added.hasCertificate()) {
        require(
            added.getCertificate().getKeySha256().size() == ThreadLocalSha256.BYTES,
            "certificate.key_sha256 must have 32 bytes");
        name.setAdmitted(added.getCertificate());
      }
      rules.putRemovedNames(user, name.build());
    }
    setRoles(user, added.getRolesList().stream());
  }

  private void removeUser(String user, Instant now) {
    requireUser(user);
    rules.removeUsers(user);
    rules.putRemovedNames(
        user, RemovedName.newBuilder().setRemovedUnixSeconds(now.getEpochSecond()).build());
    removeTokens(token -> token.getUser().equals(user));
  }

  private void forgetUser(String user) {
    require(
        rules.containsRemovedNames(user),
        "no user %s was removed; see 'silkkv user list --removed'",
        user);
    rules.removeRemovedNames(user);
  }

  private void grantRoles(String user, List<String> roles) {
    setRoles(user, Stream.concat(rolesOf(user).stream(), roles.stream()));
  }

  private void revokeRoles(String user, List<String> roles) {
    List<String> held = rolesOf(user);
    roles.forEach(role -> require(held.contains(role), "user %s has no role %s", user, role));
    setRoles(user, held.stream().filter(role -> !roles.contains(role)));
  }

  private List<String> rolesOf(String user) {
    requireUser(user);
    return rules.getUsersOrThrow(user).getRolesList();
  }

  private boolean isAdmin(String user) {
    return rules.containsUsers(user) && rolesOf(user).contains(User.ADMIN);
  }

  private void setRoles(String user, Stream<String> roles) {
    rules.putUsers(
        user, AccessUser.newBuilder().addAllRoles(roles.distinct().sorted().toList()).build());
  }

  private void addRole(String role) {
    require(!rules.containsRoles(role), "role %s exists already", role);
    rules.putRoles(role, AccessRole.getDefaultInstance());
  }

  private void removeRole(String role) {
    requireRole(role);
    rules.removeRoles(role);
    for (String user : List.copyOf(rules.getUsersMap().keySet())) {
      setRoles(user, rolesOf(user).stream().filter(held -> !held.equals(role)));
    }
  }

  private void setPrefix(ChangeRulesRequest.RoleGrant change, boolean allowed) {
    String role = change.getRole();
    PrefixGrant named = change.getGrant();
    requireRole(role);
    require(named.getRead() || named.getWrite(), "name read, write or both");
    Map<ByteString, PrefixGrant> grants = new TreeMap<>(KeyOrder::compare);
    rules.getRolesOrThrow(role).getGrantsList().forEach(each -> grants.put(each.getPrefix(), each));
    PrefixGrant before =
        grants.getOrDefault(named.getPrefix(), named.toBuilder().clearRead().clearWrite().build());
    PrefixGrant after =
        before.toBuilder()
            .setRead(named.getRead() ? allowed : before.getRead())
            .setWrite(named.getWrite() ? allowed : before.getWrite())
            .build();
    // Success would let a mistyped revocation pass for done.
    require(
        allowed || !after.equals(before),
        "role %s has no such grant on exactly the prefix %s; see 'silkkv role list'",
        role,
        KeyText.format(named.getPrefix()));
    grants.put(named.getPrefix(), after);
    grants.values().removeIf(each -> !each.getRead() && !each.getWrite());
    rules.putRoles(
        role,
        rules.getRolesOrThrow(role).toBuilder()
            .clearGrants()
            .addAllGrants(grants.values())
            .build());
  }

  private void limitRole(String role, RoleLimits limits) {
    requireRole(role);
    AccessRole.Builder changed = rules.getRolesOrThrow(role).toBuilder().clearLimits();
    if (!limits.equals(RoleLimits.getDefaultInstance())) {
      changed.setLimits(limits);
    }
    rules.putRoles(role, changed.build());
  }

  private void revokeToken(String id) {
    require(rules.containsTokens(id), "no token has the id %s; see 'silkkv token list'", id);
    rules.removeTokens(id);
  }

  private void removeTokens(Predicate<AccessToken> which) {
    for (String id : List.copyOf(rules.getTokensMap().keySet())) {
      if (which.test(rules.getTokensOrThrow(id))) {
        rules.removeTokens(id);
      }
    }
  }

  /** Removals may have passed the limit by a few bytes each, so only growth is refused. */
  private RuleChanges withinLimit() {
    int bytes = rules.build().getSerializedSize();
    require(
        bytes <= Math.max(MAX_BYTES, bytesBefore),
        "users, roles, tokens and removed names would exceed "
            + (MAX_BYTES >> 10)
            + " KiB; remove some, or see 'silkkv user forget --help'");
    return this;
  }

  /** All rules are checked, because a merge can bring anything. */
  private AccessRules checked() {
    AccessRules next = rules.build();
    next.getRemovedNamesMap().keySet().forEach(RuleChanges::requireName);
    for (String role : next.getRolesMap().keySet()) {
      requireName(role);
      requireRole(role);
      RoleLimits limits = next.getRolesOrThrow(role).getLimits();
      require(
          limits.getCallsPerSecond() >= 0 && limits.getBytesPerSecond() >= 0,
          "role %s has a negative limit; 0 means none",
          role);
    }
    next.getUsersMap().keySet().forEach(this::checkUser);
    next.getTokensMap()
        .forEach((id, token) -> {
          requireUser(token.getUser());
          require(
              Token.ID.matcher(id).matches() && token.getSha256().size() == ThreadLocalSha256.BYTES,
              "token %s is malformed",
              id);
        });
    require(
        next.getUsersMap().keySet().stream().anyMatch(this::isAdmin),
        "no admin would be left; give another user the role admin first");
    return next;
  }

  private void checkUser(String user) {
    requireName(user);
    int grants = 0;
    for (String role : rolesOf(user)) {
      if (!BUILT_IN.contains(role)) {
        requireRole(role);
        grants += rules.getRolesOrThrow(role).getGrantsCount();
      }
    }
    require(
        grants <= MAX_GRANTS_PER_USER,
        "user %s would have more than " + MAX_GRANTS_PER_USER + " prefixes; use shorter ones",
        user);
  }

  private void requireUser(String user) {
    require(rules.containsUsers(user), "there is no user %s; see 'silkkv user list'", user);
  }

  private void requireRole(String role) {
    require(!BUILT_IN.contains(role), "role %s is built in and cannot be changed", role);
    require(rules.containsRoles(role), "there is no role %s; see 'silkkv role list'", role);
  }

  private static void requireName(String name) {
    require(
        NAME.matcher(name).matches(),
        "%s is no valid name: use 1 to 64 of A-Z a-z 0-9 . _ @ - and begin with a letter or digit",
        name);
  }

  private static void require(boolean holds, String message, String... inputs) {
    if (!holds) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              message,
              Stream.of(inputs).map(input -> "'" + AuditLog.brief(input) + "'").toArray()));
    }
  }
}
