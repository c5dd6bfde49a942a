package io.silkkv.node.serve.access;

import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessRulesOrBuilder;
import io.silkkv.v1.CertificateId;
import io.silkkv.v1.RemovedName;
import java.time.Duration;

/**
 * Keeps the certificates of a removed user from passing for those of a later user with its name.
 * The cluster never sees which certificates were issued, so it names the valid ones instead.
 */
final class RemovedNames {
  /** By how much a CA, such as that of {@code silkkv certs}, dates its certificates back. */
  private static final long BACKDATED_SECONDS = Duration.ofHours(1).toSeconds();

  private RemovedNames() {}

  /** Whether a certificate with a name is that of the present user of the name, if there is one. */
  static boolean admits(AccessRulesOrBuilder rules, String name, CertificateId certificate) {
    RemovedName removed = rules.getRemovedNamesMap().get(name);
    if (removed == null || !removed.hasAdmitted()) {
      return removed == null;
    }
    CertificateId first = removed.getAdmitted();
    // The removed user's certificate may have been renewed after the new user's was made.
    long latestRefused =
        Math.max(
            first.getNotBeforeUnixSeconds(), removed.getRemovedUnixSeconds() - BACKDATED_SECONDS);
    return certificate.getKeySha256().equals(first.getKeySha256())
        || certificate.getNotBeforeUnixSeconds() > latestRefused;
  }

  /**
   * What a merge may take of other rules. Where the own rules know a removal that those do not, the
   * name and its tokens may be the removed user's. And an own user is not bound by the removal of a
   * namesake elsewhere.
   */
  static AccessRules mergeable(AccessRules other, AccessRulesOrBuilder own) {
    AccessRules.Builder taken = other.toBuilder();
    own.getRemovedNamesMap()
        .forEach((name, removed) -> {
          if (!own.containsUsers(name) || !removed.equals(other.getRemovedNamesMap().get(name))) {
            taken.removeUsers(name).removeRemovedNames(name);
          }
        });
    own.getUsersMap().keySet().stream()
        .filter(name -> !other.containsUsers(name))
        .forEach(taken::removeRemovedNames);
    other
        .getTokensMap()
        .forEach((id, token) -> {
          if (other.containsUsers(token.getUser()) && !taken.containsUsers(token.getUser())) {
            taken.removeTokens(id);
          }
        });
    return taken.build();
  }
}
