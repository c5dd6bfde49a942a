package io.silkkv.node.serve.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.GetRulesRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node knows of users and roles when it starts. */
class StoredRulesTest {
  @Test
  void aNewerCopyWinsAndADamagedOneIsNamed(@TempDir Path dir) throws Exception {
    try (SecureNodes nodes = new SecureNodes(dir, 1)) {
      nodes.start("access.enforce=true");
      assertThatThrownBy(() -> nodes.change("set_enabled: false"))
          .hasMessageContaining("access.enforce");
      nodes.change("add_user {user: 'ann'}");
      nodes.stop();
      // As after a recovery from a replica that had missed the last changes.
      try (DataDirectory data = DataDirectory.openStopped(new LocalMount(), nodes.data(0))) {
        new RulesFile(data)
            .write(Protos.rules("add_role: 'r'", "add_user {user: 'bob'}", "set_enabled: true"));
      }

      nodes.start();
      nodes.change("add_user {user: 'cat'}");
      AccessRules rules = nodes.access(stub -> stub.getRules(GetRulesRequest.getDefaultInstance()));
      assertThat(rules.getUsersMap()).containsOnlyKeys("root", "bob", "cat");
      assertThat(rules.getEnabled()).isTrue();
      nodes.stop();

      Files.write(nodes.data(0).resolve("ACCESS"), new byte[0]);
      assertThatThrownBy(nodes::start).hasMessageContaining("ACCESS is damaged");
    }
  }
}
