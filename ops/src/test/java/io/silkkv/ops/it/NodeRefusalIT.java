package io.silkkv.ops.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that cannot start says why, and what to do, and its exit code tells the kind. */
@Tag("soak")
class NodeRefusalIT {
  @TempDir private Path dir;
  private LocalCluster cluster;

  @BeforeEach
  void prepare() throws IOException {
    cluster = open("one");
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  private LocalCluster open(String name) throws IOException {
    return LocalCluster.open(
        dir.resolve(name),
        ClusterRequest.exactly(1, TestPorts.inARow(10), 1),
        TestCluster.launcher(),
        System::nanoTime);
  }

  private void start(String... settings) throws IOException, InterruptedException {
    cluster.start(List.of(settings), TestCluster.START_LIMIT);
  }

  private OpsException refusal(LocalCluster refused, String... settings) {
    return catchThrowableOfType(
        OpsException.class, () -> refused.start(List.of(settings), TestCluster.START_LIMIT));
  }

  @Test
  void anAddressInUse() throws Exception {
    int port = cluster.spec().basePort();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      OpsException refusal = refusal(cluster);
      assertThat(refusal.exitCode()).isEqualTo(ExitCode.IN_USE);
      assertThat(refusal).hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
    }
  }

  @Test
  void anUnknownSetting() {
    OpsException refusal = refusal(cluster, "engine.memtable-byte=1MiB");
    assertThat(refusal.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(refusal)
        .hasMessageContaining("unknown setting 'engine.memtable-byte'")
        .hasMessageContaining("did you mean 'engine.memtable-bytes'?");
  }

  @Test
  void aDirectoryThatAnotherProcessUses() throws Exception {
    start();
    Path data = cluster.directory().dataDirectory("n1");
    try (LocalCluster other = open("two")) {
      OpsException refusal = refusal(other, "node.data-dir=" + data);
      assertThat(refusal.exitCode()).isEqualTo(ExitCode.IN_USE);
      assertThat(refusal).hasMessageContaining(data + " is in use by another process");
    }
  }

  @Test
  void aDirectoryOfAnotherNodeOrOfANewerFormatOrAnEmptyOne() throws Exception {
    start();
    cluster.node("n1").kill();
    Path data = cluster.directory().dataDirectory("n1");
    try (LocalCluster other = open("two")) {
      OpsException refusal = refusal(other, "node.data-dir=" + data);
      assertThat(refusal.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
      assertThat(refusal)
          .hasMessageContaining(data + " belongs to node n1 of cluster")
          .hasMessageContaining(other.spec().clusterId().toString());
    }

    Path identity = data.resolve("IDENTITY");
    String text = Files.readString(identity);
    Files.writeString(identity, text.replace("silkkv-data-directory 1", "silkkv-data-directory 3"));
    OpsException tooNew = refusal(cluster);
    assertThat(tooNew.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(tooNew)
        .hasMessageContaining(identity + " has format version 3, newer than this release reads");

    Files.writeString(identity, text);
    Path vote = lostVote(data);
    OpsException lost = refusal(cluster);
    assertThat(lost.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(lost).hasMessageContaining("the vote of a replica is lost: " + vote);

    cluster.wipe("n1");
    OpsException wiped = refusal(cluster);
    assertThat(wiped.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(wiped).hasMessageContainingAll("is empty", "mount it", "cluster.bootstrap=true");
  }

  /** Empties the file with a group's vote and takes away all second records; returns it. */
  private static Path lostVote(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      for (Path record : files.filter(file -> file.getParent().endsWith("votes")).toList()) {
        Files.delete(record);
      }
    }
    try (Stream<Path> files = Files.walk(data)) {
      Path vote = files.filter(file -> file.endsWith("raft-meta")).findFirst().orElseThrow();
      return Files.write(vote, new byte[0]);
    }
  }
}
