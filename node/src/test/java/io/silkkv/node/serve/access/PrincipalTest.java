package io.silkkv.node.serve.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.tls.Peer;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.Applied;
import io.silkkv.v1.CertificateId;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamReply;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrincipalTest {
  private static final String TOKEN = "silkkv_0123456789ab_" + "5".repeat(64);
  private static final AccessRules RULES =
      RuleChanges.addToken(
          AccessPolicy.INITIAL,
          Token.of(TOKEN).id(),
          AccessToken.newBuilder()
              .setUser("root")
              .setSha256(Token.of(TOKEN).sha256())
              .setExpiresUnixMillis(1000)
              .build());

  private AccessPolicy policy = new AccessPolicy(RULES, true, true);
  private long millis;
  private long monotonicMillis;
  private Principal.Checks checks;

  @BeforeEach
  void open(@TempDir Path dir) {
    InstantSource clock = () -> Instant.ofEpochMilli(millis);
    AuditLog audit =
        new AuditLog(
            new LocalMount(), dir, AuditLog.FILE_BYTES, clock, Platform.system(System::nanoTime));
    // Closed, it counts refusals and writes nothing.
    audit.close();
    checks = new Principal.Checks(() -> policy, audit, clock, () -> monotonicMillis * 1_000_000);
  }

  private Principal caller(Peer peer, @Nullable String authorization) {
    return new Principal(checks, "call", peer, authorization, null, RelayHeaders.NONE);
  }

  private static Peer client(String name) {
    return new Peer.Client(name, CertificateId.getDefaultInstance());
  }

  private static @Nullable ErrorDetail get(Principal caller) {
    return caller.refusal(Protos.call("get {key: 'k'}"), RequestHeader.getDefaultInstance());
  }

  @Test
  void aTokenExpiresDuringItsCall() {
    Principal caller = caller(new Peer.Anonymous(), "bearer " + TOKEN);
    assertThat(get(caller)).isNull();
    millis = 1000;
    assertThat(get(caller).getMessage()).contains("expired at 1970-01-01T00:00:01Z");
  }

  @Test
  void aBadTokenDoesNotFallBackOnTheCertificate() {
    for (Peer peer : List.of(client("root"), new Peer.Node("n1"))) {
      assertThat(get(caller(peer, "Bearer " + TOKEN.replace("55", "66"))).getMessage())
          .isEqualTo("token 0123456789ab is unknown or revoked");
      assertThat(get(caller(peer, "Basic " + TOKEN)).getMessage()).contains("malformed");
    }
    assertThat(checks.audit().refusals()).isEqualTo(4);
  }

  @Test
  void aTokenNeedsTls() {
    assertThat(get(caller(new Peer.Plaintext(), "Bearer " + TOKEN)).getMessage())
        .contains("need TLS");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rulesFromBeforeTheStartOnlyAllowMonitoring(boolean enforced) {
    policy = new AccessPolicy(RULES, enforced, false);
    Principal root = caller(client("root"), null);
    assertThat(root.refusal(RequiredPermission.MONITOR)).isNull();
    assertThat(root.refusal(RequiredPermission.ADMIN).getReason()).isEqualTo(Reason.UNAVAILABLE);
    assertThat(get(root).getReason()).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void aPartOfARangeDeleteNeedsThePermissionForTheWhole() {
    policy =
        new AccessPolicy(
            Protos.rules(
                "add_role: 'r'",
                "grant_prefix {role: 'r' grant {prefix: 'w/' write: true}}",
                "add_user {user: 'ann' roles: 'r'}"),
            true,
            true);

    assertThat(deletePart("start: 'w/' end: 'w0'")).isNull();
    assertThat(deletePart("start: 'w/' end: 'x'").getMessage()).contains("needs write on all keys");
    assertThat(deletePart("start: 'w/'").getReason()).isEqualTo(Reason.PERMISSION_DENIED);
  }

  private @Nullable ErrorDetail deletePart(String whole) {
    String part = "mutations {delete_range {start: 'w/' end: 'w/5'}}";
    return caller(client("ann"), null)
        .refusal(
            Protos.call("write {" + part + " part_of {" + whole + "}}"),
            RequestHeader.getDefaultInstance());
  }

  /** Ann and Bob share the role r, and Bob also has s. */
  private void limit(String ofR, String ofS) {
    monotonicMillis = -1_000_000;
    policy =
        new AccessPolicy(
            Protos.rules(
                "add_role: 'r'",
                "add_role: 's'",
                "add_user {user: 'ann' roles: 'r'}",
                "add_user {user: 'bob' roles: ['r', 's']}",
                "limit_role {role: 'r' limits {" + ofR + "}}",
                "limit_role {role: 's' limits {" + ofS + "}}"),
            true,
            true);
  }

  /** Of so many calls at once, each on a connection of its own. */
  private long admitted(String user, int calls) {
    return IntStream.range(0, calls).filter(i -> admit(user) == null).count();
  }

  private @Nullable ErrorDetail admit(String user) {
    return caller(client(user), null).admit(Protos.call("get {key: 'k'}"));
  }

  @Test
  void theUsersOfARoleShareItsCallsAndEachRoleBinds() {
    limit("calls_per_second: 100", "calls_per_second: 10");
    assertThat(admitted("bob", 500)).isEqualTo(10);
    assertThat(admitted("ann", 500)).isEqualTo(90);
    assertThat(admitted("root", 500)).isEqualTo(500);

    ErrorDetail refusal = admit("ann");
    assertThat(refusal.getReason()).isEqualTo(Reason.RATE_LIMITED);
    assertThat(refusal.getApplied()).isEqualTo(Applied.NEVER);
    assertThat(refusal.getMessage()).contains("role r is limited to 100 calls");
    monotonicMillis += refusal.getRetryAfterMillis();
    assertThat(admitted("ann", 500)).isOne();

    monotonicMillis += 60_000;
    assertThat(admitted("ann", 500)).as("a second's worth").isEqualTo(100);
    millis -= 500_000;
    assertThat(admitted("ann", 500)).isZero();
    monotonicMillis += 500;
    assertThat(admitted("ann", 500)).as("after the wall clock was set back").isEqualTo(50);
  }

  @Test
  void renewalsHaveALimitOfTheirOwn() {
    limit("calls_per_second: 10", "");
    Principal ann = caller(client("ann"), null);
    var renewal = Protos.call("write {}");

    assertThat(IntStream.range(0, 2000).filter(i -> ann.admitRenewal(renewal) == null).count())
        .isEqualTo(1000);
    assertThat(ann.admitRenewal(renewal).getMessage()).contains("renewal of locks by role r");
    assertThat(admitted("ann", 500)).isEqualTo(10);
  }

  @Test
  void aLargeReplyIsPaidForAfterwards() {
    limit("bytes_per_second: 1000", "");
    assertThat(admit("ann")).isNull();
    GetResponse.Builder large =
        GetResponse.newBuilder().setValue(ByteString.copyFrom(new byte[3000]));
    caller(client("ann"), null).charge(StreamReply.newBuilder().setGet(large).build());

    int delay = admit("ann").getRetryAfterMillis();
    assertThat(delay).isBetween(2_000, 2_050);
    millis += 3_600_000;
    assertThat(admit("ann")).as("after a step of the wall clock").isNotNull();
    monotonicMillis += delay;
    assertThat(admit("ann")).isNull();
  }

  @Test
  void oneRoleMakesAUserBackgroundOnceRulesAreEnforced() {
    limit("", "background: true");
    assertThat(caller(client("ann"), null).isBackground()).isFalse();
    assertThat(caller(client("bob"), null).isBackground()).isTrue();
    assertThat(admitted("bob", 500)).isEqualTo(500);

    policy = new AccessPolicy(policy.rules(), false, true);
    assertThat(caller(client("bob"), null).isBackground()).isFalse();
  }

  @Test
  void anUnlistedCallIsClosed() {
    assertThat(caller(client("root"), null).refusal(RequiredPermission.of("new.Service/Call")))
        .isNotNull();
  }
}
