package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.load.RecordDigest;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.v1.VolumeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An only replica, which nobody can help, from one volume to three and back. */
@Tag("soak")
class VolumesIT {
  private static final List<String> NODE = List.of("n1");

  @TempDir Path dir;
  private TestCluster cluster;
  private int keys;

  @Test
  void volumesAreAddedUsedByEverythingDrainedAndRemoved() throws Exception {
    Path b = Files.createDirectory(dir.resolve("b"));
    Path c = Files.createDirectory(dir.resolve("c"));
    String three = "node.data-dirs=" + b + "," + c;
    ClusterRequest request = ClusterRequest.exactly(1, TestPorts.inARow(10), 1);
    try (TestCluster started =
        TestCluster.inThisJvm(
            dir.resolve("cluster"), request, "io.policy=none", "node.shutdown-millis=1")) {
      cluster = started;
      Path data = cluster.local().directory().dataDirectory("n1");
      writeTables(2);
      restart(three, "node.table-placement=round-robin");
      writeTables(3);
      ingest();
      long shard = splitAndMerge();
      writeTables(3);
      assertThat(volumes())
          .hasSize(3)
          .anyMatch(each -> each.getPath().equals(b.toString()) && each.getWrittenBytes() > 0);
      silkkv("status", cluster).ends(0, c.toString());
      assertMetricsShow(b);
      silkkv("backup", dir.resolve("backups"), cluster).ends(0, "");
      cluster.client().deleteAll();
      silkkv("restore", dir.resolve("backups"), cluster).ends(0, "restored " + keys + " keys");
      writeTables(2);
      RecordDigest expected = cluster.digest();

      cluster.embedded().stop("n1");
      Path engine = data.resolve("shards/" + shard);
      silkkv("engine", "verify", engine).ends(0, "");
      silkkv("engine", "digest", engine).ends(0, "count=" + keys + " ");
      silkkv("volume", "probe", b, "--millis=1").ends(0, b.resolve("VOLUME").toString());
      Path away = Files.move(b, dir.resolve("away"));
      assertThatThrownBy(() -> restart(three)).hasMessageContaining("volume " + b + " has no");
      silkkv("recover", data, "--yes").ends(2, "volume " + b + " has no");
      Files.move(away, b);
      silkkv("recover", data, "--yes").ends(0, "");

      restart(three, "node.drain-dirs=" + b + "," + c);
      TestCluster.within(TestCluster.START_LIMIT)
          .until(() -> !Files.readString(data.resolve("shards/tables/VOLUMES")).contains("used "));
      assertThat(volumes()).extracting(VolumeStatus::getState).endsWith("DRAINED", "DRAINED");
      restart();
      assertThat(volumes()).isEmpty();
      assertThat(data.resolve("shards/tables")).doesNotExist();
      assertThat(cluster.digest()).extracting(RecordDigest::hex).isEqualTo(expected.hex());
    }
  }

  private void assertMetricsShow(Path volume) throws IOException {
    String label = "volume=\"" + volume + "\"} ";
    List<String> lines =
        cluster.metrics("n1").lines().filter(line -> line.contains(label)).toList();
    assertThat(lines.stream().map(line -> line.substring(0, line.indexOf('{'))))
        .containsAll(Files.readAllLines(Checkout.file("ops/api/volume-metrics.txt")));
    assertThat(lines)
        .contains("silkkv_volume_state{state=\"ok\"," + label + "1.0")
        .doesNotContain("silkkv_volume_written_bytes_total{" + label + "0.0");
  }

  private void restart(String... settings) throws Exception {
    if (cluster.embedded().runs("n1")) {
      cluster.embedded().stop("n1");
    }
    cluster.embedded().start(NODE, List.of(settings));
    cluster.awaitLeaders();
  }

  private List<VolumeStatus> volumes() {
    return cluster.status("n1").getVolumesList();
  }

  private void writeTables(int tables) {
    for (int table = 0; table < tables; table++) {
      for (String prefix : List.of("a", "m", "z")) {
        cluster.client().put(prefix + keys++, "value");
      }
      cluster.admin().flush(cluster.local().spec().address("n1"));
    }
  }

  private void ingest() throws IOException {
    Path file = Files.writeString(dir.resolve("records.tsv"), "b\t1\ny\t2\n");
    silkkv("load", file, "--ingest", "--temp-dir=" + dir, cluster).ends(0, "loaded 2 records");
    keys += 2;
  }

  /** Returns the shard that has all keys afterwards. */
  private long splitAndMerge() {
    ByteString at = ByteString.copyFromUtf8("m");
    silkkv("shard", "split", cluster.admin().map().shards().find(at).shardId(), "m", cluster)
        .ends(0, "");
    var halves = cluster.admin().map().shards().shards();
    silkkv("shard", "merge", halves.get(0).shardId(), halves.get(1).shardId(), cluster).ends(0, "");
    return cluster.admin().map().shards().find(at).shardId();
  }
}
