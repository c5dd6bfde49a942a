package io.silkkv.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.tls.Peer;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallerTest {
  private static final String TOKEN = "silkkv_0123456789ab_" + "5".repeat(64);
  private static final AccessRules RULES =
      RuleChanges.addToken(
          Policy.INITIAL,
          Token.of(TOKEN).id(),
          AccessToken.newBuilder()
              .setUser("root")
              .setSha256(Token.of(TOKEN).sha256())
              .setExpiresUnixMillis(1000)
              .build());

  private Policy policy = new Policy(RULES, true, true);
  private long millis;
  private Caller.Checks checks;

  @BeforeEach
  void open(@TempDir Path dir) {
    InstantSource clock = () -> Instant.ofEpochMilli(millis);
    AuditLog audit = new AuditLog(dir, AuditLog.FILE_BYTES, clock);
    // Closed, it counts refusals and writes nothing.
    audit.close();
    checks = new Caller.Checks(() -> policy, audit, clock);
  }

  private Caller caller(Peer peer, @Nullable String authorization) {
    return new Caller(checks, "call", peer, authorization, null);
  }

  private static @Nullable ErrorDetail get(Caller caller) {
    return caller.refusal(Protos.call("get {key: 'k'}"), RequestHeader.getDefaultInstance());
  }

  @Test
  void aTokenExpiresDuringItsCall() {
    Caller caller = caller(new Peer.Anonymous(), "bearer " + TOKEN);
    assertThat(get(caller)).isNull();
    millis = 1000;
    assertThat(get(caller).getMessage()).contains("expired at 1970-01-01T00:00:01Z");
  }

  @Test
  void aBadTokenDoesNotFallBackOnTheCertificate() {
    for (Peer peer : List.of(new Peer.Client("root"), new Peer.Node("n1"))) {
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
    policy = new Policy(RULES, enforced, false);
    Caller root = caller(new Peer.Client("root"), null);
    assertThat(root.refusal(Right.MONITOR)).isNull();
    assertThat(root.refusal(Right.ADMIN).getReason()).isEqualTo(Reason.UNAVAILABLE);
    assertThat(get(root).getReason()).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void anUnlistedCallIsClosed() {
    assertThat(caller(new Peer.Client("root"), null).refusal(Right.of("new.Service/Call")))
        .isNotNull();
  }
}
