package io.silkkv.node.serve.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.AccessRules;
import io.silkkv.v1.RefreshRulesResponse;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityRatchetTest {
  /** A word for each node, from the least protection up: down, plain, tls, cert or enforce. */
  private static Optional<AccessRules> raise(AccessRules rules, String nodes) {
    return SecurityRatchet.raise(
        rules, Stream.of(nodes.split(" ", -1)).map(SecurityRatchetTest::answer).toList());
  }

  private static Optional<RefreshRulesResponse> answer(String node) {
    return Optional.of(
            RefreshRulesResponse.newBuilder()
                .setTlsRequired(!node.equals("plain"))
                .setCertificateRequired(node.equals("cert"))
                .setEnforcedBySetting(node.equals("enforce"))
                .build())
        .filter(answer -> !node.equals("down"));
  }

  @ParameterizedTest
  @CsvSource({
    "enforce tls cert, roles",
    "enforce tls down, roles",
    "enforce down down, nothing",
    "enforce enforce plain, nothing",
    "cert cert cert, credentials",
    "cert cert tls, nothing",
    "cert cert down, nothing"
  })
  void theClusterTakesWhatLocksNoNodeOut(String nodes, String stored) {
    assertThat(
            raise(AccessPolicy.INITIAL, nodes)
                .map(rules -> rules.getEnabled() ? "roles" : "credentials")
                .orElse("nothing"))
        .isEqualTo(stored);
  }

  @Test
  void anOperatorsChoiceStands() {
    assertThat(raise(Protos.rules("set_enabled: false"), "cert cert cert")).isEmpty();
  }
}
