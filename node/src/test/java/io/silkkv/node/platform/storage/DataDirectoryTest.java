package io.silkkv.node.platform.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.node.platform.disk.LocalMount;
import io.silkkv.node.platform.disk.Mount;
import io.silkkv.node.platform.storage.DataDirectory.Claim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final DataDirectory.Owner N1 = new DataDirectory.Owner(CLUSTER, "n1");

  private final Mount fileSystem = new LocalMount();
  @TempDir Path root;

  private DataDirectory open(DataDirectory.Owner owner, DataDirectory.Claim claim)
      throws IOException {
    return DataDirectory.open(fileSystem, root, owner, claim, UUID::randomUUID);
  }

  @Test
  void anEmptyDirectoryIsClaimedAndRecognizedLater() throws IOException {
    open(N1, Claim.FOUND).close();
    try (DataDirectory again = open(N1, Claim.REFUSE)) {
      assertThat(again.readShardMap()).isNull();
      again.writeShardMap(new byte[] {1, 2});
      again.writeShardMap(new byte[] {3});
      assertThat(again.readShardMap()).containsExactly(3);
    }
  }

  @Test
  void aDirectoryInUseIsRefused() throws IOException {
    try (DataDirectory held = open(N1, Claim.FOUND)) {
      assertThat(held.root()).isEqualTo(root);
      assertThatThrownBy(() -> open(N1, Claim.FOUND))
          .isInstanceOf(DataDirectoryException.class)
          .hasMessageContaining(root.toString())
          .hasMessageContaining("in use by another process");
    }
  }

  @Test
  void anotherNodesDirectoryIsRefusedWithBothNames() throws IOException {
    open(N1, Claim.FOUND).close();
    assertThatThrownBy(() -> open(new DataDirectory.Owner(CLUSTER, "n2"), Claim.FOUND))
        .hasMessageContaining("belongs to node n1 of cluster " + CLUSTER)
        .hasMessageContaining("this is node n2");
    open(N1, Claim.REFUSE).close();
  }

  @Test
  void aWipedDirectoryIsRefusedUnlessTheClusterIsNew() {
    assertThatThrownBy(() -> open(N1, Claim.REFUSE))
        .hasMessageContainingAll("is empty", "mount it", "cluster.bootstrap=true");
  }

  @Test
  void aNodeThatJoinsWithAnEmptyDirectoryIsANewPeerAndStaysThatPeer() throws IOException {
    String peer;
    try (DataDirectory joined = open(N1, Claim.JOIN)) {
      peer = joined.identity().peerId();
    }
    assertThat(peer).startsWith("n1-");
    try (DataDirectory again = open(N1, Claim.JOIN)) {
      assertThat(again.identity().peerId()).isEqualTo(peer);
    }
    try (DataDirectory founded =
        DataDirectory.open(fileSystem, root.resolve("other"), N1, Claim.FOUND, UUID::randomUUID)) {
      assertThat(founded.identity().peerId()).isEqualTo("n1");
    }
  }

  @Test
  void aDirectoryOfSomethingElseIsRefused() throws IOException {
    Files.writeString(root.resolve("holiday.jpg"), "x");
    assertThatThrownBy(() -> open(N1, Claim.FOUND)).hasMessageContaining("holiday.jpg");
  }

  @Test
  void aNewerFormatAndADamagedIdentityAreToldApart() throws IOException {
    open(N1, Claim.FOUND).close();
    Path identity = root.resolve("IDENTITY");
    String good = Files.readString(identity);
    Files.writeString(identity, good.replace("directory 1", "directory 3"));
    assertThatThrownBy(() -> open(N1, Claim.FOUND))
        .hasMessageContaining(identity.toString())
        .hasMessageContaining("format version 3")
        .hasMessageContaining("use a newer SilkKV");
    Files.writeString(identity, good.replace("peer n1", "per"));
    assertThatThrownBy(() -> open(N1, Claim.FOUND)).hasMessageContaining("is damaged");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lost+found",
        ".snapshot",
        ".DS_Store",
        "aquota.user",
        "System Volume Information",
        "raft/lost+found",
        "shards"
      })
  void aFreshVolumeCountsAsEmpty(String name) throws IOException {
    Files.createDirectories(root.resolve(name));
    assertThatThrownBy(() -> open(N1, Claim.REFUSE)).hasMessageContaining("is empty");
    open(N1, Claim.FOUND).close();
    open(N1, Claim.REFUSE).close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "IDENTITY",
        "IDENTITY SHARD_MAP",
        "SHARD_MAP shards/2",
        "SHARD_MAP shards/2 shards"
      })
  void aDirectoryThatLostItsIdentityOrAllElseIsNoFirstStart(String lost) throws IOException {
    try (DataDirectory directory = open(N1, Claim.FOUND)) {
      Files.createDirectories(root.resolve("shards/2"));
      directory.writeShardMap(new byte[] {1});
    }
    for (String name : lost.split(" ", -1)) {
      Files.delete(root.resolve(name));
    }
    for (Claim claim : Claim.values()) {
      assertThatThrownBy(() -> open(N1, claim)).hasMessageContaining("cluster.join=true");
    }
  }
}
