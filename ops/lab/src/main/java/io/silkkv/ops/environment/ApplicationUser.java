package io.silkkv.ops.environment;

import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.certs.CertificateDirectory;
import io.silkkv.ops.certs.Subject;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.network.LoopbackProxy;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.PrefixGrant;
import java.time.Duration;
import java.util.List;

/**
 * The user who sends the load under the {@link CloudProfile}. It has a role with a grant, as an
 * application does; nodes check no key of an administrator.
 *
 * @param cluster with TLS
 */
public record ApplicationUser(LocalCluster cluster) {
  private static final String NAME = "application";
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /**
   * Before the start: issues its certificate, and ones for the nodes that also hold behind the
   * proxy.
   */
  public void issueCertificates() {
    CertificateDirectory certificates = cluster.directory().certificates();
    Duration life = Duration.ofDays(CertificateDirectory.LEAF_DAYS);
    certificates.issue(Subject.client(NAME), life);
    for (String node : cluster.spec().nodeIds()) {
      certificates.issue(Subject.node(node, List.of(LoopbackProxy.LISTEN_HOST)), life);
    }
  }

  /**
   * Adds the user to the running cluster, with a role that may read and write all keys. Idempotent.
   */
  public void add() {
    var grant = PrefixGrant.newBuilder().setRead(true).setWrite(true);
    var rules =
        AccessRules.newBuilder()
            .putRoles(NAME, AccessRole.newBuilder().addGrants(grant).build())
            .putUsers(NAME, AccessUser.newBuilder().addRoles(NAME).build());
    try (var admin = new AdminClient(cluster.spec().endpoints(), DEADLINE, cluster.credentials())) {
      new AccessClient(admin).change(ChangeRulesRequest.newBuilder().setMerge(rules));
    }
  }

  public Credentials credentials() {
    return cluster.directory().certificates().credentials(Subject.client(NAME));
  }
}
