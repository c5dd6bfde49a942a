package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class PresplitIT {
  @TempDir private Path dir;

  @Test
  void anIngestAndARestoreCreateTheirShardsTogetherOnThreeNodes() throws Exception {
    Path records = dir.resolve("records.tsv");
    Path backups = dir.resolve("backups");
    Files.write(
        records, IntStream.range(0, 3_000).mapToObj(i -> i + "\t" + "x".repeat(1_000)).toList());
    try (TestCluster source = RestoreIT.cluster(dir.resolve("source"), 3, 1);
        TestCluster target = RestoreIT.cluster(dir.resolve("target"), 3, 1)) {
      silkkv("settings", "placement.split-bytes=64KiB", source).ends(0, "64KiB");

      silkkv("load", "--ingest", records, source).ends(0, "loaded 3");
      ShardMap ingested = source.admin().map().shards();
      assertThat(ingested.shards())
          .hasSizeBetween(55, 70)
          .noneMatch(shard -> ingested.keepsCut(shard.shardId()));

      silkkv("backup", backups, source).ends(0, "");
      silkkv("restore", backups, target).ends(0, "restored 3");
      ShardMap restored = target.admin().map().shards();
      assertThat(restored.shards().stream().map(Shard::start))
          .isEqualTo(ingested.shards().stream().map(Shard::start).toList());
      assertThat(target.digest().hex()).isEqualTo(source.digest().hex());
      assertThat(restored.shards())
          .as("halved, and not cut off one by one")
          .allMatch(shard -> shard.epoch().rangeVersion() <= 8);
    }
  }
}
