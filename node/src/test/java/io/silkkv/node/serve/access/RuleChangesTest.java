package io.silkkv.node.serve.access;

import static io.silkkv.node.serve.access.Protos.change;
import static io.silkkv.node.serve.access.Protos.rules;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleChangesTest {
  private static final String ROLE = "add_role: 'r'";
  private static final String GRANT =
      "grant_prefix {role: 'r' grant {prefix: 'a/' read: true write: true}}";
  private static final String USER = "add_user {user: 'ann' roles: 'r'}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          add_user {user: 'ann'}                                   | exists already
          add_user {user: 'a b'}                                   | no valid name
          add_user {user: 'bob' roles: 'x'}                        | no role 'x'
          add_role: 'admin'                                        | built in
          remove_role: 'monitor'                                   | built in
          remove_user: 'bob'                                       | no user 'bob'
          forget_user: 'ann'                                       | no user 'ann' was removed
          remove_user: 'root'                                      | from itself
          revoke_roles {user: 'root' roles: 'admin'}               | from itself
          revoke_roles {user: 'ann' roles: 'admin'}                | has no role
          revoke_prefix {role: 'r' grant {prefix: 'a' read: true}} | no such grant
          grant_prefix {role: 'r'}                                 | read, write or both
          limit_role {role: 'admin' limits {background: true}}     | built in
          limit_role {role: 'r' limits {calls_per_second: -1}}     | negative
          revoke_token: 'silkkv_0123456789ab_cdef'                 | id 'silkkv_0123456789ab_...'
          merge {tokens {key: 'x' value {user: 'ann'}}}            | malformed
          """)
  void refuses(String wrong, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> rules(ROLE, GRANT, USER, wrong))
        .withMessageContaining(why);
  }

  @Test
  void keepsTheLastAdmin() {
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            RuleChanges.apply(AccessPolicy.INITIAL, change("remove_user: 'root'"), "", Protos.NOW))
        .withMessageContaining("no admin would be left");
  }

  @Test
  void revokesOnePermissionOfTwo() {
    User ann =
        User.of(
            rules(ROLE, GRANT, USER, "revoke_prefix {role: 'r' grant {prefix: 'a/' write: true}}"),
            "ann",
            Map.of());
    assertThat(ann.writable().isEmpty()).isTrue();
    assertThat(ann.readable().isEmpty()).isFalse();
  }

  @Test
  void aReusedNameInheritsNothing() {
    assertThat(
            User.of(rules(ROLE, USER, "remove_role: 'r'", ROLE, GRANT), "ann", Map.of()).grants())
        .isEmpty();
    AccessToken token =
        AccessToken.newBuilder().setUser("ann").setSha256(Token.of("").sha256()).build();
    AccessRules with = RuleChanges.addToken(rules(ROLE, USER), "0123456789ab", token);
    assertThat(Protos.after(with, "remove_user: 'ann'").getTokensMap()).isEmpty();
  }

  @Test
  void aClockThatIsAheadDropsNoValidToken() {
    AccessRules one = RuleChanges.addToken(rules(ROLE, USER), id(1), token(0, 1_000));

    assertThat(RuleChanges.addToken(one, id(2), token(1_000_000, 0)).getTokensMap())
        .containsOnlyKeys(id(1), id(2));
  }

  @Test
  void theTokensThatExpiredFirstAreDropped() {
    AccessRules.Builder many = rules(ROLE, USER).toBuilder();
    for (int i = 1; i <= 6_000; i++) {
      many.putTokens(id(i), token(0, i));
    }

    AccessRules after = RuleChanges.addToken(many.build(), id(0), token(1_000_000, 0));
    assertThat(after.getSerializedSize()).isLessThan(257 << 10);
    assertThat(after.getTokensMap()).containsKeys(id(0), id(3_000)).doesNotContainKey(id(1));
  }

  private static String id(int number) {
    return HexFormat.of().toHexDigits(number, 12);
  }

  private static AccessToken token(long created, long expires) {
    return AccessToken.newBuilder()
        .setUser("ann")
        .setSha256(Token.of("").sha256())
        .setCreatedUnixMillis(created)
        .setExpiresUnixMillis(expires)
        .build();
  }

  @Test
  void aMergeKeepsItsCallerAnAdminAndTheSwitchOn() {
    AccessRules merged =
        rules("set_enabled: true", "merge {users {key: 'root' value {roles: 'monitor'}}}");
    assertThat(User.of(merged, "root", Map.of()).roles()).containsExactly("admin", "monitor");
    assertThat(merged.getEnabled()).isTrue();
  }

  @Test
  void boundsTheirSize() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> rules(ROLE, GRANT.replace("a/", "a".repeat(512 << 10))))
        .withMessageContaining("512 KiB");
  }
}
