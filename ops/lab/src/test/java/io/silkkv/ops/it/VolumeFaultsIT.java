package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Tool;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.v1.VolumeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three nodes has four volumes, which run full, die and hang, one after the other. */
@Tag("soak")
@Needs(Tool.LOOP_DEVICES)
class VolumeFaultsIT {
  private static final Duration HEALING = Duration.ofMinutes(2);
  private static final int DISK_BYTES = 32 << 20;

  @TempDir Path dir;
  private final List<RamDisk> disks = new ArrayList<>();
  private TestCluster cluster;
  private int keys;

  @Test
  void theNodeStaysUpAndItsReplicasHeal() throws Exception {
    ClusterRequest wish = ClusterRequest.exactly(3, TestPorts.inARow(30), 2);
    try (Leftovers leftovers = new Leftovers(message -> Assertions.fail(message))) {
      for (String name : List.of("b", "c", "d")) {
        RamDisk disk =
            RamDisk.journaled(
                Files.createDirectory(dir.resolve(name)), dir.resolve(name + "/disk"));
        leftovers.add("disk " + name, disk::remove);
        disk.create(DISK_BYTES);
        disks.add(disk);
      }
      try (TestCluster started =
          TestCluster.inThisJvm(
              dir.resolve("cluster"), wish, "io.probe-millis=0", "node.shutdown-millis=1s")) {
        cluster = started;
        cluster.embedded().stop("n1");
        start(disks);
        runFull(1);
        die(2);
        hang(3);
        giveUp(disks.get(2));
      }
    }
  }

  private void runFull(int volume) throws IOException {
    fillWithTables(volume);
    Path filler = disks.get(volume - 1).directory().resolve("filler");
    assertThatThrownBy(() -> Files.write(filler, new byte[4 * DISK_BYTES]))
        .hasMessageContaining("No space");
    write();
    await(volume, "FULL");
    write();
    assertThat(cluster.status("n1").getDisk().getFull()).isFalse();
    TestCluster.within(HEALING).until(() -> volume(volume).getTables() == 0);
    Files.delete(filler);
  }

  private void die(int volume) throws InterruptedException {
    fillWithTables(volume);
    disks.get(volume - 1).cutPower();
    write();
    await(volume, "DEAD");
    write();
    TestCluster.within(HEALING).until(() -> volume(volume).getTables() == 0);
    assertWhole();
  }

  private void hang(int volume) throws Exception {
    String mount = disks.get(volume - 1).directory().toString();
    Programs.output(new ProcessBuilder("xfs_io", "-x", "-c", "freeze", mount));
    try {
      await(volume, "SLOW");
      long written = volume(volume).getWrittenBytes();
      for (int i = 0; i < 4; i++) {
        write();
      }
      assertThat(volume(volume).getWrittenBytes()).isEqualTo(written);
    } finally {
      Programs.output(new ProcessBuilder("xfs_io", "-x", "-c", "thaw", mount));
    }
  }

  /** The volume that died has been drained by the repair; this one goes while the node is down. */
  private void giveUp(RamDisk lost) throws Exception {
    cluster.embedded().stop("n1");
    start(List.of(disks.get(0), lost));
    fillWithTables(2);
    cluster.embedded().stop("n1");
    lost.cutPower();
    assertThatThrownBy(() -> start(List.of(disks.get(0), lost)))
        .hasMessageContaining("volume " + lost.directory())
        .hasMessageContaining("silkkv volume give-up");
    Path data = cluster.local().directory().dataDirectory("n1");
    silkkv("volume", "give-up", data, lost.directory(), "--yes").ends(0, "gave up");
    start(disks.subList(0, 1));
    assertWhole();
  }

  private void start(List<RamDisk> volumes) throws Exception {
    String paths =
        volumes.stream().map(disk -> disk.directory().toString()).collect(Collectors.joining(","));
    cluster
        .embedded()
        .start(
            List.of("n1"),
            List.of(
                "node.data-dirs=" + paths,
                "node.table-placement=round-robin",
                "engine.options=l0-compaction-trigger=20"));
  }

  /** Writes to both shards, and makes tables of it on the node. */
  private void write() {
    for (String prefix : List.of("0-", "z-")) {
      cluster.client().put(prefix + keys++, "value");
    }
    cluster
        .admin()
        .map()
        .shards()
        .shards()
        .forEach(shard -> cluster.awaitCaughtUp("n1", shard.shardId()));
    TestCluster.within(HEALING)
        .untilAsserted(() -> cluster.admin().flush(cluster.local().spec().address("n1")));
  }

  private void fillWithTables(int volume) {
    do {
      write();
    } while (volume(volume).getTables() < 2);
  }

  private VolumeStatus volume(int number) {
    return cluster.status("n1").getVolumes(number);
  }

  private void await(int volume, String state) {
    TestCluster.within(HEALING).until(() -> volume(volume).getState().equals(state));
  }

  /** The node's own replicas have every key. */
  private void assertWhole() {
    TestCluster.within(HEALING).until(() -> cluster.status("n1").getReady());
    cluster.admin().map().shards().shards().forEach(shard -> cluster.lead("n1", shard.shardId()));
    for (int key = 0; key < keys; key++) {
      assertThat(cluster.client().get((key % 2 == 0 ? "0-" : "z-") + key)).isPresent();
    }
    assertThat(cluster.status("n1").getReplicasList())
        .allMatch(each -> each.getRepair().getDamage().isEmpty());
  }
}
