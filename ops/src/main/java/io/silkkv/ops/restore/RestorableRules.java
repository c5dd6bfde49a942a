package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.RemovedName;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The users, roles and tokens that a restore may bring: what the restored state allowed, as far as
 * the newest state of its cluster still does. Going back in time then takes back no revocation, and
 * frees no name of a removed user.
 *
 * @param rules enabled if either state was
 * @param needsCredentials whether either state kept callers without credentials out
 * @param isNarrowed whether they lack anything of the restored state's
 */
public record RestorableRules(AccessRules rules, boolean needsCredentials, boolean isNarrowed) {
  private static final String ADMIN = "admin";

  /**
   * @param restored an export; empty for none
   * @param others exports of the same cluster, among them the newest
   */
  public static RestorableRules of(ByteString restored, List<ByteString> others) {
    AccessRules then = parse(restored);
    AccessRules now =
        others.stream()
            .map(RestorableRules::parse)
            .filter(other -> other.getVersion() >= then.getVersion())
            // A node's setting enables rules without a new version.
            .max(
                Comparator.comparingLong(AccessRules::getVersion)
                    .thenComparing(AccessRules::getEnabled))
            .orElse(then);
    AccessRules.Builder both =
        then.toBuilder()
            .setEnabled(then.getEnabled() || now.getEnabled())
            .clearUsers()
            .clearRoles()
            .clearTokens();
    then.getRolesMap().keySet().stream()
        .filter(now::containsRoles)
        .forEach(role ->
            both.putRoles(role, common(then.getRolesOrThrow(role), now.getRolesOrThrow(role))));
    then.getUsersMap().keySet().stream()
        .filter(now::containsUsers)
        .forEach(user ->
            both.putUsers(user, common(then.getUsersOrThrow(user), now.getUsersOrThrow(user))));
    then.getTokensMap().keySet().stream()
        .filter(id -> then.getTokensOrThrow(id).equals(now.getTokensMap().get(id)))
        .forEach(id -> both.putTokens(id, then.getTokensOrThrow(id)));
    boolean isNarrowed = !both.clone().setEnabled(then.getEnabled()).build().equals(then);
    // A cluster needs an admin, and the newest ones had access to everything.
    if (isNarrowed && both.getUsersMap().values().stream().noneMatch(RestorableRules::isAdmin)) {
      now.getUsersMap().keySet().stream()
          .filter(user -> isAdmin(now.getUsersOrThrow(user)))
          .forEach(user -> both.putUsers(user, AccessUser.newBuilder().addRoles(ADMIN).build()));
    }
    // Releases before 0.7.0 recorded no removal.
    both.clearRemovedNames();
    then.getUsersMap().keySet().stream()
        .filter(user -> !now.containsUsers(user))
        .forEach(user -> both.putRemovedNames(user, RemovedName.getDefaultInstance()));
    both.putAllRemovedNames(now.getRemovedNamesMap());
    return new RestorableRules(both.build(), isClosed(then) || isClosed(now), isNarrowed);
  }

  /** Whether a cluster with these rules refuses callers without credentials. */
  static boolean isClosed(AccessRules rules) {
    return rules.getEnabled() || rules.getCredentialsRequired();
  }

  private static boolean isAdmin(AccessUser user) {
    return user.getRolesList().contains(ADMIN);
  }

  private static AccessUser common(AccessUser then, AccessUser now) {
    return AccessUser.newBuilder()
        .addAllRoles(then.getRolesList().stream().filter(now.getRolesList()::contains).toList())
        .build();
  }

  /** With the newest limits. Two prefixes share the keys of the longer one, or none. */
  private static AccessRole common(AccessRole then, AccessRole now) {
    Map<ByteString, PrefixGrant> grants = new TreeMap<>(KeyOrder::compare);
    for (PrefixGrant one : then.getGrantsList()) {
      for (PrefixGrant other : now.getGrantsList()) {
        PrefixGrant longer = one.getPrefix().size() >= other.getPrefix().size() ? one : other;
        PrefixGrant shared =
            longer.toBuilder()
                .setRead(one.getRead() && other.getRead())
                .setWrite(one.getWrite() && other.getWrite())
                .build();
        if (longer.getPrefix().startsWith(one.getPrefix())
            && longer.getPrefix().startsWith(other.getPrefix())
            && (shared.getRead() || shared.getWrite())) {
          // Merging keeps each permission that either has.
          grants.merge(shared.getPrefix(), shared, (a, b) -> a.toBuilder().mergeFrom(b).build());
        }
      }
    }
    return then.getGrantsList().equals(now.getGrantsList())
        ? now
        : now.toBuilder().clearGrants().addAllGrants(grants.values()).build();
  }

  private static AccessRules parse(ByteString export) {
    try {
      return AccessRules.parseFrom(export);
    } catch (InvalidProtocolBufferException e) {
      throw new OpsException(ExitCode.DAMAGED, "the backup's users and roles are damaged", e);
    }
  }
}
