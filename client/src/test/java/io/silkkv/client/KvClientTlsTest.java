package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsServerCredentials;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.BearerToken;
import io.silkkv.router.tls.TestAuthority;
import io.silkkv.router.tls.TestAuthority.Issued;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvClientTlsTest {
  private final FakeCluster cluster = new FakeCluster(3);
  private volatile String valid = "first";
  private static final Context.Key<String> TOKEN = Context.key("token");
  private static final ErrorDetail REVOKED =
      KvErrors.refused(Reason.UNAUTHENTICATED, "the token is revoked");
  @TempDir private Path dir;
  private TestAuthority nodes;
  private TestAuthority clients;

  @BeforeEach
  void createAuthorities() {
    nodes = TestAuthority.create(dir, "nodes");
    clients = TestAuthority.create(dir, "clients");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void secure(Issued own, String... ids) throws IOException {
    var tls =
        TlsServerCredentials.newBuilder()
            .keyManager(own.cert().toFile(), own.key().toFile())
            .trustManager(clients.file().toFile())
            .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
            .build();
    for (String id : ids) {
      cluster.node(id).secure(tls, this::checkToken);
    }
    cluster.script(
        (node, call) -> isValid(TOKEN.get()) ? null : StreamReply.newBuilder().setError(REVOKED));
  }

  private boolean isValid(String header) {
    return ("Bearer " + valid).equals(header);
  }

  private <Q, R> ServerCall.Listener<Q> checkToken(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String token = headers.get(BearerToken.HEADER);
    if (isValid(token)) {
      return Contexts.interceptCall(Context.current().withValue(TOKEN, token), call, headers, next);
    }
    StatusRuntimeException error = KvErrors.toStatus(REVOKED);
    call.close(error.getStatus(), error.getTrailers());
    return new ServerCall.Listener<>() {};
  }

  private KvClientBuilder builder() {
    Issued own = clients.issue("ada");
    Duration patient = Duration.ofMinutes(1);
    return cluster
        .client()
        .deadline(patient)
        .attemptTimeout(patient)
        .tls(nodes.file())
        .certificate(own.cert(), own.key())
        .token("first");
  }

  private static void assertDenied(KvClient client, ErrorReason reason, String text) {
    try (client) {
      assertThatThrownBy(() -> client.put("a", "1"))
          .hasMessageContaining(text)
          .isInstanceOfSatisfying(
              KvException.AccessDenied.class,
              denied -> {
                assertThat(denied.reason()).isEqualTo(reason);
                assertThat(denied.maybeApplied()).isFalse();
              });
    }
  }

  @Test
  void aFirstCallFailsWithTheReasonInsteadOfATimeout() throws IOException {
    assertDenied(builder().build(), ErrorReason.UNAUTHENTICATED, "does not use TLS");
    secure(nodes.issueExpired("n"), "n1", "n2", "n3");
    assertDenied(
        builder().build(), ErrorReason.UNAUTHENTICATED, "the node's certificate 'CN=n' expired");
    secure(nodes.issue("n"), "n1", "n2", "n3");
    cluster.node("n3").stop();
    assertDenied(builder().tls(clients.file()).build(), ErrorReason.UNAUTHENTICATED, "unknown CA");
    assertDenied(builder().token("wrong").build(), ErrorReason.UNAUTHENTICATED, "revoked");
  }

  @Test
  void oneNodeWithABadCertificateFailsNoCall() throws IOException {
    secure(nodes.issue("n"), "n1", "n2", "n3");
    secure(nodes.issueExpired("n"), cluster.leaderId("a"));
    cluster.forwarding(true);
    try (KvClient client = builder().build()) {
      client.put("a", "1");
      assertThat(client.get("a")).isPresent();
    }
  }

  @Test
  void aReplacedTokenFailsNoCallAndARevokedOneDoes() throws IOException {
    secure(nodes.issue("n"), "n1", "n2", "n3");
    Path file = Files.writeString(dir.resolve("token"), "first\n");
    try (KvClient client = builder().tokenFile(file).build()) {
      client.put("a", "1");
      Files.writeString(file, "second\n");
      valid = "second";
      client.put("a", "2");
      valid = "third";
      assertDenied(client, ErrorReason.UNAUTHENTICATED, "revoked");
    }
  }

  @Test
  void aMissingRightIsNotRetried() {
    cluster.script((node, call) ->
        StreamReply.newBuilder()
            .setError(KvErrors.refused(Reason.PERMISSION_DENIED, "may not write")));
    assertDenied(cluster.client(() -> 0), ErrorReason.PERMISSION_DENIED, "may not write");
    assertThat(cluster.leaderOf("a").calls()).isOne();
  }
}
