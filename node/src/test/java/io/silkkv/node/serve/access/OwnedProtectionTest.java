package io.silkkv.node.serve.access;

import static io.silkkv.node.serve.access.SecureNodes.NOBODY;
import static io.silkkv.node.serve.access.SecureNodes.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.silkkv.node.boot.StartException;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.GetRequest;
import io.silkkv.v1.GetRulesRequest;
import io.silkkv.v1.KvGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What protects a cluster holds on a node that is configured with less. */
class OwnedProtectionTest {
  private final FaultHandler faults = new FaultHandler(code -> {});
  private SecureNodes nodes;

  @BeforeEach
  void prepare(@TempDir Path dir) throws IOException {
    nodes = new SecureNodes(dir, 1);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private void get(String caller, int node) {
    var request = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("salaries/1")).build();
    patiently(() -> KvGrpc.newBlockingStub(nodes.channel(caller, node)).get(request));
  }

  /** As a cluster that got TLS after its founding, and has never had access control. */
  private void foundWithoutRoles(String... laterSettings) throws Exception {
    nodes.start("tls.mode=prefer");
    nodes.stop();
    nodes.start(laterSettings);
  }

  private void awaitRules(Predicate<AccessRules> wanted) {
    await()
        .until(() -> nodes.access(s -> s.getRules(GetRulesRequest.getDefaultInstance())), wanted);
  }

  @Test
  void aClusterFoundedWithTlsEnforcesRolesAndLocksARemovedUserOut() throws Exception {
    nodes.start();
    assertThatThrownBy(() -> get(NOBODY, 0)).hasMessageStartingWith("UNAUTHENTICATED");
    nodes.change("add_user {user: 'alice'}");
    assertThatThrownBy(() -> get("alice", 0)).hasMessageStartingWith("PERMISSION_DENIED");
    nodes.change("grant_roles {user: 'alice' roles: 'admin'}");
    get("alice", 0);

    nodes.change("remove_user: 'alice'");
    assertThatThrownBy(() -> get("alice", 0)).hasMessageStartingWith("UNAUTHENTICATED");

    String another = "certificate {key_sha256: '" + "k".repeat(32) + "'}";
    nodes.change("add_user {user: 'alice' roles: 'admin' " + another + "}");
    assertThatThrownBy(() -> get("alice", 0)).hasMessageStartingWith("UNAUTHENTICATED");
    assertThatThrownBy(
            () -> nodes.change("merge {users {key: 'root' value {}} removed_names {key: 'root'}}"))
        .hasMessageContaining("lock you out");
  }

  @Test
  void theSettingOfOneNodeHoldsOnANodeThatJoinsWithoutIt() throws Exception {
    foundWithoutRoles("access.enforce=true");
    awaitRules(rules -> rules.getVersion() > 0);
    nodes.join(faults).ready().get();

    get("root", 1);
    assertThatThrownBy(() -> get("alice", 1)).hasMessageStartingWith("UNAUTHENTICATED");
  }

  @Test
  void aClusterWithoutRolesKeepsItsClientsAndAdmitsNoStranger() throws Exception {
    foundWithoutRoles("tls.client-auth=required");
    awaitRules(AccessRules::getCredentialsRequired);
    nodes.join(faults, "tls.client-auth=optional").ready().get();

    get("alice", 1);
    assertThatThrownBy(() -> get(NOBODY, 1)).hasMessageContaining("needs credentials");
  }

  @Test
  void onlyACommandLetsANodeDoWithoutTls() throws Exception {
    nodes.start();
    nodes.stop();
    assertThatThrownBy(() -> nodes.start("tls.mode=prefer"))
        .hasMessageContaining("auth disable")
        .isInstanceOfSatisfying(
            StartException.class,
            e -> assertThat(e.exitCode()).isEqualTo(StartException.BAD_INPUT));

    nodes.start("tls.client-auth=required");
    nodes.change("set_enabled: false");
    nodes.stop();
    nodes.start("tls.mode=prefer");
    get(NOBODY, 0);
  }

  @Test
  void aNodeThatWouldForgetVersionsDoesNotRestart() throws Exception {
    nodes.start();
    nodes.stop();
    assertThatThrownBy(() -> nodes.start("engine.options=key-versions=false"))
        .hasMessageContaining("engine.key-versions is false on this node, but true");
  }

  @ParameterizedTest
  @CsvSource({"tls.mode=prefer, tls.mode", "engine.key-versions=false, engine.key-versions"})
  void aNodeThatJoinsWithLessStops(String setting, String named) throws Exception {
    nodes.start();
    var _ = nodes.join(faults, setting);

    await().untilAsserted(() -> assertThat(faults.fault()).contains(named));
  }
}
