package io.silkkv.node.serve.access;

import io.silkkv.v1.AccessRules;
import io.silkkv.v1.RefreshRulesResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Makes the protection that nodes are configured with the cluster's own, so that it holds on a node
 * that is configured with less. It only ever adds protection.
 */
final class SecurityRatchet {
  private SecurityRatchet() {}

  /**
   * The next version of rules that are not enabled; empty if they stay.
   *
   * @param nodes the answer of each node; empty for one that gave none
   */
  static Optional<AccessRules> raise(
      AccessRules rules, Collection<Optional<RefreshRulesResponse>> nodes) {
    List<RefreshRulesResponse> heard = nodes.stream().flatMap(Optional::stream).toList();
    // While TLS is being turned on, nodes still call each other without it.
    if (2 * heard.size() <= nodes.size()
        || !heard.stream().allMatch(RefreshRulesResponse::getTlsRequired)) {
      return Optional.empty();
    }
    AccessRules.Builder next = rules.toBuilder().setVersion(rules.getVersion() + 1);
    if (heard.stream().anyMatch(RefreshRulesResponse::getEnforcedBySetting)) {
      return Optional.of(next.setEnabled(true).build());
    }
    // A silent node may be the one that clients without a certificate use.
    return !rules.hasCredentialsRequired()
            && heard.size() == nodes.size()
            && heard.stream().allMatch(RefreshRulesResponse::getCertificateRequired)
        ? Optional.of(next.setCredentialsRequired(true).build())
        : Optional.empty();
  }
}
