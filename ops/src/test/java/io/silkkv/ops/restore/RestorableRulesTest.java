package io.silkkv.ops.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.v1.AccessRole;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.AccessUser;
import io.silkkv.v1.PrefixGrant;
import io.silkkv.v1.RemovedName;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestorableRulesTest {
  private static final AccessToken TOKEN = AccessToken.newBuilder().setUser("shop").build();
  private static final AccessRules THEN =
      AccessRules.newBuilder()
          .setVersion(5)
          .putUsers("root", user("admin"))
          .putUsers("shop", user("monitor", "orders"))
          .putRoles("orders", role(grant("a/", true), grant("b/1/", true), grant("c/", true)))
          .putTokens("kept", TOKEN)
          .putTokens("leaked", TOKEN)
          .build();

  @Test
  void whatWasRevokedLaterStaysRevokedAndWhatWasGrantedLaterDoesNotCome() {
    AccessRules now =
        later()
            .removeTokens("leaked")
            .putTokens("new", TOKEN)
            .putUsers("shop", user("admin", "orders"))
            .putUsers("ann", user("orders"))
            .putRoles("orders", role(grant("a/1/", true), grant("b/", false), grant("d/", true)))
            .build();

    assertThat(lasting(now, THEN))
        .isEqualTo(
            new RestorableRules(
                THEN.toBuilder()
                    .removeTokens("leaked")
                    .putUsers("shop", user("orders"))
                    .putRoles("orders", role(grant("a/1/", true), grant("b/1/", false)))
                    .build(),
                false,
                true));
  }

  @Test
  void olderRulesTakeNothingAway() {
    assertThat(lasting(THEN.toBuilder().setVersion(4).clearTokens().build()))
        .isEqualTo(new RestorableRules(THEN, false, false));
  }

  @Test
  void keysThatWereProtectedLaterStayProtected() {
    AccessRules now = later().setEnabled(true).build();

    assertThat(lasting(now).rules()).isEqualTo(THEN.toBuilder().setEnabled(true).build());
    assertThat(
            RestorableRules.of(ByteString.EMPTY, List.of(now.toByteString())).rules().getEnabled())
        .isTrue();
  }

  @Test
  void keysThatOnlyCertificatesProtectedNeedCredentialsToo() {
    assertThat(lasting(later().setCredentialsRequired(true).build()))
        .isEqualTo(new RestorableRules(THEN, true, false));
  }

  @Test
  void theNewestAdminsStandInForRemovedOnes() {
    AccessRules now = later().removeUsers("root").putUsers("ops", user("admin")).build();

    assertThat(lasting(now).rules().getUsersMap())
        .containsOnlyKeys("ops", "shop")
        .containsEntry("ops", user("admin"));
  }

  @Test
  void namesThatWereRemovedLaterStayRemovedAlsoIfTheirReleaseKeptNoTrace() {
    RemovedName removal = RemovedName.newBuilder().setRemovedUnixSeconds(7).build();
    AccessRules now =
        later().removeUsers("shop").clearTokens().putRemovedNames("ann", removal).build();

    assertThat(lasting(now).rules().getRemovedNamesMap())
        .containsOnlyKeys("ann", "shop")
        .containsEntry("ann", removal);
  }

  private static AccessRules.Builder later() {
    return THEN.toBuilder().setVersion(6);
  }

  private static RestorableRules lasting(AccessRules... others) {
    return RestorableRules.of(
        THEN.toByteString(), Stream.of(others).map(AccessRules::toByteString).toList());
  }

  private static AccessUser user(String... roles) {
    return AccessUser.newBuilder().addAllRoles(List.of(roles)).build();
  }

  private static AccessRole role(PrefixGrant... grants) {
    return AccessRole.newBuilder().addAllGrants(List.of(grants)).build();
  }

  private static PrefixGrant grant(String prefix, boolean write) {
    return PrefixGrant.newBuilder()
        .setPrefix(ByteString.copyFromUtf8(prefix))
        .setRead(true)
        .setWrite(write)
        .build();
  }
}
