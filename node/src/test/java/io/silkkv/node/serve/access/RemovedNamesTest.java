package io.silkkv.node.serve.access;

import static io.silkkv.node.serve.access.Protos.after;
import static io.silkkv.node.serve.access.Protos.rules;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.CertificateId;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RemovedNamesTest {
  private static final String ADD = "add_user {user: 'ann'}";
  private static final String REMOVE = "remove_user: 'ann'";
  private static final long REMOVED = Protos.NOW.getEpochSecond();

  private static CertificateId certificate(String key, long notBefore) {
    return CertificateId.newBuilder()
        .setKeySha256(ByteString.copyFromUtf8(key.repeat(32)))
        .setNotBeforeUnixSeconds(notBefore)
        .build();
  }

  private static String addWith(CertificateId certificate) {
    return "add_user {user: 'ann' certificate {" + certificate + "}}";
  }

  private static boolean admits(AccessRules rules, String key, long notBefore) {
    return RemovedNames.admits(rules, "ann", certificate(key, notBefore));
  }

  @Test
  void aNameIsUsedAgainOnlyWithACertificateOrForTokensOrOnceItIsForgotten() {
    AccessRules removed = rules(ADD, REMOVE);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> after(removed, ADD))
        .withMessageContaining("--certificate");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> after(removed, "add_user {user: 'ann' certificate {}}"))
        .withMessageContaining("32 bytes");
    assertThat(admits(after(removed, "add_user {user: 'ann' tokens_only: true}"), "n", 2 * REMOVED))
        .isFalse();
    assertThat(admits(after(removed, "forget_user: 'ann'", ADD), "o", 0)).isTrue();
  }

  @Test
  void onlyTheGivenKeyAndLaterCertificatesAreAdmittedUntilTheNextRemoval() {
    AccessRules again = rules(ADD, REMOVE, addWith(certificate("n", REMOVED)));

    assertThat(admits(again, "n", REMOVED)).isTrue();
    assertThat(admits(again, "l", REMOVED + 1)).isTrue();
    assertThat(admits(again, "o", REMOVED)).isFalse();
    assertThat(admits(after(again, REMOVE, addWith(certificate("l", REMOVED))), "n", REMOVED))
        .isFalse();
  }

  @Test
  void aCertificateThatWasRenewedAfterTheNewOneWasMadeIsRefused() {
    AccessRules again = rules(ADD, REMOVE, addWith(certificate("n", 10)));

    assertThat(admits(again, "n", 10)).isTrue();
    assertThat(admits(again, "o", 20)).isFalse();
  }

  @Test
  void aMergeBringsRemovedNames() {
    AccessRules restored = rules("merge {" + rules(ADD, REMOVE) + "}");
    assertThatIllegalArgumentException().isThrownBy(() -> after(restored, ADD));

    String merge = "merge {" + rules(ADD, REMOVE, addWith(certificate("n", REMOVED))) + "}";
    for (AccessRules merged : new AccessRules[] {rules(merge, merge), rules(ADD, merge)}) {
      assertThat(admits(merged, "n", REMOVED)).isTrue();
      assertThat(admits(merged, "o", 0)).isFalse();
    }
  }

  @Test
  void aMergeUndoesNoRemovalAndLocksNoOwnUserOut() {
    AccessToken token =
        AccessToken.newBuilder().setUser("ann").setSha256(Token.of("").sha256()).build();
    AccessRules backup =
        RuleChanges.addToken(rules("add_user {user: 'ann' roles: 'admin'}"), "0123456789ab", token);
    String merge = "merge {" + backup + "}";

    assertThat(rules(ADD, REMOVE, merge).getUsersMap()).containsOnlyKeys("root");
    AccessRules namesake = rules(ADD, REMOVE, addWith(certificate("n", REMOVED)), merge);
    assertThat(namesake.getUsersOrThrow("ann").getRolesList()).isEmpty();
    assertThat(namesake.getTokensMap()).isEmpty();
    assertThat(admits(rules(ADD, "merge {" + rules(ADD, REMOVE) + "}"), "o", 0)).isTrue();
  }

  @Test
  void theLimitOfTheRulesStopsNoRemoval() {
    AccessRules.Builder full = rules(ADD, "add_role: 'r'").toBuilder();
    for (int i = 0; i < 8_000; i++) {
      full.putUsers("%064d".formatted(i), AccessUser.getDefaultInstance());
    }

    AccessRules removed = after(full.build(), REMOVE, "remove_role: 'r'");
    assertThat(removed.getRemovedNamesMap()).containsOnlyKeys("ann");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> after(removed, "add_user {user: 'bob'}"))
        .withMessageContaining("user forget");
  }

  @Test
  void storedBytes() {
    AccessRules stored =
        rules(ADD, REMOVE, addWith(certificate("n", 7))).toBuilder().clearUsers().build();

    assertThat(HexFormat.of().formatHex(stored.toByteArray()))
        .isEqualTo("0803" + "3a310a03616e6e122a08a08d0612240a20" + "6e".repeat(32) + "1007");
  }
}
