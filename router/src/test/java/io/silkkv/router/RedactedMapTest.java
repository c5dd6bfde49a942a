package io.silkkv.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.silkkv.v1.GetShardMapResponse;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RedactedMapTest {
  @Test
  void anOutlineIsAMapOfTheSameShardsWithoutTheirKeys() {
    ShardMap first =
        ShardMap.initial(
            new UUID(1, 1),
            List.of(new NodeInfo("n1", "h:1", "h:2", "h:3")),
            IntStream.range(0, 1_200)
                .mapToObj(i -> ByteString.copyFromUtf8("secret/%04d".formatted(i)))
                .toList(),
            3);
    io.silkkv.v1.ShardMap.Builder map = first.toProto().toBuilder().setVersion(7);
    map.getGroupingBuilder().setHighestId(5_000);
    map.getShardsBuilder(1)
        .getSplitBuilder()
        .setAt(ByteString.copyFromUtf8("secret/0000/half"))
        .setNewShardId(5_000);

    GetShardMapResponse outline =
        RedactedMap.of(GetShardMapResponse.newBuilder().setMap(map).build());

    assertThat(outline.toString()).doesNotContain("secret");
    assertThat(ShardMap.fromProto(outline.getMap()).version()).isEqualTo(RedactedMap.VERSION);
    assertThat(RedactedMap.shown(outline).version()).isEqualTo(7);
    assertThat(RedactedMap.shown(outline).shards().stream().map(Shard::shardId))
        .isEqualTo(first.shards().stream().map(Shard::shardId).toList());
  }
}
